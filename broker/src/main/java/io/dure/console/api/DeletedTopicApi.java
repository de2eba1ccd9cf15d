package io.dure.console.api;

import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.DeletedTopicAdmin;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.function.Supplier;

/** Lists, restores and erases deleted topics, with the permissions that the admin API requires. */
record DeletedTopicApi(
    Supplier<DeletedTopicAdmin> admin, UserPermissions permissions, boolean mayWrite) {
  private static final int MAX_LISTED = 200;

  /** Returns the most recently deleted topics whose names contain {@code filter}. */
  Response list(Query query) {
    ListDeletedTopics.Response all = admin.get().list();
    String filter = query.value("filter").orElse("");
    List<ListDeletedTopics.Topic> topics =
        all.topics().stream()
            .filter(topic -> topic.name().contains(filter) && permissions.showsTopic(topic.name()))
            .toList();
    return Response.json(
        new JsonWriter()
            .begin()
            .put("enabled", all.disabled().isEmpty())
            .put("total", topics.size())
            .array(
                "topics", json -> topics.stream().limit(MAX_LISTED).forEach(it -> write(json, it)))
            .end()
            .toString());
  }

  private void write(JsonWriter json, ListDeletedTopics.Topic topic) {
    boolean mayPurge = mayWrite && shows(AclOperation.DELETE, topic);
    json.begin()
        .put("id", topic.id().toString())
        .put("name", topic.name())
        .put("partitions", topic.partitions())
        .put("deleted", topic.deletedMs())
        .put("until", topic.expiresMs())
        .put("purge", mayPurge)
        .put("restore", mayPurge && shows(AclOperation.READ, topic))
        .end();
  }

  private boolean shows(AclOperation operation, ListDeletedTopics.Topic topic) {
    return permissions.shows(operation, ResourceType.TOPIC, topic.name());
  }

  /** Restores the topic {@code id} under the name {@code as}. */
  Response restore(Query query) {
    ListDeletedTopics.Topic topic = find(query);
    String name = query.required("as");
    permissions.require(AclOperation.READ, ResourceType.TOPIC, topic.name());
    permissions.require(AclOperation.DELETE, ResourceType.TOPIC, topic.name());
    permissions.requireCreate(name);
    admin.get().restore(topic.id(), name);
    return done(name);
  }

  /** Erases the topic {@code id}. {@code confirm} must equal its name. */
  Response purge(Query query) {
    ListDeletedTopics.Topic topic = find(query);
    permissions.require(AclOperation.DELETE, ResourceType.TOPIC, topic.name());
    if (!topic.name().equals(query.required("confirm"))) {
      throw new Query.InvalidQueryException("the confirmation does not match the topic name");
    }
    admin.get().purge(topic.id());
    return done(topic.name());
  }

  private ListDeletedTopics.Topic find(Query query) {
    String id = query.required("id");
    return admin.get().list().topics().stream()
        .filter(topic -> topic.id().toString().equals(id) && permissions.showsTopic(topic.name()))
        .findFirst()
        .orElseThrow(() ->
            new ClusterClient.Rejected(
                "the topic has been erased or restored, or you do not have permission to describe it"));
  }

  private static Response done(String topic) {
    return Response.json(new JsonWriter().begin().put("topic", topic).end().toString());
  }
}
