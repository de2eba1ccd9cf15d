package io.dure.exchanges;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitionsCollection;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Topic requests: creation, partition creation, deletion, metadata, reassignment, and leader
 * election.
 */
final class TopicExchanges {
  private static final String TOPIC = "placed";
  private static final int WAIT_MS = 10_000;

  private final Exchange exchange;

  private TopicExchanges(Exchange exchange) {
    this.exchange = exchange;
  }

  static void run(Exchange exchange) {
    var all = new TopicExchanges(exchange);
    exchange.topic(TOPIC, 3);
    exchange.topic("paged-b", 2);
    exchange.topic("paged-a", 3);
    all.createTopics();
    all.createPartitions();
    all.metadata();
    all.described();
    all.reassigned();
    all.elected();
    all.deleted();
  }

  // ---- CreateTopics

  private void createTopics() {
    for (int v = 2; v <= 7; v++) {
      for (boolean only : new boolean[] {true, false}) {
        String tail = only ? " (validate only)" : "";
        create("name with a space" + tail, v, only, topic("a b"));
        create("empty name" + tail, v, only, topic(""));
        create("a dot" + tail, v, only, topic("."));
        create("metadata topic" + tail, v, only, topic("__cluster_metadata"));
        create("a long name" + tail, v, only, topic("x".repeat(250)));
        create("existing topic" + tail, v, only, topic(TOPIC));
        create("no partitions" + tail, v, only, topic("new-" + v).setNumPartitions(0));
        create("partitions below -1" + tail, v, only, topic("new-" + v).setNumPartitions(-2));
        create("no replicas" + tail, v, only, topic("new-" + v).setReplicationFactor((short) 0));
        create(
            "replicas below -1" + tail,
            v,
            only,
            topic("new-" + v).setReplicationFactor((short) -2));
        create(
            "more replicas than brokers" + tail,
            v,
            only,
            topic("new-" + v).setReplicationFactor((short) 3));
        create("an unknown setting" + tail, v, only, set(topic("new-" + v), "no.such", "1"));
        create("an invalid setting" + tail, v, only, set(topic("new-" + v), "retention.ms", "x"));
        create("a null setting" + tail, v, only, set(topic("new-" + v), "retention.ms", null));
        create("both assignments and counts" + tail, v, only, assigned(topic("new-" + v), 0, 1));
        create("assigned to an unknown broker" + tail, v, only, assigned(free("new-" + v), 0, 9));
        create("duplicate replica" + tail, v, only, assigned(free("new-" + v), 0, 1, 1));
        create("empty replica list" + tail, v, only, assigned(free("new-" + v), 0));
        create("assigned with a gap" + tail, v, only, assigned(free("new-" + v), 1, 1));
        create("negative broker ID" + tail, v, only, assigned(free("new-" + v), 0, -1));
        create("valid" + tail, v, only, set(topic("good-" + v), "retention.ms", "3600000"));
        create("valid with assignments" + tail, v, only, assigned(free("assigned-" + v), 0, 1));
        if (v >= 4) {
          create(
              "valid with defaults" + tail,
              v,
              only,
              topic("default-" + v).setNumPartitions(-1).setReplicationFactor((short) -1));
        }
      }
      create("no topic", v, false);
      create("duplicate entry", v, false, topic("twice"), topic("twice").setNumPartitions(2));
    }
    create(
        "defaults in a version that does not support them",
        3,
        false,
        topic("default").setNumPartitions(-1).setReplicationFactor((short) -1));
  }

  private static CreatableTopic topic(String name) {
    return new CreatableTopic().setName(name).setNumPartitions(1).setReplicationFactor((short) 1);
  }

  private static CreatableTopic free(String name) {
    return topic(name).setNumPartitions(-1).setReplicationFactor((short) -1);
  }

