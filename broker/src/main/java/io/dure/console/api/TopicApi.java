package io.dure.console.api;

import io.dure.base.NodeId;
import io.dure.config.Scope;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.ClusterReader;
import io.dure.console.node.MirrorLookup;
import io.dure.console.node.NodeView;
import io.dure.console.node.PeerConsoles;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ConsoleRequest.Replicas;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.Optional;

/** Shows a topic, and the actions that the user may perform on it. */
final class TopicApi {
  private static final int PARTITIONS_PER_PAGE = 100;

  private final NodeView nodeView;
  private final ClusterReader reader;
  private final UserPermissions permissions;

  private final boolean mayWrite;

  TopicApi(NodeView nodeView, ClusterReader reader, UserPermissions permissions, boolean mayWrite) {

    this.nodeView = nodeView;
    this.reader = reader;
    this.permissions = permissions;

    this.mayWrite = mayWrite;
  }

  static TopicImage topic(NodeView nodeView, Query query) {
    String name = query.required("topic");
    return nodeView
        .image()
        .topic(name)
        .orElseThrow(() -> new ClusterClient.Rejected("topic " + name + " does not exist"));
  }

  /** Returns the operations that the console should offer for a topic, and its partition count. */
  Response permissions(Query query) {
    TopicImage topic = topic(nodeView, query);
    String name = topic.name();
    Optional<String> mirror = MirrorLookup.copying(nodeView.image(), topic);
    boolean mayChange = mayWrite && mirror.isEmpty();
    var json = new JsonWriter().begin();
    mirror.ifPresent(it -> json.put("mirror", it));
    return Response.json(
        json.put("read", shows(AclOperation.READ, name))
            .put("write", mayChange && shows(AclOperation.WRITE, name))
            .put("delete", mayChange && shows(AclOperation.DELETE, name))
            .put("settings", shows(AclOperation.DESCRIBE_CONFIGS, name))
            .put("configure", mayWrite && shows(AclOperation.ALTER_CONFIGS, name))
            .put("alter", mayChange && shows(AclOperation.ALTER, name))
            .put("reassign", mayWrite && permissions.showsOnCluster(AclOperation.ALTER))
            .put("partitions", topic.partitions().size())
            .end()
            .toString());
  }

  private boolean shows(AclOperation operation, String topic) {
    return permissions.shows(operation, ResourceType.TOPIC, topic);
  }

  /**
   * Returns the settings of a topic and a page of its partitions, with the replica state that each
   * broker reports.
   */
  Response one(Query query) {
    TopicImage topic = topic(nodeView, query);
    int from = (int) query.number("from", 0, 0, Integer.MAX_VALUE);
    var json =
        new JsonWriter()
            .begin()
            .put("name", topic.name())
            .put("id", topic.id().value().toString())
            .put("internal", topic.internal())
            .put("total", topic.partitions().size())
            .put("from", from)
            .put("page", PARTITIONS_PER_PAGE);
    json.array(
        "partitions",
        into ->
            topic.partitions().stream()
                .skip(from)
                .limit(PARTITIONS_PER_PAGE)
                .forEach(each -> write(into, each, nodeView.image())));
    PeerConsoles.write(
        json, "replicas", nodeView, new Replicas(topic.name(), from, PARTITIONS_PER_PAGE));
    json.array(
        "settings",
        into -> {
          for (ClusterReader.Setting setting :
              shows(AclOperation.DESCRIBE_CONFIGS, topic.name())
                  ? reader.settings(Scope.TOPIC, topic.name())
                  : List.<ClusterReader.Setting>of()) {
            into.begin()
                .put("name", setting.name())
                .put("value", setting.value())
                .put("source", setting.source())
                .put("isDefault", setting.isDefault())
                .end();
          }
        });
    return Response.json(json.end().toString());
  }

  private static void write(JsonWriter json, PartitionImage partition, ClusterImage image) {
    json.begin()
        .put("p", partition.id().index())
        .put("leader", partition.leader().map(NodeId::value).orElse(-1))
        .put("epoch", partition.epoch())
        .put("quorum", partition.commitQuorum());
    ClusterApi.writeNodes(json, "replicas", partition.replicas());
    ClusterApi.writeNodes(json, "inSync", ClusterApi.inSync(partition, image));
    ClusterApi.writeNodes(json, "inStep", ClusterApi.inSync(partition, image)); // legacy field name
    json.end();
  }
}
