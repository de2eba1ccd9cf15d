package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.txn.ProducerIds;
import io.dure.broker.txn.TxnShards;
import io.dure.broker.txn.WriteTxnMarkersMapper;
import io.dure.coordinator.ProducerRef;
import io.dure.memory.MemoryBudgets;
import io.dure.runtime.host.PeerComparedClock;
import io.dure.txn.NamedPartition;
import io.dure.txn.Transaction;
import io.dure.txn.TransactionState;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.txn.TxnSettings;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a transaction coordinator that reloads its log while markers are in flight. */
class TxnHostingTest {
  private static final String ID = "pay";
  private static final NamedPartition PART = new NamedPartition("t", 0);

  private final FakeCluster cluster = new FakeCluster();
  private final FakeLoop loop = cluster.loop;
  private final FakeOffsetsLog log = new FakeOffsetsLog(loop);
  private final PartitionId partition =
      new PartitionId(cluster.topic(InternalTopics.TRANSACTIONS, 1), 0);
  private final TxnShards transactions =
      new TxnShards(
          cluster,
          TxnSettings.DEFAULTS,
          new ProducerIds(cluster, loop),
          MemoryBudgets.ofHeap(1L << 30),
          clock());

  /** One callback per marker request sent. Running a callback completes its request. */
  private final List<Runnable> markers = new ArrayList<>();

  private long wallAheadMs;

  private Clock clock() {
    return new PeerComparedClock(
        new Clock() {
          @Override
          public long nowMs() {
            return loop.nowMs();
          }

          @Override
          public long wallMs() {
            return FakeCluster.WALL_MS + loop.nowMs() + wallAheadMs;
          }
        });
  }

  TxnHostingTest() {
    cluster.topic("t", 1);
    cluster.nodes.put(
        new NodeId(1), (request, done) -> markers.add(() -> completeMarkers(request, done)));
    transactions.opened(partition, 5, log);
    loop.turn();
  }

  private void completeMarkers(ByteBuffer request, Consumer<Optional<ByteBuffer>> done) {
    var body =
        (WriteTxnMarkersRequestData)
            ForwardedRequestCodec.decodeRequest(request.duplicate()).body();
    var topic = new WritableTxnMarkerTopicResult().setName(PART.topic());
    topic.partitions().add(new WritableTxnMarkerPartitionResult().setPartitionIndex(0));
    var result =
        new WritableTxnMarkerResult().setProducerId(body.markers().getFirst().producerId());
    result.topics().add(topic);
    var response = new WriteTxnMarkersResponseData();
    response.markers().add(result);
    done.accept(
        Optional.of(ForwardedRequestCodec.response(response, WriteTxnMarkersMapper.VERSION)));
    loop.turn();
  }

  private CoordinatorReply<TxnResponse> submit(TxnCommand command) {
    List<CoordinatorReply<TxnResponse>> replies = new ArrayList<>();
    transactions.submit(ID, command, loop, replies::add);
    loop.turn();
    return replies.getFirst();
  }

  private TxnResponse resultOf(TxnCommand command) {
    return ((CoordinatorReply.Answered<TxnResponse>) submit(command)).response();
  }

  private TransactionState state() {
    return ((TxnResponse.Described) resultOf(new TxnCommand.Describe(ID)))
        .transaction()
        .map(Transaction::state)
        .orElseThrow();
  }

