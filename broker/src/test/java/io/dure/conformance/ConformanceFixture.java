package io.dure.conformance;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;

/**
 * A connection to the broker under test that creates what a request may need: topics with records,
 * group members and producers. Requests are sent in the highest version that both sides support.
 * Not thread-safe.
 */
final class ConformanceFixture implements AutoCloseable {
  /**
   * Errors that are transient while a coordinator or leader is being elected. Clients retry on
   * these errors.
   */
  private static final Set<Errors> RETRIABLE =
      Set.of(
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.NOT_COORDINATOR,
          Errors.CONCURRENT_TRANSACTIONS,
          Errors.LEADER_NOT_AVAILABLE,
          Errors.NOT_LEADER_OR_FOLLOWER);

  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

  private final RawConnection wire;
  private final String prefix;
  private final Map<ApiKeys, ApiVersionsResponseData.ApiVersion> advertised = new TreeMap<>();
  private int names;

  /**
   * @param prefix the prefix for all names, so that multiple runs against one broker do not collide
   */
  ConformanceFixture(String address, String prefix) {
    this.wire = new RawConnection(address);
    this.prefix = prefix;
    var versions =
        (ApiVersionsResponseData)
            wire.sendAndReceive(ApiKeys.API_VERSIONS, 3, apiVersions()).orElseThrow().message();
    for (ApiVersionsResponseData.ApiVersion api : versions.apiKeys()) {
      if (ApiKeys.hasId(api.apiKey())) {
        advertised.put(ApiKeys.forId(api.apiKey()), api);
      }
    }
    // FindCoordinator creates the coordinator's internal topic.
    findCoordinator((byte) 0);
    if (supports(ApiKeys.END_TXN)) {
      findCoordinator((byte) 1);
    }
  }

  private void findCoordinator(byte type) {
    send(
        ApiKeys.FIND_COORDINATOR,
        new FindCoordinatorRequestData()
            .setKeyType(type)
            .setCoordinatorKeys(List.of(prefix + "coordinator")));
  }

  static ApiVersionsRequestData apiVersions() {
    return new ApiVersionsRequestData()
        .setClientSoftwareName("conformance")
        .setClientSoftwareVersion("1.0");
  }

  RawConnection wire() {
    return wire;
  }

  Map<ApiKeys, ApiVersionsResponseData.ApiVersion> advertised() {
    return advertised;
  }

  boolean supports(ApiKeys api) {
    return advertised.containsKey(api);
  }

  /** Returns the highest version that both sides support. */
  short latest(ApiKeys api) {
    return (short) Math.min(advertised.get(api).maxVersion(), api.latestVersion());
  }

  /** Returns a unique name. */
  String uniqueName(String what) {
    return prefix + what + "-" + ++names;
  }

  /**
   * Sends a request in the highest version and retries until the response has no transient error.
   */
  @SuppressWarnings("unchecked")
  <R extends ApiMessage> R send(ApiKeys api, ApiMessage body) {
    return (R) sendWithRetries(api, latest(api), body).orElseThrow().message();
  }

  /**
   * Retries a request until its response has no transient error. Returns empty if the broker closes
   * the connection.
   */
  Optional<RawConnection.Response> sendWithRetries(ApiKeys api, int version, ApiMessage body) {
    return await(() -> wire.sendAndReceive(api, version, body), ConformanceFixture::isFinal);
  }

  static boolean isFinal(Optional<RawConnection.Response> response) {
    return response
        .map(there ->
            there.fields().errors().stream()
                .noneMatch(code -> RETRIABLE.contains(Errors.forCode(code))))
        .orElse(true);
  }

  private static <T> T await(Callable<T> poll, java.util.function.Predicate<T> condition) {
    return Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(RETRY_TIMEOUT)
        .until(poll, condition::test);
  }

  // ---- topics and records

  record Topic(String name, Uuid id) {}

  /** Creates a topic and waits until all its partitions have leaders. */
  Topic topic(int partitions) {
    return topic(uniqueName("topic"), partitions);
  }

