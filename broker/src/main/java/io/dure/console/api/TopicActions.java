package io.dure.console.api;

import io.dure.admin.Position.Resolved;
import io.dure.base.NodeId;
import io.dure.console.access.ConsoleQuotas;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.NodeView;
import io.dure.console.node.TopicStatistics;
import io.dure.console.node.UserQuotas.Kind;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Changes the settings, partitions, records and replicas of a topic. Each action requires the
 * permission of the corresponding Kafka request.
 */
record TopicActions(
    NodeView nodeView,
    ClusterClient clusterClient,
    UserPermissions permissions,
    ConsoleQuotas quotas,
    TopicStatistics statistics) {
  private static final int MAX_PARTITIONS = 100_000;

  private TopicImage requested(Query query, AclOperation operation) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    permissions.require(operation, ResourceType.TOPIC, topic.name());
    return topic;
  }

  /** Returns the settings with their descriptions and defaults. */
  Response settings(Query query) {
    TopicImage topic = requested(query, AclOperation.DESCRIBE_CONFIGS);
    var json = new JsonWriter().begin();
    json.array(
        "settings",
        into -> {
          for (ClusterClient.Setting each : clusterClient.settings(topic.name())) {
            into.begin()
                .put("name", each.name())
                .put("value", each.value())
                .put("formatted", Units.format(each.name(), each.value()))
                .put("source", each.source())
                .put("default", Units.format(each.name(), each.defaultValue()))
                .put("description", each.description())
                .put("hasEffect", each.hasEffect())
                .end();
          }
        });
    return Response.json(json.end().toString());
  }

  /** Sets {@code key} to {@code value}, or removes its override with {@code unset=true}. */
  Response configure(Query query) {
    TopicImage topic = requested(query, AclOperation.ALTER_CONFIGS);
    String key = query.required("key");
    Optional<String> value =
        query.flag("unset") ? Optional.empty() : Optional.of(parse(key, query.required("value")));
    clusterClient.topicAdmin().configure(topic.name(), key, value);
    return TopicApi.done(topic.name());
  }

  private static String parse(String key, String value) {
    try {
      return Units.parse(key, value);
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
    }
  }

  /** Increases the number of partitions to {@code to}. */
  Response addPartitions(Query query) {
    TopicImage topic = requested(query, AclOperation.ALTER);
    int current = topic.partitions().size();
    int count = (int) query.number("to", 0, 1, MAX_PARTITIONS);
    if (count <= current) {
      throw new Query.InvalidQueryException(
          "the new number of partitions must be greater than the current number, " + current);
    }
    clusterClient.topicAdmin().addPartitions(topic.name(), count);
    quotas.count(Kind.PARTITIONS, count - current);
    return TopicApi.done(topic.name());
  }

  /** Returns how many records {@link #truncate} would delete. */
  Response previewTruncation(Query query) {
    return summary(truncation(TopicApi.topic(nodeView, query), query));
  }

  /** Deletes the records before {@code to}. {@code confirm} must equal the topic name. */
  Response truncate(Query query) {
    TopicImage topic = requested(query, AclOperation.DELETE);
    TopicApi.requireConfirmation(topic, query);
    List<Resolved<TopicPartition>> changes = truncation(topic, query);
    Map<TopicPartition, Long> offsets =
        changes.stream()
            .filter(each -> each.preceding() > 0)
            .collect(Collectors.toMap(Resolved::partition, Resolved::offset));
    clusterClient.topicAdmin().deleteRecords(offsets);
    statistics.invalidate();
    return summary(changes);
  }

  private List<Resolved<TopicPartition>> truncation(TopicImage topic, Query query) {
    return OffsetChange.resolve(
        clusterClient.topicAdmin(), OffsetChange.selected(topic, query), query);
  }

  private static Response summary(List<Resolved<TopicPartition>> changes) {
    long stored = changes.stream().mapToLong(each -> each.end() - each.start()).sum();
    long deleted = changes.stream().mapToLong(Resolved::preceding).sum();
    return Response.json(
        new JsonWriter().begin().put("stored", stored).put("deleted", deleted).end().toString());
  }

  /** Moves {@code partition} to the brokers in {@code to}. */
  Response reassign(Query query) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    permissions.require(AclOperation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    if (query.value("partition").isEmpty()) {
      throw new Query.InvalidQueryException("the parameter partition is required");
    }
    List<NodeId> replicas = new ArrayList<>();
    for (String id : query.required("to").split(",", -1)) {
      if (!id.strip().matches("\\d{1,9}")) {
        throw new Query.InvalidQueryException(
            "the replicas must be broker IDs separated by commas, such as 1,2,3");
      }
      replicas.add(new NodeId(Integer.parseInt(id.strip())));
    }
    clusterClient.topicAdmin().reassign(OffsetChange.selected(topic, query).getFirst(), replicas);
    return TopicApi.done(topic.name());
  }
}