  private static CreatableTopic set(CreatableTopic topic, String key, @Nullable String value) {
    topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value));
    return topic;
  }

  private static CreatableTopic assigned(CreatableTopic topic, int partition, Integer... brokers) {
    topic
        .assignments()
        .add(
            new CreatableReplicaAssignment()
                .setPartitionIndex(partition)
                .setBrokerIds(List.of(brokers)));
    return topic;
  }

  private void create(String what, int version, boolean only, CreatableTopic... topics) {
    var request = new CreateTopicsRequestData().setValidateOnly(only).setTimeoutMs(WAIT_MS);
    for (CreatableTopic topic : topics) {
      request.topics().mustAdd(topic);
    }
    CreateTopicsResponseData response = exchange.send(ApiKeys.CREATE_TOPICS, version, request);
    // The settings are compared by the DescribeConfigs requests.
    response.topics().forEach(t -> t.setConfigs(t.configs() == null ? null : new ArrayList<>()));
    exchange.recordResponse(what, ApiKeys.CREATE_TOPICS, version, response);
  }

  // ---- CreatePartitions

  private void createPartitions() {
    for (int v = 0; v <= 3; v++) {
      for (boolean only : new boolean[] {true, false}) {
        String tail = only ? " (validate only)" : "";
        addPartitions("same partition count" + tail, v, only, TOPIC, 3);
        addPartitions("lower partition count" + tail, v, only, TOPIC, 2);
        addPartitions("none" + tail, v, only, TOPIC, 0);
        addPartitions("negative partition count" + tail, v, only, TOPIC, -1);
        addPartitions("unknown topic" + tail, v, only, "nosuch", 5);
        addPartitions("empty name" + tail, v, only, "", 5);
        addPartitions("too few assignments" + tail, v, only, TOPIC, 5, List.of(1));
        addPartitions("assigned to an unknown broker" + tail, v, only, TOPIC, 4, List.of(9));
        addPartitions("duplicate replica" + tail, v, only, TOPIC, 4, List.of(1, 1));
        addPartitions("empty replica list" + tail, v, only, TOPIC, 4, List.of());
      }
      addPartitions("increase (validate only)", v, true, TOPIC, 4);
      addPartitions("increase", v, false, "good-" + (v + 2), 2);
      addPartitions("increase with assignments", v, false, "assigned-" + (v + 2), 2, List.of(1));
      exchange.sendAndRecord(
          "empty request", ApiKeys.CREATE_PARTITIONS, v, new CreatePartitionsRequestData());
    }
  }

  @SafeVarargs
  private void addPartitions(
      String what, int version, boolean only, String name, int count, List<Integer>... assigned) {
    var request = new CreatePartitionsRequestData().setTimeoutMs(WAIT_MS).setValidateOnly(only);
    var topic = new CreatePartitionsTopic().setName(name).setCount(count).setAssignments(null);
    if (assigned.length > 0) {
      topic.setAssignments(new ArrayList<>());
      for (List<Integer> brokers : assigned) {
        topic.assignments().add(new CreatePartitionsAssignment().setBrokerIds(brokers));
      }
    }
    request.topics().add(topic);
    exchange.sendAndRecord(what, ApiKeys.CREATE_PARTITIONS, version, request);
  }

  // ---- Metadata

  private void metadata() {
    for (int v = 0; v <= 12; v++) {
      metadata("a topic", v, List.of(new MetadataRequestTopic().setName(TOPIC)));
      metadata("unknown topic", v, List.of(new MetadataRequestTopic().setName("no-such")));
      metadata("invalid name", v, List.of(new MetadataRequestTopic().setName("a b")));
      metadata("empty name", v, List.of(new MetadataRequestTopic().setName("")));
      metadata(
          "duplicate entry",
          v,
          List.of(
              new MetadataRequestTopic().setName(TOPIC),
              new MetadataRequestTopic().setName(TOPIC)));
      if (v >= 1) {
        metadata("none", v, List.of());
      }
      if (v >= 10) {
        metadata(
            "topic ID",
            v,
            List.of(
                new MetadataRequestTopic().setName(null).setTopicId(Topics.id(exchange, TOPIC))));
        metadata(
            "unknown topic ID",
            v,
            List.of(new MetadataRequestTopic().setName(null).setTopicId(new Uuid(3, 4))));
        metadata(
            "name and topic ID",
            v,
            List.of(
                new MetadataRequestTopic().setName(TOPIC).setTopicId(Topics.id(exchange, TOPIC))));
        metadata("neither name nor topic ID", v, List.of(new MetadataRequestTopic().setName(null)));
      }
    }
  }

  private void metadata(String what, int version, List<MetadataRequestTopic> topics) {
    for (boolean more : new boolean[] {false, true}) {
      var request = new MetadataRequestData().setTopics(topics);
      if (version >= 4) {
        request.setAllowAutoTopicCreation(false);
      } else if (what.contains("unknown topic")) {
        continue;
      }
      if (more && version < 8) {
        continue;
      }
      if (more) {
        request.setIncludeTopicAuthorizedOperations(true);
        if (version <= 10) {
          request.setIncludeClusterAuthorizedOperations(true);
        }
      }
      exchange.sendAndRecord(
          what + (more ? " with authorized operations" : ""), ApiKeys.METADATA, version, request);
    }
  }

  // ---- DescribeTopicPartitions

  private void described() {
    describe("two", 2_000, null, "paged-b", "paged-a");
    describe("duplicate entry", 2_000, null, "paged-a", "paged-a");
    describe("unknown topic", 2_000, null, "nosuch", "paged-a");
    describe("invalid name", 2_000, null, "a b");
    describe("empty name", 2_000, null, "");
    describe("a page of 2", 2, null, "paged-b", "paged-a");
    describe("a page of 3", 3, null, "paged-b", "paged-a");
    describe("a page of 4", 4, null, "paged-b", "paged-a");
    describe("a page of 0", 0, null, "paged-b", "paged-a");
    describe("a page of -1", -1, null, "paged-b", "paged-a");
    describe("with a cursor", 2, cursor("paged-a", 2), "paged-b", "paged-a");
    describe("cursor at the next topic", 2, cursor("paged-b", 0), "paged-b", "paged-a");
    describe("cursor past the last partition", 2, cursor("paged-a", 9), "paged-b", "paged-a");
    describe("cursor at a negative partition", 2, cursor("paged-a", -1), "paged-b", "paged-a");
    describe("cursor at an unknown topic", 2, cursor("paged-aa", 1), "paged-b", "paged-a");
    describe("cursor after the last topic", 2, cursor("zzz", 0), "paged-b", "paged-a");
  }

  private static Cursor cursor(String topic, int partition) {
    return new Cursor().setTopicName(topic).setPartitionIndex(partition);
  }

  private void describe(String what, int limit, @Nullable Cursor cursor, String... topics) {
    var request = new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(limit);
    for (String topic : topics) {
      request.topics().add(new TopicRequest().setName(topic));
    }
    exchange.sendAndRecord(what, ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, request.setCursor(cursor));
  }

  // ---- reassignment and election

  private void reassigned() {
    for (int v = 0; v <= 1; v++) {
      reassign("current replicas", v, TOPIC, 0, List.of(1));
      reassign("unknown broker", v, TOPIC, 0, List.of(9));
      reassign("empty replica list", v, TOPIC, 0, List.of());
      reassign("duplicate replica", v, TOPIC, 0, List.of(1, 1));
      reassign("negative broker ID", v, TOPIC, 0, List.of(-1));
      reassign("cancel without a reassignment in progress", v, TOPIC, 0, null);
      reassign("unknown partition", v, TOPIC, 99, List.of(1));
      reassign("unknown topic", v, "nosuch", 0, List.of(1));
      reassign("cancel for an unknown topic", v, "nosuch", 0, null);
      exchange.sendAndRecord(
          "empty request",
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
          v,
          new AlterPartitionReassignmentsRequestData());
    }
    exchange.sendAndRecord(
        "all",
        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
        0,
        new ListPartitionReassignmentsRequestData().setTopics(null));
    exchange.sendAndRecord(
        "none",
        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
        0,
        new ListPartitionReassignmentsRequestData().setTopics(List.of()));
    for (String name : List.of(TOPIC, "nosuch")) {
      exchange.sendAndRecord(
          "of " + name,
          ApiKeys.LIST_PARTITION_REASSIGNMENTS,
          0,
          new ListPartitionReassignmentsRequestData()
              .setTopics(
                  List.of(
                      new ListPartitionReassignmentsTopics()
                          .setName(name)
                          .setPartitionIndexes(List.of(0, 99)))));
    }
  }

  private void reassign(
      String what, int version, String topic, int partition, @Nullable List<Integer> brokers) {
    exchange.sendAndRecord(
        what,
        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
        version,
        new AlterPartitionReassignmentsRequestData()
            .setTimeoutMs(WAIT_MS)
            .setTopics(
                List.of(
                    new ReassignableTopic()
                        .setName(topic)
                        .setPartitions(
                            List.of(
                                new ReassignablePartition()
                                    .setPartitionIndex(partition)
                                    .setReplicas(brokers))))));
  }

  private void elected() {
    for (int v = 0; v <= 2; v++) {
      for (int kind = 0; kind <= (v == 0 ? 0 : 1); kind++) {
        String of = kind == 0 ? "preferred" : "unclean";
        elect(of + ", election not needed", v, kind, TOPIC, 0, 1);
        elect(of + ", unknown partition", v, kind, TOPIC, 99);
        elect(of + ", unknown topic", v, kind, "nosuch", 0);
        exchange.sendAndRecord(
            of + ", no partitions",
            ApiKeys.ELECT_LEADERS,
            v,
            electing(v, kind, new TopicPartitionsCollection()));
      }
    }
    exchange.sendAndRecord(
        "unknown type", ApiKeys.ELECT_LEADERS, 2, electing(2, 7, new TopicPartitionsCollection()));
  }

  private static ElectLeadersRequestData electing(
      int version, int kind, TopicPartitionsCollection of) {
    var request = new ElectLeadersRequestData().setTimeoutMs(WAIT_MS).setTopicPartitions(of);
    return version == 0 ? request : request.setElectionType((byte) kind);
  }

  private void elect(String what, int version, int kind, String topic, Integer... partitions) {
    var of = new TopicPartitionsCollection();
    of.add(new TopicPartitions().setTopic(topic).setPartitions(List.of(partitions)));
    exchange.sendAndRecord(what, ApiKeys.ELECT_LEADERS, version, electing(version, kind, of));
  }

  // ---- DeleteTopics

  private void deleted() {
    for (int v = 1; v <= 5; v++) {
      exchange.sendAndRecord("unknown topic", ApiKeys.DELETE_TOPICS, v, byName("nosuch"));
      exchange.sendAndRecord("empty name", ApiKeys.DELETE_TOPICS, v, byName(""));
      exchange.sendAndRecord(
          "duplicate entry", ApiKeys.DELETE_TOPICS, v, byName("paged-a", "paged-a"));
      exchange.sendAndRecord("empty request", ApiKeys.DELETE_TOPICS, v, byName());
      exchange.sendAndRecord("valid", ApiKeys.DELETE_TOPICS, v, byName("good-" + (v + 1)));
    }
    byState("unknown topic", new DeleteTopicState().setName("nosuch"));
    byState("unknown topic ID", new DeleteTopicState().setName(null).setTopicId(new Uuid(9, 9)));
    byState("neither name nor topic ID", new DeleteTopicState().setName(null));
    byState("name and topic ID", new DeleteTopicState().setName(TOPIC).setTopicId(new Uuid(9, 9)));
    byState(
        "duplicate entry",
        new DeleteTopicState().setName(TOPIC),
        new DeleteTopicState().setName(TOPIC));
    Uuid id = Topics.id(exchange, TOPIC);
    byState(
        "duplicate topic ID",
        new DeleteTopicState().setName(null).setTopicId(id),
        new DeleteTopicState().setName(null).setTopicId(id));
    byState(
        "same topic by ID and by name",
        new DeleteTopicState().setName(TOPIC),
        new DeleteTopicState().setName(null).setTopicId(id));
    byState("empty request");
    byState("valid by topic ID", new DeleteTopicState().setName(null).setTopicId(id));
  }

  private static DeleteTopicsRequestData byName(String... names) {
    return new DeleteTopicsRequestData().setTimeoutMs(WAIT_MS).setTopicNames(List.of(names));
  }

  private void byState(String what, DeleteTopicState... topics) {
    exchange.sendAndRecord(
        what,
        ApiKeys.DELETE_TOPICS,
        6,
        new DeleteTopicsRequestData().setTimeoutMs(WAIT_MS).setTopics(List.of(topics)));
  }
}
