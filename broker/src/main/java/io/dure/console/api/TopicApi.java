package io.dure.console.api;

import io.dure.base.NodeId;
import io.dure.console.access.ConsoleQuotas;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.MirrorLookup;
import io.dure.console.node.NodeView;
import io.dure.console.node.PeerConsoles;
import io.dure.console.node.UserQuotas.Kind;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ConsoleRequest.Replicas;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Shows, creates and deletes topics. */
final class TopicApi {
  private static final int PARTITIONS_PER_PAGE = 100;

  private final NodeView nodeView;
  private final ClusterClient clusterClient;
  private final UserPermissions permissions;
  private final ConsoleQuotas quotas;
  private final boolean mayWrite;

  TopicApi(
      NodeView nodeView,
      ClusterClient clusterClient,
      UserPermissions permissions,
      ConsoleQuotas quotas,
      boolean mayWrite) {
    this.nodeView = nodeView;
    this.clusterClient = clusterClient;
    this.permissions = permissions;
    this.quotas = quotas;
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
            .put("reassign", mayWrite && mayAlterCluster())
            .put("partitions", topic.partitions().size())
            .end()
            .toString());
  }

  private boolean mayAlterCluster() {
    return permissions.shows(AclOperation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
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
          for (ClusterClient.Setting setting :
              shows(AclOperation.DESCRIBE_CONFIGS, topic.name())
                  ? clusterClient.settings(topic.name())
                  : List.<ClusterClient.Setting>of()) {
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

  /** Creates a topic. Settings are sent as {@code set.NAME=VALUE}. */
  Response create(Query query) {
    permissions.requireCreate(query.required("topic"));
    Map<String, String> settings = new TreeMap<>();
    query
        .values()
        .forEach((name, value) -> {
          if (name.startsWith("set.") && !value.isEmpty()) {
            settings.put(name.substring(4), value);
          }
        });
    int partitions =
        clusterClient.createTopic(
            query.required("topic"),
            (int) query.number("partitions", -1, 1, 100_000),
            (int) query.number("replicas", -1, 1, 100),
            settings);
    quotas.count(Kind.PARTITIONS, partitions);
    return done(query.required("topic"));
  }

  /** Deletes a topic. {@code confirm} must equal the topic name. */
  Response delete(Query query) {
    TopicImage topic = topic(nodeView, query);
    requireConfirmation(topic, query);
    clusterClient.deleteTopic(topic.name());
    quotas.count(Kind.PARTITIONS, topic.partitions().size());
    return done(topic.name());
  }

  static void requireConfirmation(TopicImage topic, Query query) {
    if (!topic.name().equals(query.required("confirm"))) {
      throw new Query.InvalidQueryException("the confirmation does not match the topic name");
    }
  }

  static Response done(String topic) {
    return Response.json(new JsonWriter().begin().put("topic", topic).end().toString());
  }
}
