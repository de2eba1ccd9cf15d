package io.dure.console.api;

import io.dure.config.Scope;
import io.dure.config.TopicKeys;
import io.dure.console.access.UserPermissions;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.ConsoleRequest.Replicas;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Inline;
import io.dure.text.Units;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;

/** Shows a topic, and the actions that the user may perform on it. */
record TopicApi(
    NodeView nodeView, ClusterReader reader, UserPermissions permissions, boolean mayWrite) {
  private static final int PARTITIONS_PER_PAGE = 100;
  private static final List<String> RETENTION =
      List.of("cleanup.policy", "retention.ms", "retention.bytes");

  static TopicImage topic(NodeView nodeView, Query query) {
    String name = query.required("topic");
    return nodeView
        .image()
        .topic(name)
        .orElseThrow(() ->
            ClusterClient.Rejected.of(
                WireError.UNKNOWN_TOPIC_OR_PARTITION, "topic " + name + " does not exist"));
  }

  /**
   * Returns the operations that the console should offer for a topic, its ID and its partition
   * count.
   */
  Response offered(Query query) {
    TopicImage topic = topic(nodeView, query);
    String name = topic.name();
    Optional<String> mirror = nodeView.image().mirrors().ownerOf(topic.id());
    boolean mayChange = mayWrite && mirror.isEmpty();

    return Response.json(
        new JsonWriter()
            .begin()
            .put("id", topic.id().value())
            .put("mirror", mirror)
            .put("read", shows(AclOperation.READ, name))
            .put("write", mayChange && shows(AclOperation.WRITE, name))
            .put("delete", mayChange && shows(AclOperation.DELETE, name))
            .put("settings", shows(AclOperation.DESCRIBE_CONFIGS, name))
            .put("configure", mayWrite && shows(AclOperation.ALTER_CONFIGS, name))
            .put("alter", mayChange && shows(AclOperation.ALTER, name))
            .put("reassign", mayWrite && permissions.showsOnCluster(AclOperation.ALTER))
            .put("producers", permissions.seesClientsOf(nodeView, name))
            .put("partitions", topic.partitions().size())
            .end()
            .toString());
  }

  /** Returns the totals of a topic, and its retention if the user may see the settings. */
  Response summary(Query query, TopicStatistics statistics) {
    TopicImage topic = topic(nodeView, query);
    TopicStatistics.Totals totals = statistics.of(topic);
    var json = new JsonWriter().begin();
    json.put("records", totals.records()).put("bytes", totals.bytes());
    json.put("partitions", topic.partitions().size());
    if (topic.isTiered()) {
      nodeView
          .request(nodeView.self(), new DescribeTiers(List.of(topic.name())))
          .flatMap(it -> it.total(topic.name(), topic.partitions().size()))
          .ifPresent(it -> json.members(it.withoutCause()));
    }
    if (shows(AclOperation.DESCRIBE_CONFIGS, topic.name())) {
      json.put("description", TopicKeys.DESCRIPTION.in(topic.configs()));
      reader.settings(Scope.TOPIC, topic.name()).stream()
          .filter(it -> RETENTION.contains(it.name()))
          .forEach(it -> json.put(it.name(), Units.format(it.name(), it.value())));
    }
    return Response.json(json.end().toString());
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
    Paging paging = Paging.of(query, "from", topic.partitions(), PARTITIONS_PER_PAGE);
    record Setting(String name, String value, String source, boolean isDefault) {}
    List<Setting> settings =
        shows(AclOperation.DESCRIBE_CONFIGS, topic.name())
            ? reader.settings(Scope.TOPIC, topic.name()).stream()
                .map(it -> new Setting(it.name(), it.value(), it.source(), it.isDefault()))
                .toList()
            : List.of();
    var json =
        new JsonWriter()
            .begin()
            .put("name", topic.name())
            .put("id", topic.id().value())
            .put("internal", topic.internal())
            .members(paging)
            .put("partitions", paging.map(topic.partitions(), this::partition));
    PeerConsoles.write(
        json, "replicas", nodeView, new Replicas(topic.name(), paging.from(), paging.page()));
    return Response.json(json.put("settings", settings).end().toString());
  }

  private Record partition(PartitionImage it) {
    record Row(int p, int leader, int epoch, int quorum, @Inline ClusterApi.Replicas replicas) {}
    var replicas = ClusterApi.Replicas.of(it, ClusterApi.inSync(it, nodeView.image()), false);
    return new Row(
        it.id().index(), ClusterApi.id(it.leader()), it.epoch(), it.commitQuorum(), replicas);
  }
}
