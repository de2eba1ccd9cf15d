package io.dure.console.api;

import static io.dure.operations.ClusterClient.CHANGE_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.RESPONSE_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.check;

import io.dure.admin.Position.Resolved;
import io.dure.admin.RecordLoss;
import io.dure.base.NodeId;
import io.dure.config.Scope;
import io.dure.doctor.ConsequenceCode;
import io.dure.doctor.FindingTexts;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.ClusterReader;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.Consequence;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.ProposedChange;
import io.dure.text.JsonWriter;
import io.dure.text.Units;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.jspecify.annotations.Nullable;

/** Creates and deletes topics, and changes their settings, partitions, records and replicas. */
record TopicActions(NodeView nodeView, ClusterReader reader, TopicStatistics statistics) {
  private static final int MAX_PARTITIONS = 100_000;

  // The operations of IncrementalAlterConfigs.
  private static final byte SET = 0;
  private static final byte DELETE = 1;

  /** Creates a topic. Settings are sent as {@code set.NAME=VALUE}. */
  Response create(Query query, ClusterClient client) {
    return create(query, client, false);
  }

  private Response create(Query query, ClusterClient client, boolean validateOnly) {
    var topic =
        new CreatableTopic()
            .setName(query.required("topic"))
            .setNumPartitions((int) query.number("partitions", -1, 1, MAX_PARTITIONS))
            .setReplicationFactor((short) query.number("replicas", -1, 1, 100));
    new TreeMap<>(query.values())
        .forEach((name, value) -> {
          if (name.startsWith("set.") && !value.isEmpty()) {
            String key = name.substring(4);
            topic
                .configs()
                .add(new CreatableTopicConfig().setName(key).setValue(parse(key, value)));
          }
        });
    var request = new CreateTopicsRequestData().setTimeoutMs(CHANGE_TIMEOUT_MS);
    request.setValidateOnly(validateOnly).topics().add(topic);
    CreateTopicsResponseData response =
        client.send(nodeView.self(), request, 7, RESPONSE_TIMEOUT_MS);
    var result = response.topics().iterator().next();
    check(result.errorCode(), result.errorMessage(), topic.name());
    // The only message of a success explains a third replica.
    String notice = Objects.requireNonNullElse(result.errorMessage(), "");
    return Response.of(
        notice.isEmpty()
            ? Map.of("topic", topic.name())
            : Map.of("topic", topic.name(), "notice", notice));
  }