  Topic topic(String name, int partitions) {
    var topics = new CreatableTopicCollection();
    topics.add(
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) 1));
    send(
        ApiKeys.CREATE_TOPICS,
        new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(20_000));
    var request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(List.of(new MetadataRequestTopic().setName(name)));
    MetadataResponseData metadata =
        await(
            () -> send(ApiKeys.METADATA, request),
            now ->
                now.topics().find(name).partitions().size() == partitions
                    && now.topics().find(name).partitions().stream()
                        .allMatch(partition -> partition.leaderId() >= 0));
    return new Topic(name, metadata.topics().find(name).topicId());
  }

  /**
   * Creates a topic with {@code records} single-record batches in partition 0: k0=v0, k1=v1 and so
   * on.
   */
  Topic topicWithRecords(int partitions, int records) {
    Topic topic = topic(partitions);
    for (int i = 0; i < records; i++) {
      produce(topic, 0, records("k" + i, "v" + i));
    }
    return topic;
  }

  void produce(Topic topic, int partition, MemoryRecords records) {
    send(ApiKeys.PRODUCE, produceRequest(latest(ApiKeys.PRODUCE), topic, partition, records));
  }

  /**
   * Produces with transaction version 1. The partition must already have been added to the
   * transaction.
   */
  void produce(Producer producer, Topic topic, MemoryRecords records) {
    short version = (short) Math.min(11, latest(ApiKeys.PRODUCE));
    sendWithRetries(
            ApiKeys.PRODUCE,
            version,
            produceRequest(version, topic, 0, records)
                .setTransactionalId(producer.transactionalId()))
        .orElseThrow();
  }

  static ProduceRequestData produceRequest(
      int version, Topic topic, int partition, MemoryRecords records) {
    var data =
        new TopicProduceData()
            .setPartitionData(
                List.of(new PartitionProduceData().setIndex(partition).setRecords(records)));
    if (version >= 13) {
      data.setTopicId(topic.id());
    } else {
      data.setName(topic.name());
    }
    var topics = new TopicProduceDataCollection();
    topics.add(data);
    return new ProduceRequestData().setAcks((short) -1).setTimeoutMs(20_000).setTopicData(topics);
  }

  static final long RECORD_TIME_MS = 1_700_000_000_000L;

  static MemoryRecords records(String key, String value) {
    return MemoryRecords.withRecords(
        Compression.NONE, new SimpleRecord(RECORD_TIME_MS, key.getBytes(), value.getBytes()));
  }

  // ---- groups

  record Member(String group, String id, int generation) {}

  /** Creates a stable consumer group with one member. */
  Member member() {
    return member(uniqueName("group"), "");
  }

  /**
   * @param instance the group instance ID of a static member, or empty for a dynamic member
   */
  Member member(String group, String instance) {
    JoinGroupRequestData join = join(group, "", instance);
    JoinGroupResponseData first = send(ApiKeys.JOIN_GROUP, join);
    if (first.errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
      first = send(ApiKeys.JOIN_GROUP, join.setMemberId(first.memberId()));
    }
    send(
        ApiKeys.SYNC_GROUP,
        new SyncGroupRequestData()
            .setGroupId(group)
            .setGenerationId(first.generationId())
            .setMemberId(first.memberId())
            .setGroupInstanceId(instance.isEmpty() ? null : instance)
            .setProtocolType("consumer")
            .setProtocolName("range")
            .setAssignments(
                List.of(
                    new SyncGroupRequestAssignment()
                        .setMemberId(first.memberId())
                        .setAssignment(new byte[] {1, 2, 3}))));
    return new Member(group, first.memberId(), first.generationId());
  }

  static JoinGroupRequestData join(String group, String member, String instance) {
    ByteBuffer subscription =
        ConsumerProtocol.serializeSubscription(
            new ConsumerPartitionAssignor.Subscription(List.of("some-topic")));
    byte[] metadata = new byte[subscription.remaining()];
    subscription.get(metadata);
    var protocols = new JoinGroupRequestProtocolCollection();
    protocols.add(new JoinGroupRequestProtocol().setName("range").setMetadata(metadata));
    return new JoinGroupRequestData()
        .setGroupId(group)
        .setMemberId(member)
        .setGroupInstanceId(instance.isEmpty() ? null : instance)
        .setSessionTimeoutMs(30_000)
        .setRebalanceTimeoutMs(30_000)
        .setProtocolType("consumer")
        .setProtocols(protocols);
  }

  // ---- producers

  record Producer(String transactionalId, long id, short epoch) {}

  Producer transactional() {
    return transactional(uniqueName("txn"));
  }

  Producer transactional(String transactionalId) {
    InitProducerIdResponseData given =
        send(
            ApiKeys.INIT_PRODUCER_ID,
            new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(60_000));
    return new Producer(transactionalId, given.producerId(), given.producerEpoch());
  }

  static MemoryRecords transactionalRecords(Producer producer, int sequence, String value) {
    return MemoryRecords.withTransactionalRecords(
        Compression.NONE,
        producer.id(),
        producer.epoch(),
        sequence,
        new SimpleRecord(RECORD_TIME_MS, value.getBytes()));
  }

  @Override
  public void close() {
    wire.close();
  }
}
