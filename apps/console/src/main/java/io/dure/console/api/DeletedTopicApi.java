package io.dure.console.api;

import io.dure.console.access.UserPermissions;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.PurgeTopic;
import io.dure.rpc.AdminRequest.RestoreTopic;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lists, restores and erases deleted topics. */
record DeletedTopicApi(ClusterReader reader, UserPermissions permissions, boolean mayWrite) {
  private static final int MAX_LISTED = 200;

  /** Returns the most recently deleted topics whose names contain {@code filter}. */
  Response list(Query query) {
    ListDeletedTopics.Response all = reader.deletedTopics();
    String filter = query.value("filter").orElse("");
    List<ListDeletedTopics.Topic> topics =
        all.topics().stream().filter(topic -> topic.name().contains(filter)).toList();
    record Result(int total, List<Row> topics) {}
    List<Row> rows = topics.stream().limit(MAX_LISTED).map(this::row).toList();
    return Response.of(new Result(topics.size(), rows));
  }

  private record Row(
      String id,
      String name,
      int partitions,
      long deleted,
      long until,
      boolean purge,
      boolean restore) {}

  private Row row(ListDeletedTopics.Topic it) {
    boolean purge = mayWrite && shows(AclOperation.DELETE, it);
    boolean restore = purge && shows(AclOperation.READ, it);
    String id = it.id().toString();
    return new Row(id, it.name(), it.partitions(), it.deletedMs(), it.expiresMs(), purge, restore);
  }

  private boolean shows(AclOperation operation, ListDeletedTopics.Topic topic) {
    return permissions.shows(operation, ResourceType.TOPIC, topic.name());
  }

  /** Restores the topic {@code id} under the name {@code as}. */
  Response restore(Query query, ClusterClient client) {
    ListDeletedTopics.Topic topic = find(query);
    String name = query.required("as");
    client.send(new RestoreTopic(topic.id(), name), ClusterClient.RESPONSE_TIMEOUT_MS);
    return Response.of(Map.of("topic", name));
  }

  /** Erases the topic {@code id}. {@code confirm} must equal its name. */
  Response purge(Query query, ClusterClient client) {
    ListDeletedTopics.Topic topic = find(query);
    query.confirm(topic.name(), "topic name");
    var erased = client.send(new PurgeTopic(topic.id()), ClusterClient.RESPONSE_TIMEOUT_MS);
    record Result(
        String topic,
        boolean purgedFromBackup,
        Optional<Long> keptInBackupMs,
        List<String> earlierLocations) {}
    return Response.of(
        new Result(
            topic.name(), erased.fromBackup(), erased.keptInBackupMs(), erased.earlierLocations()));
  }

  private ListDeletedTopics.Topic find(Query query) {
    String id = query.required("id");
    return reader.deletedTopics().topics().stream()
        .filter(topic -> topic.id().toString().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new ClusterClient.Rejected(
                "the topic has been erased or restored, or you do not have permission to describe it"));
  }
}
