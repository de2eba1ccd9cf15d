package io.dure.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.conformance.ConformanceFixture.Topic;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignmentCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfigCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitionsCollection;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Test requests that describe, create, delete and reassign topics and partitions. */
final class TopicRequestCases {
  private TopicRequestCases() {}

  static void addTo(Map<ApiKeys, List<RequestCase>> all) {
    all.put(ApiKeys.METADATA, metadata());
    all.put(ApiKeys.CREATE_TOPICS, createTopics());
    all.put(ApiKeys.DELETE_TOPICS, deleteTopics());
    all.put(ApiKeys.CREATE_PARTITIONS, createPartitions());
    all.put(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, describeTopicPartitions());
    all.put(ApiKeys.ELECT_LEADERS, electLeaders());
    all.put(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, alterReassignments());
    all.put(ApiKeys.LIST_PARTITION_REASSIGNMENTS, listReassignments());
  }

  private static List<RequestCase> metadata() {
    return List.of(
        RequestCase.of(
                "all topics",
                (version, fixture) -> {
                  fixture.topic(1);
                  return new MetadataRequestData().setTopics(version == 0 ? List.of() : null);
                })
            .checkResponse(
                MetadataResponseData.class,
                (version, response) -> {
                  assertThat(response.brokers()).isNotEmpty();
                  assertThat(response.topics()).isNotEmpty();
                  assertThat(response.clusterId() != null).isEqualTo(version >= 2);
                }),
        RequestCase.of(
                "one topic, all optional fields",
                (version, fixture) -> {
                  Topic topic = fixture.topic(3);
                  var request =
                      new MetadataRequestData()
                          .setTopics(List.of(new MetadataRequestTopic().setName(topic.name())))
                          .setAllowAutoTopicCreation(version < 4);
                  if (version >= 8) {
                    request.setIncludeTopicAuthorizedOperations(true);
                  }
                  return version >= 8 && version <= 10
                      ? request.setIncludeClusterAuthorizedOperations(true)
                      : request;
                })
            .checkResponse(
                MetadataResponseData.class,
                (version, response) -> {
                  var topic = response.topics().iterator().next();
                  assertThat(topic.partitions()).hasSize(3);
                  assertThat(topic.partitions().getFirst().replicaNodes()).isNotEmpty();
                  assertThat(topic.topicAuthorizedOperations() > 0).isEqualTo(version >= 8);
                }),
        RequestCase.of(
                "unknown topic",
                (version, fixture) ->
                    new MetadataRequestData()
                        .setTopics(
                            List.of(
                                new MetadataRequestTopic()
                                    .setName(
                                        version < 4 ? "not a name" : fixture.uniqueName("none"))))
                        .setAllowAutoTopicCreation(version < 4))
            .expectError(version ->
                Set.of(
                    version < 4
                        ? Errors.INVALID_TOPIC_EXCEPTION
                        : Errors.UNKNOWN_TOPIC_OR_PARTITION)));
  }

  static CreateTopicsRequestData create(CreatableTopic topic) {
    var topics = new CreatableTopicCollection();
    topics.add(topic);
    return new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(20_000);
  }

