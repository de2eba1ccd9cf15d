package io.dure.broker;

import static io.dure.memory.Budget.FETCH_SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.fetch.FetchHandler;
import io.dure.broker.fetch.FetchSessions;
import io.dure.broker.fetch.PendingFetch;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Ids;
import io.dure.log.segment.AbortedTxn;
import io.dure.memory.MemoryBudgets;
import io.dure.memory.SmallBudgets;
import io.dure.wire.ClientSoftware;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FetchHandlerTest {
  private final FakeCluster cluster = new FakeCluster();
  private final FakePartitions partitions = new FakePartitions();
  private BrokerSettings settings =
      new BrokerSettings(
          true,
          OptionalInt.empty(),
          true,
          Map.of("message.max.bytes", "1000"),
          100_000,
          false,
          2,
          50,
          50,
          BrokerSettings.Backup.NONE);

  /** Memory for fetch sessions with four partitions in total. */
  private final MemoryBudgets memory = SmallBudgets.of(FETCH_SESSIONS, 1_400);

  private FetchHandler handler =
      new FetchHandler(cluster, partitions, settings, memory, new FakeRng());
  private TopicId topic = TopicId.ZERO;

  @BeforeEach
  void setUp() {
    cluster.software = new ClientSoftware("apache-kafka-java", "4.4.0");
    topic = cluster.topic("t", 3);
    partitions.lead(new PartitionId(topic, 0), 5);
    partitions.lead(new PartitionId(topic, 2), 3);
  }

  private FakeReply<FetchResponseData> start(FetchRequestData request, int version) {
    var reply = new FakeReply<FetchResponseData>(ApiKeys.FETCH, version);
    handler.handle(request, cluster.request(version), reply);
    cluster.loop.turn();
    return reply;
  }

  private FetchResponseData send(FetchRequestData request, int version) {
    return start(request, version).get();
  }

  /**
   * Builds a sessionless request from pairs of partition and offset, with the topic name or ID as
   * the version requires.
   */
  private FetchRequestData fetch(int version, long... pairs) {
    var of = new FetchTopic();
    if (version >= 13) {
      of.setTopicId(Ids.wire(topic));
    } else {
      of.setTopic("t");
    }
    for (int i = 0; i < pairs.length; i += 2) {
      of.partitions()
          .add(
              new FetchPartition()
                  .setPartition((int) pairs[i])
                  .setFetchOffset(pairs[i + 1])
                  .setPartitionMaxBytes(10_000));
    }
    var request = new FetchRequestData().setMinBytes(1).setMaxBytes(50_000).setMaxWaitMs(500);
    if (pairs.length > 0) {
      request.setTopics(new ArrayList<>(List.of(of)));
    }
    return request;
  }

  private static PartitionData partition(FetchResponseData response, int index) {
    return response.responses().stream()
        .flatMap(of -> of.partitions().stream())
        .filter(p -> p.partitionIndex() == index)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no partition " + index + " in " + response));
  }

  private static int count(FetchResponseData response) {
    return response.responses().stream().mapToInt(of -> of.partitions().size()).sum();
  }

  /** Leads three partitions of 100 batches, of which a fetch takes at most four. */
  private FetchResponseData fetchBacklog(long... pairs) {
    FetchRequestData request = fetch(12, pairs).setMinBytes(1_000);
    for (FetchPartition each : request.topics().getFirst().partitions()) {
      partitions.lead(new PartitionId(topic, each.partition()), 100);
      each.setPartitionMaxBytes(40);
    }
    return send(request, 12);
  }

  private static List<Integer> sizes(FetchResponseData response) {
    return response.responses().getFirst().partitions().stream()
        .map(FetchResponse::recordsSize)
        .toList();
  }

  @Test
  void coldPartitionsAreReadInOrderUpToTheShareAndTheNextFetchIsReadAhead() {
    List.of(0, 1, 2).forEach(it -> partitions.cold.add(new PartitionId(topic, it)));

    assertThat(sizes(fetchBacklog(0, 0, 1, 0, 2, 0))).containsExactly(40, 40, 0);
    assertThat(partitions.readsAhead).as("after a single fetch").isEmpty();

    assertThat(sizes(fetchBacklog(2, 0, 0, 4, 1, 4))).containsExactly(40, 40, 0);
    assertThat(partitions.readsAhead)
        .containsExactly(
            Map.entry(new PartitionId(topic, 1), 4L), Map.entry(new PartitionId(topic, 2), 4L));
  }

  @Test
  void recentRecordsDoNotCountAgainstTheShare() {
    partitions.cold.addAll(List.of(new PartitionId(topic, 0), new PartitionId(topic, 1)));

    assertThat(sizes(fetchBacklog(0, 0, 1, 0, 2, 0))).containsExactly(40, 40, 40);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18})
  void returnsCommittedRecordsInEveryVersion(int version) {
    FetchResponseData response = send(fetch(version, 0, 1, 2, 0), version);

    PartitionData first = partition(response, 0);
    assertThat(FetchResponse.recordsSize(first)).isEqualTo(40);
    assertThat(first.highWatermark()).isEqualTo(5);
    assertThat(first.lastStableOffset()).isEqualTo(5);
    assertThat(first.logStartOffset()).isZero();
    assertThat(first.preferredReadReplica()).isEqualTo(-1);
    assertThat(FetchResponse.recordsSize(partition(response, 2))).isEqualTo(30);
  }

  /** Requests all partitions of a new topic, of which the first ones have little to read. */
  private FetchRequestData fetchFromMany(int count, int nearlyRead) {
    topic = cluster.topic("many", count);
    long[] pairs = new long[2 * count];
    for (int i = 0; i < count; i++) {
      partitions.lead(new PartitionId(topic, i), i < nearlyRead ? 1 : 5_000);
      pairs[2 * i] = i;
    }
    return fetch(17, pairs);
  }

  @ParameterizedTest
  @CsvSource({"80, 0", "800, 0", "800, 400"})
  void fetchReadsOnlyWhatItReturns(int count, int nearlyRead) {
    FetchResponseData response = send(fetchFromMany(count, nearlyRead), 17);

    List<PartitionData> all = response.responses().getFirst().partitions();
    assertThat(all.stream().mapToInt(FetchResponse::recordsSize).sum()).isEqualTo(50_000);
    assertThat(partitions.readBytes).isEqualTo(50_000);
    assertThat(all.subList(nearlyRead, count)).allMatch(it -> it.highWatermark() == 5_000);
  }

  @Test
  void smallReadsOfAllPartitionsShareOneResponse() {
    FetchResponseData response = send(fetchFromMany(800, 800), 17);

    assertThat(response.responses().getFirst().partitions())
        .hasSize(800)
        .allMatch(it -> FetchResponse.recordsSize(it) == FakePartitions.BATCH_BYTES);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 11, 12, 13, 15, 16, 18})
  void followerReturnsCurrentLeaderIfVersionSupportsIt(int version) {
    FetchResponseData response = send(fetch(version, 1, 0).setMaxWaitMs(0), version);

    PartitionData rejected = partition(response, 1);
    assertThat(rejected.errorCode()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(rejected.currentLeader().leaderId()).isEqualTo(version >= 12 ? 2 : -1);
    if (version >= 16) {
      assertThat(response.nodeEndpoints().find(2).port()).isEqualTo(9092);
    } else {
      assertThat(response.nodeEndpoints()).isEmpty();
    }
  }

  @Test
  void brokerWithoutMajorityClosesTheConnectionWhenItHasNoMoreRecords() {
    send(fetch(16, 1, 0), 16);
    assertThat(cluster.isClosing).isFalse();

    cluster.current = false;
    send(fetch(16, 0, 0, 1, 0), 16);
    assertThat(cluster.isClosing).isFalse();

    send(fetch(16, 0, 5, 1, 0), 16);
    assertThat(cluster.isClosing).isTrue();
  }

  @Test
  void notLeaderErrorIsDelayedForVersionsWithoutLeaderEndpoint() {
    assertThat(start(fetch(16, 1, 0), 16).isOpen()).isFalse();
    var reply = start(fetch(15, 1, 0), 15);

    cluster.loop.advance(PendingFetch.REJECTION_PAUSE_MS - 1);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(1);
    cluster.loop.turn();

    assertThat(partition(reply.get(), 1).errorCode())
        .isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
  }

  @Test
  void delayedFetchSucceedsIfBrokerBecomesLeader() {
    var reply = start(fetch(15, 1, 0), 15);

    partitions.lead(new PartitionId(topic, 1), 2);
    cluster.loop.advance(PendingFetch.REJECTION_PAUSE_MS);
    cluster.loop.turn();

    assertThat(FetchResponse.recordsSize(partition(reply.get(), 1))).isEqualTo(20);
  }

  @Test
  void recordsAreNotDelayedByErrorOnOtherPartition() {
    FetchResponseData response = send(fetch(15, 0, 0, 1, 0), 15);

    assertThat(FetchResponse.recordsSize(partition(response, 0))).isEqualTo(50);
    assertThat(partition(response, 1).errorCode())
        .isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
  }

  @Test
  void fetchWithRackIdReturnsPreferredReadReplicaWhenEnabled() {
    partitions.preferredReplica = Optional.of(new NodeId(3));
    FetchRequestData near = fetch(12, 0, 0).setRackId("r3");
    assertThat(partition(send(near, 12), 0).preferredReadReplica()).isEqualTo(-1);

    settings =
        new BrokerSettings(
            true,
            OptionalInt.empty(),
            true,
            Map.of(),
            100_000,
            true,
            2,
            50,
            50,
            BrokerSettings.Backup.NONE);
    handler = new FetchHandler(cluster, partitions, settings, memory, new FakeRng());

    PartitionData sent = partition(send(near, 12), 0);
    assertThat(sent.preferredReadReplica()).isEqualTo(3);
    assertThat(sent.errorCode()).isZero();
    assertThat(FetchResponse.recordsSize(sent)).isZero();
    FetchRequestData elsewhere = fetch(12, 0, 0).setRackId("r4");
    assertThat(partition(send(elsewhere, 12), 0).preferredReadReplica()).isEqualTo(-1);
  }

  @Test
  void delayedFetchCompletesOnFirstRecord() {
    var reply = start(fetch(12, 0, 5), 12);
    assertThat(reply.isOpen()).isTrue();

    cluster.loop.advance(100);
    partitions.commit(new PartitionId(topic, 0), 1);
    cluster.loop.turn();

    assertThat(FetchResponse.recordsSize(partition(reply.get(), 0))).isEqualTo(10);
    assertThat(partitions.openWatches).isZero();
  }

  @Test
  void delayedFetchReturnsEmptyAfterMaxWait() {
    var reply = start(fetch(12, 0, 5), 12);

    cluster.loop.advance(499);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(1);

    assertThat(FetchResponse.recordsSize(partition(reply.get(), 0))).isZero();
    assertThat(partitions.openWatches).isZero();
  }

  @Test
  void delayedFetchCompletesWhenClientSendsNextRequest() {
    FakeReply<FetchResponseData> reply = start(fetch(12, 0, 5), 12);
    assertThat(reply.isOpen()).isTrue();

    cluster.sendAnother.run();

    assertThat(count(reply.get())).isEqualTo(1);
    assertThat(FetchResponse.recordsSize(partition(reply.get(), 0))).isZero();
  }

  @Test
  void delayedFetchWaitsForMinBytes() {
    var reply = start(fetch(12, 0, 5, 2, 3).setMinBytes(25), 12);

    partitions.commit(new PartitionId(topic, 0), 1);
    partitions.commit(new PartitionId(topic, 2), 1);
    cluster.loop.turn();
    assertThat(reply.isOpen()).isTrue();
    partitions.commit(new PartitionId(topic, 2), 1);
    cluster.loop.turn();

    assertThat(FetchResponse.recordsSize(partition(reply.get(), 0))).isEqualTo(10);
    assertThat(FetchResponse.recordsSize(partition(reply.get(), 2))).isEqualTo(20);
  }

  @Test
  void zeroMaxWaitOrMinBytesCompletesImmediately() {
    assertThat(start(fetch(12, 0, 5).setMaxWaitMs(0), 12).isOpen()).isFalse();
    assertThat(start(fetch(12, 0, 5).setMinBytes(0), 12).isOpen()).isFalse();
  }

  @Test
  void partitionErrorCompletesFetchImmediately() {
    assertThat(partition(send(fetch(12, 0, 99), 12), 0).errorCode())
        .isEqualTo(WireError.OFFSET_OUT_OF_RANGE.code());
    assertThat(partition(send(fetch(12, 7, 0), 12), 7).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @Test
  void unknownPartitionAmongIdlePartitionsDoesNotCompleteFetch() {
    FetchRequestData request = fetch(12, 0, 5);
    request.topics().addAll(fetch(12, 7, 0).topics());
    var reply = start(request, 12);

    cluster.loop.advance(499);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(1);

    assertThat(partition(reply.get(), 7).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @Test
  void emptyBatchAloneDoesNotCompleteFetch() {
    partitions.batchBytes = 61;
    var reply = start(fetch(12, 0, 4), 12);
    assertThat(reply.isOpen()).isTrue();

    cluster.loop.advance(500);

    assertThat(FetchResponse.recordsSize(partition(reply.get(), 0))).isEqualTo(61);
  }

  @Test
  void emptyBatchAloneIsWithheldFromOldRequestsWithoutSession() {
    partitions.batchBytes = 61;
    var kafkaGo = start(fetch(10, 0, 4), 10);
    var oldJava = start(session(fetch(10, 0, 4), 0, 0), 10);
    var librdkafka = start(fetch(11, 0, 4), 11);

    cluster.loop.advance(500);

    assertThat(FetchResponse.recordsSize(partition(kafkaGo.get(), 0))).isZero();
    assertThat(FetchResponse.recordsSize(partition(oldJava.get(), 0))).isEqualTo(61);
    assertThat(FetchResponse.recordsSize(partition(librdkafka.get(), 0))).isEqualTo(61);
  }

  @Test
  void readThatEndsBeforeTheAvailableRecordsDoesNotWaitForMinBytes() {
    FetchRequestData request = fetch(12, 0, 0).setMinBytes(25);
    request.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(25);

    assertThat(FetchResponse.recordsSize(partition(send(request, 12), 0))).isEqualTo(20);
  }

  @Test
  void fullPartitionIsNotReadAgainWhileTheFetchWaits() {
    FetchRequestData request = fetch(12, 0, 0).setMinBytes(40);
    request.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(25);
    var reply = start(request, 12);
    cluster.loop.turn();
    assertThat(reply.isOpen()).isTrue();

    cluster.loop.advance(500);

    assertThat(FetchResponse.recordsSize(partition(reply.get(), 0))).isEqualTo(20);
    assertThat(partitions.reads).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "OFFSET_NOT_AVAILABLE, 4, NOT_LEADER_OR_FOLLOWER",
    "OFFSET_NOT_AVAILABLE, 17, NOT_LEADER_OR_FOLLOWER",
    "KAFKA_STORAGE_ERROR, 5, NOT_LEADER_OR_FOLLOWER",
    "KAFKA_STORAGE_ERROR, 6, KAFKA_STORAGE_ERROR"
  })
  void consumerReceivesOnlyErrorsThatKafkaSends(WireError cause, int version, WireError sent) {
    partitions.failing = Optional.of(cause);

    PartitionData response = partition(send(fetch(version, 0, 0).setMaxWaitMs(0), version), 0);

    assertThat(response.errorCode()).isEqualTo(sent.code());
  }

  @Test
  void unknownTopicNameOrIdReturnsMatchingError() {
    FetchRequestData byName = fetch(12, 0, 0);
    byName.topics().getFirst().setTopic("nobody");
    FetchRequestData byId = fetch(13, 0, 0);
    byId.topics().getFirst().setTopicId(new Uuid(9, 9));

    assertThat(partition(send(byName, 12), 0).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(partition(send(byId, 13), 0).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_ID.code());
  }

  @Test
  void responseRespectsMaxBytesExceptForFirstBatch() {
    FetchResponseData tight = send(fetch(12, 0, 0, 2, 0).setMaxBytes(30), 12);
    FetchResponseData tiny = send(fetch(12, 0, 0, 2, 0).setMaxBytes(3), 12);

    assertThat(FetchResponse.recordsSize(partition(tight, 0))).isEqualTo(30);
    assertThat(FetchResponse.recordsSize(partition(tight, 2))).isZero();
    assertThat(partition(tight, 2).highWatermark()).isEqualTo(3);
    assertThat(FetchResponse.recordsSize(partition(tiny, 0))).isEqualTo(10);
    assertThat(FetchResponse.recordsSize(partition(tiny, 2))).isZero();
  }

  @Test
  void fetchFromDivergedLogReturnsDivergingEpoch() {
    FetchRequestData request = fetch(12, 0, 4);
    request.topics().getFirst().partitions().getFirst().setLastFetchedEpoch(9);

    PartitionData response = partition(send(request, 12), 0);

    assertThat(response.divergingEpoch().epoch()).isEqualTo(5);
    assertThat(response.divergingEpoch().endOffset()).isEqualTo(1);
    assertThat(FetchResponse.recordsSize(response)).isZero();
  }

  @Test
  void readCommittedFetchReturnsEmptyAbortedTransactions() {
    assertThat(partition(send(fetch(12, 0, 0), 12), 0).abortedTransactions()).isNull();
    assertThat(
            partition(send(fetch(12, 0, 0).setIsolationLevel((byte) 1), 12), 0)
                .abortedTransactions())
        .isEmpty();
  }

  @Test
  void fetchWithReplicaIdIsRejected() {
    FetchRequestData old = fetch(12, 0, 0).setReplicaId(3);
    FetchRequestData young = fetch(15, 0, 0).setReplicaState(new ReplicaState().setReplicaId(3));

    assertThat(partition(send(old, 12), 0).errorCode())
        .isEqualTo(WireError.TOPIC_AUTHORIZATION_FAILED.code());
    assertThat(partition(send(young, 15), 0).errorCode())
        .isEqualTo(WireError.TOPIC_AUTHORIZATION_FAILED.code());
    assertThat(partitions.reads).isEmpty();
  }

  private FetchRequestData session(FetchRequestData request, int id, int epoch) {
    return request.setSessionId(id).setSessionEpoch(epoch);
  }

  @Test
  void incrementalFetchReturnsOnlyChangedPartitions() {
    FetchResponseData full = send(session(fetch(12, 0, 5, 2, 3).setMaxWaitMs(0), 0, 0), 12);
    int id = full.sessionId();
    assertThat(id).isPositive();
    assertThat(count(full)).isEqualTo(2);

    FetchResponseData quiet = send(session(fetch(12).setMaxWaitMs(0), id, 1), 12);
    assertThat(quiet.sessionId()).isEqualTo(id);
    assertThat(count(quiet)).isZero();

    partitions.commit(new PartitionId(topic, 2), 1);
    FetchResponseData news = send(session(fetch(12).setMaxWaitMs(0), id, 2), 12);
    assertThat(count(news)).isEqualTo(1);
    assertThat(FetchResponse.recordsSize(partition(news, 2))).isEqualTo(10);
  }

  @Test
  void sessionCanBeCreatedWithoutPartitions() {
    int id = send(session(fetch(12), 0, 0), 12).sessionId();

    assertThat(id).isPositive();
    assertThat(count(send(session(fetch(12, 0, 0), id, 1), 12))).isEqualTo(1);
  }

  @Test
  void incrementalFetchUpdatesOffsetsAndForgetsPartitions() {
    int id = send(session(fetch(12, 0, 0, 2, 0), 0, 0), 12).sessionId();
    FetchRequestData next = session(fetch(12, 0, 4).setMaxWaitMs(0), id, 1);
    next.setForgottenTopicsData(
        List.of(new ForgottenTopic().setTopic("t").setPartitions(List.of(2))));

    FetchResponseData response = send(next, 12);

    assertThat(count(response)).isEqualTo(1);
    assertThat(FetchResponse.recordsSize(partition(response, 0))).isEqualTo(10);
  }

  @Test
  void sessionRotatesPartitionsWhenResponseIsFull() {
    FetchRequestData first = session(fetch(12, 0, 0, 2, 0).setMaxBytes(10), 0, 0);
    FetchResponseData full = send(first, 12);
    assertThat(FetchResponse.recordsSize(partition(full, 0))).isEqualTo(10);

    FetchRequestData second = session(fetch(12).setMaxBytes(10), full.sessionId(), 1);
    FetchResponseData next = send(second, 12);

    assertThat(FetchResponse.recordsSize(partition(next, 2))).isEqualTo(10);
  }

  @Test
  void sessionRepeatsPartitionErrorAndReportsRecovery() {
    FetchResponseData full = send(session(fetch(12, 0, 99), 0, 0), 12);
    FetchResponseData again = send(session(fetch(12).setMaxWaitMs(0), full.sessionId(), 1), 12);
    assertThat(partition(again, 0).errorCode()).isEqualTo(WireError.OFFSET_OUT_OF_RANGE.code());

    FetchResponseData healed =
        send(session(fetch(12, 0, 5).setMaxWaitMs(0), full.sessionId(), 2), 12);

    assertThat(partition(healed, 0).errorCode()).isZero();
    assertThat(partition(healed, 0).highWatermark()).isEqualTo(5);
  }

  @Test
  void invalidSessionIdEpochOrTopicIdUsageIsRejected() {
    int id = send(session(fetch(12, 0, 0), 0, 0), 12).sessionId();

    assertThat(send(session(fetch(12), id + 1, 1), 12).errorCode())
        .isEqualTo(WireError.FETCH_SESSION_ID_NOT_FOUND.code());
    assertThat(send(session(fetch(12), id, 3), 12).errorCode())
        .isEqualTo(WireError.INVALID_FETCH_SESSION_EPOCH.code());
    assertThat(send(session(fetch(13), id, 1), 13).errorCode())
        .isEqualTo(WireError.FETCH_SESSION_TOPIC_ID_ERROR.code());
    assertThat(send(session(fetch(12).setMaxWaitMs(0), id, 1), 12).errorCode()).isZero();
  }

  @Test
  void sessionIsClosedByFinalOrInitialEpoch() {
    int first = send(session(fetch(12, 0, 0), 0, 0), 12).sessionId();
    FetchResponseData closing = send(session(fetch(12), first, -1), 12);
    assertThat(closing.sessionId()).isZero();
    assertThat(send(session(fetch(12), first, 1), 12).errorCode())
        .isEqualTo(WireError.FETCH_SESSION_ID_NOT_FOUND.code());

    int second = send(session(fetch(12, 0, 0), 0, 0), 12).sessionId();
    int third = send(session(fetch(12, 0, 0), second, 0), 12).sessionId();

    assertThat(third).isPositive().isNotEqualTo(second);
    assertThat(send(session(fetch(12), second, 1), 12).errorCode())
        .isEqualTo(WireError.FETCH_SESSION_ID_NOT_FOUND.code());
  }

  @Test
  void fullSessionCacheEvictsOnlyIdleSessions() {
    int first = send(session(fetch(12, 0, 0), 0, 0), 12).sessionId();
    int second = send(session(fetch(12, 0, 0), 0, 0), 12).sessionId();
    assertThat(send(session(fetch(12, 0, 0), 0, 0), 12).sessionId()).isZero();

    cluster.loop.advance(FetchSessions.EVICTABLE_AFTER_MS);
    send(session(fetch(12).setMaxWaitMs(0), first, 1), 12);
    cluster.loop.advance(1);

    assertThat(send(session(fetch(12, 0, 0), 0, 0), 12).sessionId()).isPositive();
    assertThat(send(session(fetch(12), second, 1), 12).errorCode())
        .isEqualTo(WireError.FETCH_SESSION_ID_NOT_FOUND.code());
  }

  @Test
  void fetchOverMemoryLimitIsSessionlessUntilIdleSessionIsEvicted() {
    int first = send(session(fetch(12, 0, 0, 1, 0, 2, 0), 0, 0), 12).sessionId();

    FetchResponseData second = send(session(fetch(12, 0, 0, 2, 0), 0, 0), 12);
    assertThat(second.sessionId()).isZero();
    assertThat(second.responses().getFirst().partitions()).hasSize(2);
    assertThat(memory.of(FETCH_SESSIONS).rejections()).isOne();

    cluster.loop.advance(FetchSessions.EVICTABLE_AFTER_MS + 1);
    assertThat(send(session(fetch(12, 0, 0, 2, 0), 0, 0), 12).sessionId()).isPositive();
    assertThat(memory.of(FETCH_SESSIONS).evictions()).isOne();
    assertThat(send(session(fetch(12), first, 1), 12).errorCode())
        .isEqualTo(WireError.FETCH_SESSION_ID_NOT_FOUND.code());
  }

  @Test
  void sessionExceedingMemoryLimitIsClosed() {
    int id = send(session(fetch(12, 0, 0, 1, 0, 2, 0), 0, 0), 12).sessionId();
    assertThat(memory.of(FETCH_SESSIONS).usedBytes()).isPositive();

    assertThat(send(session(fetch(12, 3, 0, 4, 0, 5, 0), id, 1), 12).errorCode())
        .isEqualTo(WireError.FETCH_SESSION_ID_NOT_FOUND.code());
    assertThat(memory.of(FETCH_SESSIONS).usedBytes()).isZero();
  }

  @Test
  void supersededFetchReturnsInvalidSessionEpoch() {
    int id = send(session(fetch(12, 0, 5), 0, 0).setMaxWaitMs(0), 12).sessionId();
    var waiting = start(session(fetch(12), id, 1), 12);
    start(session(fetch(12).setMaxWaitMs(0), id, 2), 12);

    cluster.loop.advance(500);

    assertThat(waiting.get().errorCode()).isEqualTo(WireError.INVALID_FETCH_SESSION_EPOCH.code());
  }

  @ParameterizedTest
  @CsvSource({"apache-kafka-java,-1", "librdkafka,2"})
  void waitingFetchOfAJavaConsumerLearnsTheNewLeaderOnlyByItsRetry(String software, int leader) {
    cluster.software = new ClientSoftware(software, "1");
    FakeReply<FetchResponseData> reply =
        start(fetch(18, 0, 5).setMaxWaitMs(500).setMinBytes(1), 18);

    partitions.resign(new PartitionId(topic, 0));
    cluster.loop.turn();

    PartitionData interrupted = partition(reply.get(), 0);
    assertThat(interrupted.errorCode()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(interrupted.currentLeader().leaderId()).isEqualTo(leader);
    assertThat(partition(send(fetch(18, 0, 5), 18), 0).currentLeader().leaderId()).isEqualTo(2);
  }

  @Test
  void completedFetchCancelsItsTimer() {
    FakeReply<FetchResponseData> reply =
        start(fetch(12, 0, 5).setMaxWaitMs(Integer.MAX_VALUE).setMinBytes(1), 12);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(10_000);
    assertThat(reply.isOpen()).isTrue();

    partitions.commit(new PartitionId(topic, 0), 8);
    cluster.loop.turn();
    assertThat(reply.isOpen()).isFalse();
    assertThat(cluster.loop.timers()).isZero();
  }

  private FetchRequestData committedOnly(FetchRequestData request) {
    return request.setIsolationLevel((byte) 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 11, 12, 13, 18})
  void readCommittedFetchReturnsStableRecordsAndAbortedTransactions(int version) {
    partitions.stabilize(new PartitionId(topic, 0), 3);
    partitions.aborted = List.of(new AbortedTxn(8, 1, 2, 3));

    PartitionData read = partition(send(committedOnly(fetch(version, 0, 0)), version), 0);
    PartitionData all = partition(send(fetch(version, 0, 0), version), 0);

    assertThat(FetchResponse.recordsSize(read)).isEqualTo(3 * FakePartitions.BATCH_BYTES);
    assertThat(read.lastStableOffset()).isEqualTo(3);
    assertThat(read.highWatermark()).isEqualTo(5);
    assertThat(read.abortedTransactions())
        .singleElement()
        .satisfies(a -> {
          assertThat(a.producerId()).isEqualTo(8);
          assertThat(a.firstOffset()).isEqualTo(1);
        });
    assertThat(FetchResponse.recordsSize(all)).isEqualTo(5 * FakePartitions.BATCH_BYTES);
    assertThat(all.abortedTransactions()).isNull();
    assertThat(all.lastStableOffset()).isEqualTo(3);
  }

  @Test
  void readCommittedFetchWaitsForLastStableOffset() {
    partitions.stabilize(new PartitionId(topic, 0), 3);
    var reply = start(committedOnly(fetch(12, 0, 3)), 12);
    assertThat(reply.isOpen()).isTrue();

    partitions.commit(new PartitionId(topic, 0), 4);
    cluster.loop.turn();
    assertThat(reply.isOpen())
        .as("response is pending while records are committed but not stable")
        .isTrue();
    partitions.stabilize(new PartitionId(topic, 0), 9);
    cluster.loop.turn();

    assertThat(FetchResponse.recordsSize(partition(reply.get(), 0)))
        .isEqualTo(6 * FakePartitions.BATCH_BYTES);
  }

  /** Fetches partitions 0 and 2 from the start, and returns their errors. */
  private List<Short> errorsOfFetch() {
    FetchResponseData response = send(fetch(12, 0, 0, 2, 0), 12);
    return List.of(partition(response, 0).errorCode(), partition(response, 2).errorCode());
  }

  @Test
  void unresponsiveBrokerCausesOneRefreshPromptPerFailure() {
    short none = WireError.NONE.code();
    short prompt = WireError.NOT_LEADER_OR_FOLLOWER.code();
    assertThat(errorsOfFetch()).containsExactly(none, none);

    for (int failure = 0; failure < 2; failure++) {
      cluster.unresponsiveSinceMs = OptionalLong.of(cluster.nowMs());
      cluster.loop.advance(1_000);
      assertThat(errorsOfFetch()).containsExactly(prompt, none);
      assertThat(errorsOfFetch()).containsExactly(none, none);
    }
  }

  @Test
  void refreshPromptHasNoRecordsAndNoLeader() {
    cluster.unresponsiveSinceMs = OptionalLong.of(cluster.nowMs());

    FetchResponseData response = send(fetch(17, 0, 0, 2, 0), 17);

    assertThat(FetchResponse.recordsSize(partition(response, 0))).isZero();
    assertThat(partition(response, 0).currentLeader().leaderId()).isEqualTo(-1);
    assertThat(FetchResponse.recordsSize(partition(response, 2))).isPositive();
  }

  @Test
  void refreshPromptDoesNotReplaceAnotherError() {
    cluster.unresponsiveSinceMs = OptionalLong.of(cluster.nowMs());

    assertThat(partition(send(fetch(12, 7, 0), 12), 7).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(errorsOfFetch()).contains(WireError.NOT_LEADER_OR_FOLLOWER.code());
  }

  @Test
  void refreshPromptReachesIdleFetchSession() {
    int id = send(session(fetch(12, 0, 5, 2, 3).setMaxWaitMs(0), 0, 0), 12).sessionId();
    var waiting = start(session(fetch(12), id, 1), 12);

    cluster.unresponsiveSinceMs = OptionalLong.of(cluster.nowMs());
    cluster.loop.advance(500);

    assertThat(count(waiting.get())).isEqualTo(1);
    assertThat(partition(waiting.get(), 0).errorCode())
        .isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
    PartitionData next = partition(send(session(fetch(12).setMaxWaitMs(0), id, 2), 12), 0);
    assertThat(next.errorCode()).isZero();
    assertThat(next.highWatermark()).isEqualTo(5);
  }

  @Test
  void clientThatDoesNotReportItsSoftwareIsNotPrompted() {
    cluster.software = ClientSoftware.UNKNOWN;
    cluster.unresponsiveSinceMs = OptionalLong.of(cluster.nowMs());

    assertThat(errorsOfFetch()).containsOnly(WireError.NONE.code());
  }

  @Test
  void brokerUnresponsiveForOverOneMinuteCausesNoRefreshPrompt() {
    cluster.unresponsiveSinceMs = OptionalLong.of(cluster.nowMs());
    cluster.loop.advance(60_001);

    assertThat(errorsOfFetch()).containsOnly(WireError.NONE.code());
  }
}