  /**
   * Commits like a client before transaction version 2, which uses the same epoch for all its
   * transactions.
   */
  private void commitTransaction(ProducerRef producer) {
    resultOf(new TxnCommand.Add(ID, producer, Set.of(PART), (short) 0));
    resultOf(new TxnCommand.End(ID, producer, true, false, OptionalLong.empty()));
    assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);
  }

  private void advance(long ms) {
    for (long passed = 0; passed < ms; passed += 50) {
      loop.advance(50);
      transactions.tick(partition, loop.nowMs());
      loop.turn();
    }
  }

  private void forceReload() {
    log.rejecting = Optional.of(WireError.NOT_ENOUGH_REPLICAS);
    submit(new TxnCommand.Init("other", 60_000, Optional.empty(), OptionalLong.of(8), 0));
    log.rejecting = Optional.empty();
    advance(1_000);
  }

  private ProducerRef initProducer() {
    var init = new TxnCommand.Init(ID, 60_000, Optional.empty(), OptionalLong.of(7), 0);
    return ((TxnResponse.ProducerResult) resultOf(init)).producer();
  }

  @Test
  void replacedCoordinatorDoesNotFenceProducerWithNewerEpoch() {
    ProducerRef known = initProducer();
    var newer = new ProducerRef(known.id(), (short) (known.epoch() + 1));
    var add = new TxnCommand.Add(ID, newer, Set.of(PART), (short) 0);

    log.latestLeader = false;
    assertThat(submit(add))
        .isEqualTo(new CoordinatorReply.Unavailable<>(WireError.NOT_COORDINATOR));

    log.latestLeader = true;
    assertThat(((TxnResponse.Partitions) resultOf(add)).errors())
        .containsValue(WireError.PRODUCER_FENCED);
  }

  @Test
  void isolatedCoordinatorRedirectsAProducerThatWaitsForMarkers() {
    ProducerRef producer = initProducer();
    commitTransaction(producer);
    var add = new TxnCommand.Add(ID, producer, Set.of(PART), (short) 0);
    var end = new TxnCommand.End(ID, producer, true, false, OptionalLong.empty());
    var concurrent = new TxnResponse.Partitions(Map.of(PART, WireError.CONCURRENT_TRANSACTIONS));
    assertThat(awaitReply(add)).isEqualTo(new CoordinatorReply.Answered<>(concurrent));

    cluster.current = false;

    assertThat(List.of(awaitReply(add), awaitReply(end)))
        .containsOnly(new CoordinatorReply.Unavailable<>(WireError.NOT_COORDINATOR));
  }

  private CoordinatorReply<TxnResponse> awaitReply(TxnCommand command) {
    List<CoordinatorReply<TxnResponse>> replies = new ArrayList<>();
    transactions.submit(ID, command, loop, replies::add);
    advance(2_000);
    return replies.getFirst();
  }

  @Test
  void markersAreSentOnlyAfterOutcomeIsCommitted() {
    ProducerRef producer = initProducer();
    resultOf(new TxnCommand.Add(ID, producer, Set.of(PART), (short) 0));
    log.commitsImmediately = false;

    var end = new TxnCommand.End(ID, producer, true, false, OptionalLong.empty());
    transactions.submit(ID, end, loop, _ -> {});
    advance(200);
    assertThat(markers).as("the next coordinator may still abort").isEmpty();

    log.commit();
    loop.turn();
    assertThat(markers).hasSize(1);
  }

  @Test
  void markersOfPreviousTransactionDoNotCompleteNextTransaction() {
    ProducerRef producer = initProducer();
    commitTransaction(producer);
    forceReload();
    assertThat(markers).as("the markers are sent again after the reload").hasSize(2);
    markers.getLast().run();
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);

    commitTransaction(producer);
    markers.getFirst().run();
    assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);

    markers.getLast().run();
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @ParameterizedTest
  @ValueSource(ints = {-8, 8})
  void transactionTimeoutIgnoresWallClockJumps(int days) {
    ProducerRef producer = initProducer();
    resultOf(new TxnCommand.Add(ID, producer, Set.of(PART), (short) 2));
    advance(30_000);
    wallAheadMs = Duration.ofDays(days).toMillis();
    advance(39_900);
    assertThat(state()).isEqualTo(TransactionState.ONGOING);

    advance(200);
    assertThat(state()).isEqualTo(TransactionState.PREPARE_ABORT);
  }

  @Test
  void idleTransactionalIdSurvivesTemporaryClockSkew() {
    initProducer();
    wallAheadMs = Duration.ofDays(8).toMillis();
    advance(Duration.ofMinutes(59).toMillis());

    assertThat(state()).isEqualTo(TransactionState.EMPTY);
  }
}