  private static List<RequestCase> createTopics() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) -> new CreateTopicsRequestData().setTimeoutMs(1_000)),
        RequestCase.of(
            "new topic",
            (version, fixture) ->
                create(
                    new CreatableTopic()
                        .setName(fixture.uniqueName("made"))
                        .setNumPartitions(2)
                        .setReplicationFactor((short) 1))),
        RequestCase.of(
                "manual assignment and configs, validate only",
                (version, fixture) -> {
                  var assignments = new CreatableReplicaAssignmentCollection();
                  assignments.add(
                      new CreatableReplicaAssignment()
                          .setPartitionIndex(0)
                          .setBrokerIds(List.of(1)));
                  var configs = new CreatableTopicConfigCollection();
                  configs.add(
                      new CreatableTopicConfig().setName("retention.ms").setValue("3600000"));
                  return create(
                          new CreatableTopic()
                              .setName(fixture.uniqueName("made"))
                              .setNumPartitions(-1)
                              .setReplicationFactor((short) -1)
                              .setAssignments(assignments)
                              .setConfigs(configs))
                      .setValidateOnly(true);
                })
            .checkResponse(
                CreateTopicsResponseData.class,
                (version, response) -> {
                  var created = response.topics().iterator().next();
                  assertThat(created.numPartitions()).isEqualTo(version >= 5 ? 1 : -1);
                  if (version >= 5) {
                    assertThat(created.configs())
                        .anyMatch(config ->
                            config.name().equals("retention.ms")
                                && "3600000".equals(config.value()));
                  }
                }),
        RequestCase.of(
                "existing topic",
                (version, fixture) ->
                    create(
                        new CreatableTopic()
                            .setName(fixture.topic(1).name())
                            .setNumPartitions(1)
                            .setReplicationFactor((short) 1)))
            .expectError(Errors.TOPIC_ALREADY_EXISTS));
  }

  static DeleteTopicsRequestData delete(int version, Topic topic, boolean byId) {
    var request = new DeleteTopicsRequestData().setTimeoutMs(20_000);
    if (version < 6) {
      return request.setTopicNames(List.of(topic.name()));
    }
    var state = new DeleteTopicState();
    return request.setTopics(
        List.of(byId ? state.setName(null).setTopicId(topic.id()) : state.setName(topic.name())));
  }

  private static List<RequestCase> deleteTopics() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) -> new DeleteTopicsRequestData().setTimeoutMs(1_000)),
        RequestCase.of("by name", (version, fixture) -> delete(version, fixture.topic(1), false)),
        RequestCase.of("by ID", (version, fixture) -> delete(version, fixture.topic(1), true)));
  }

  private static List<RequestCase> createPartitions() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) -> new CreatePartitionsRequestData().setTimeoutMs(1_000)),
        RequestCase.of(
            "two additional partitions", (version, fixture) -> partitions(fixture.topic(1), 3)),
        RequestCase.of(
                "unchanged partition count", (version, fixture) -> partitions(fixture.topic(3), 3))
            .expectError(Errors.INVALID_PARTITIONS));
  }

  private static CreatePartitionsRequestData partitions(Topic topic, int count) {
    var topics = new CreatePartitionsTopicCollection();
    topics.add(
        new CreatePartitionsTopic().setName(topic.name()).setCount(count).setAssignments(null));
    return new CreatePartitionsRequestData().setTopics(topics).setTimeoutMs(20_000);
  }

  private static List<RequestCase> describeTopicPartitions() {
    return List.of(
        RequestCase.of(
            "all topics", (version, fixture) -> new DescribeTopicPartitionsRequestData()),
        RequestCase.of(
                "with a cursor and a limit",
                (version, fixture) -> {
                  Topic topic = fixture.topic(4);
                  return new DescribeTopicPartitionsRequestData()
                      .setTopics(List.of(new TopicRequest().setName(topic.name())))
                      .setResponsePartitionLimit(2)
                      .setCursor(new Cursor().setTopicName(topic.name()).setPartitionIndex(1));
                })
            .checkResponse(
                DescribeTopicPartitionsResponseData.class,
                (version, response) -> {
                  assertThat(response.topics().iterator().next().partitions())
                      .extracting(p -> p.partitionIndex())
                      .containsExactly(1, 2);
                  assertThat(response.nextCursor().partitionIndex()).isEqualTo(3);
                }));
  }

  private static List<RequestCase> electLeaders() {
    return List.of(
        RequestCase.of(
            "all partitions",
            (version, fixture) -> {
              fixture.topic(1);
              return new ElectLeadersRequestData().setTopicPartitions(null).setTimeoutMs(20_000);
            }),
        RequestCase.of(
                "preferred leader is already elected",
                (version, fixture) -> {
                  var partitions = new TopicPartitionsCollection();
                  partitions.add(
                      new TopicPartitions()
                          .setTopic(fixture.topic(1).name())
                          .setPartitions(List.of(0)));
                  return new ElectLeadersRequestData()
                      .setTopicPartitions(partitions)
                      .setTimeoutMs(20_000);
                })
            .expectError(Errors.ELECTION_NOT_NEEDED));
  }

  private static List<RequestCase> alterReassignments() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) -> new AlterPartitionReassignmentsRequestData().setTimeoutMs(1_000)),
        RequestCase.of(
            "unchanged replicas", (version, fixture) -> reassignment(fixture.topic(1), List.of(1))),
        RequestCase.of(
                "unknown broker",
                (version, fixture) -> reassignment(fixture.topic(1), List.of(4_711)))
            .expectError(Errors.INVALID_REPLICA_ASSIGNMENT),
        RequestCase.of(
                "cancel without a reassignment in progress",
                (version, fixture) -> reassignment(fixture.topic(1), null))
            .expectError(Errors.NO_REASSIGNMENT_IN_PROGRESS));
  }

  private static AlterPartitionReassignmentsRequestData reassignment(
      Topic topic, @org.jspecify.annotations.Nullable List<Integer> brokers) {
    return new AlterPartitionReassignmentsRequestData()
        .setTimeoutMs(20_000)
        .setTopics(
            List.of(
                new ReassignableTopic()
                    .setName(topic.name())
                    .setPartitions(
                        List.of(
                            new ReassignablePartition()
                                .setPartitionIndex(0)
                                .setReplicas(brokers)))));
  }

  private static List<RequestCase> listReassignments() {
    return List.of(
        RequestCase.of(
            "all partitions",
            (version, fixture) ->
                new ListPartitionReassignmentsRequestData().setTopics(null).setTimeoutMs(5_000)),
        RequestCase.of(
            "one partition",
            (version, fixture) ->
                new ListPartitionReassignmentsRequestData()
                    .setTopics(
                        List.of(
                            new ListPartitionReassignmentsTopics()
                                .setName(fixture.topic(1).name())
                                .setPartitionIndexes(List.of(0))))
                    .setTimeoutMs(5_000)));
  }
}