  /** Returns why an action would be rejected, if its Kafka request can be validated alone. */
  Optional<String> rejection(String action, Query query) {
    try {
      switch (action) {
        case "topics" -> create(query, reader.client(), true);
        case "topic/settings" -> configure(query, reader.client(), true);
        case "topic/partitions" -> addPartitions(query, reader.client(), true);
        default -> {}
      }
      return Optional.empty();
    } catch (Rejected | Query.InvalidQueryException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Deletes a topic. {@code confirm} must equal the topic name. */
  Response delete(Query query, ClusterClient client) {
    String name = TopicApi.topic(nodeView, query).name();
    query.confirm(name, "topic name");
    var request = new DeleteTopicsRequestData().setTimeoutMs(CHANGE_TIMEOUT_MS);
    request.topics().add(new DeleteTopicState().setName(name));
    DeleteTopicsResponseData response =
        client.send(nodeView.self(), request, 6, RESPONSE_TIMEOUT_MS);
    var result = response.responses().iterator().next();
    return done(name, result.errorCode(), result.errorMessage());
  }

  private static Response done(String topic, short errorCode, @Nullable String message) {
    check(errorCode, message, topic);
    return Response.of(Map.of("topic", topic));
  }

  /** Returns the settings with their descriptions and defaults. */
  Response settings(Query query) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    var json = new JsonWriter().begin();
    json.array(
        "settings",
        into -> {
          for (ClusterReader.Setting each : reader.settings(Scope.TOPIC, topic.name())) {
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
  Response configure(Query query, ClusterClient client) {
    return configure(query, client, false);
  }

  private Response configure(Query query, ClusterClient client, boolean validateOnly) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    String key = query.required("key");
    boolean unset = query.flag("unset");
    var config =
        new AlterableConfig()
            .setName(key)
            .setValue(unset ? null : parse(key, query.required("value")))
            .setConfigOperation(unset ? DELETE : SET);
    client.alterConfigs(
        nodeView.self(), ConfigResource.Type.TOPIC, topic.name(), List.of(config), validateOnly);
    return Response.of(Map.of("topic", topic.name()));
  }

  /** Estimates how many records {@link #configure} would remove. */
  Response previewSetting(Query query) {
    String topic = TopicApi.topic(nodeView, query).name();
    List<Consequence> preview = reader.preview(List.of(settingChange(query)));
    for (Consequence each : preview) {
      if (ConsequenceCode.HIDDEN.matches(each)) {
        throw new Rejected(403, ConsequenceCode.text(each, FindingTexts.ENGLISH));
      }
    }
    return Response.of(RecordLoss.byTopic(preview).getOrDefault(topic, RecordLoss.NONE));
  }

  static ProposedChange settingChange(Query query) {
    String key = query.required("key");
    Optional<String> value =
        query.flag("unset") ? Optional.empty() : Optional.of(parse(key, query.required("value")));
    return new ProposedChange.ConfigureTopic(query.required("topic"), Map.of(key, value));
  }

  ProposedChange truncationChange(Query query) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    return new ProposedChange.TruncateTopic(
        topic.name(),
        truncation(topic, query).stream()
            .collect(Collectors.toMap(it -> it.partition().partition(), Resolved::offset)));
  }

  private static String parse(String key, String value) {
    try {
      return Units.parse(key, value);
    } catch (IllegalArgumentException e) {
      throw new Query.InvalidQueryException(String.valueOf(e.getMessage()));
    }
  }

  /** Increases the number of partitions to {@code to}. */
  Response addPartitions(Query query, ClusterClient client) {
    return addPartitions(query, client, false);
  }

  private Response addPartitions(Query query, ClusterClient client, boolean validateOnly) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    int current = topic.partitions().size();
    int count = (int) query.number("to", 0, 1, MAX_PARTITIONS);
    if (count <= current) {
      throw new Query.InvalidQueryException(
          "the new number of partitions must be greater than the current number, " + current);
    }
    var added = new CreatePartitionsTopic().setName(topic.name()).setCount(count);
    var request = new CreatePartitionsRequestData().setTimeoutMs(CHANGE_TIMEOUT_MS);
    request.setValidateOnly(validateOnly).topics().add(added.setAssignments(null));
    CreatePartitionsResponseData response =
        client.send(nodeView.self(), request, 3, RESPONSE_TIMEOUT_MS);
    var result = response.results().getFirst();
    return done(topic.name(), result.errorCode(), result.errorMessage());
  }

  /** Returns how many records {@link #truncate} would delete. */
  Response previewTruncation(Query query) {
    return summary(truncation(TopicApi.topic(nodeView, query), query));
  }

  /** Deletes the records before {@code to}. {@code confirm} must equal the topic name. */
  Response truncate(Query query, ClusterClient client) {
    query.requireOnly("topic", "partition", "to", "confirm");
    TopicImage topic = TopicApi.topic(nodeView, query);
    query.confirm(topic.name(), "topic name");
    List<Resolved<TopicPartition>> changes = truncation(topic, query);
    Map<TopicPartition, Long> offsets =
        changes.stream()
            .filter(each -> each.preceding() > 0)
            .collect(Collectors.toMap(Resolved::partition, Resolved::offset));
    var byLeader = PeerConsoles.byLeader(nodeView, offsets.keySet());
    if (byLeader.values().stream().mapToInt(List::size).sum() < offsets.size()) {
      throw new Rejected("no records were deleted because a partition has no leader; try again");
    }
    byLeader.forEach((leader, led) -> {
      var deleted = new DeleteRecordsTopic().setName(topic.name());
      for (TopicPartition each : led) {
        var partition = new DeleteRecordsPartition().setPartitionIndex(each.partition());
        deleted.partitions().add(partition.setOffset(offsets.getOrDefault(each, 0L)));
      }
      deleteRecords(client, leader, deleted);
    });
    statistics.invalidate();
    return summary(changes);
  }

  private static void deleteRecords(ClusterClient client, NodeId leader, DeleteRecordsTopic topic) {
    var request = new DeleteRecordsRequestData().setTimeoutMs(CHANGE_TIMEOUT_MS);
    request.topics().add(topic);
    DeleteRecordsResponseData response = client.send(leader, request, 2, RESPONSE_TIMEOUT_MS);
    for (var each : response.topics().iterator().next().partitions()) {
      WireError error = WireError.of(each.errorCode());
      check(
          error.code(),
          error == WireError.POLICY_VIOLATION
              ? "records can be deleted only if cleanup.policy includes delete"
              : error.describe(null) + "; records of other partitions may have been deleted",
          topic.name() + "-" + each.partitionIndex());
    }
  }

  private List<Resolved<TopicPartition>> truncation(TopicImage topic, Query query) {
    return OffsetChange.resolve(reader, OffsetChange.selected(topic, query), query);
  }

  private static Response summary(List<Resolved<TopicPartition>> changes) {
    record Summary(long stored, long deleted) {}
    RecordLoss loss = RecordLoss.ofTruncation(changes);
    return Response.of(new Summary(loss.stored(), loss.deleted()));
  }

  ProposedChange reassignmentChange(Query query) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    ReassignablePartition target = target(topic, query);
    return new ProposedChange.ReassignTopic(
        topic.name(), Map.of(target.partitionIndex(), target.replicas().size()));
  }

  private static ReassignablePartition target(TopicImage topic, Query query) {
    int index = (int) query.requiredNumber("partition", topic.partitions().size() - 1L);
    var target =
        new ReassignablePartition().setPartitionIndex(index).setReplicas(new ArrayList<>());
    for (String id : query.required("to").split(",", -1)) {
      if (!id.strip().matches("\\d{1,9}")) {
        throw new Query.InvalidQueryException(
            "the replicas must be broker IDs separated by commas, such as 1,2,3");
      }
      target.replicas().add(Integer.parseInt(id.strip()));
    }
    return target;
  }

  /** Moves {@code partition} to the brokers in {@code to}. */
  Response reassign(Query query, ClusterClient client) {
    TopicImage topic = TopicApi.topic(nodeView, query);
    ReassignablePartition target = target(topic, query);
    var request = new AlterPartitionReassignmentsRequestData().setTimeoutMs(CHANGE_TIMEOUT_MS);
    request
        .topics()
        .add(new ReassignableTopic().setName(topic.name()).setPartitions(List.of(target)));
    AlterPartitionReassignmentsResponseData response =
        client.send(nodeView.self(), request, 0, RESPONSE_TIMEOUT_MS);
    String name = topic.name() + "-" + target.partitionIndex();
    check(response.errorCode(), response.errorMessage(), name);
    var result = response.responses().getFirst().partitions().getFirst();
    check(result.errorCode(), result.errorMessage(), name);
    return Response.of(Map.of("topic", topic.name()));
  }
}
