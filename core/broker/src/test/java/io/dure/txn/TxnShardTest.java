package io.dure.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.coordinator.Decision;
import io.dure.coordinator.ProducerRef;
import io.dure.memory.MemoryBudget;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the life cycle of a transactional ID from its first producer to its last, and that every
 * state survives a log replay.
 */
class TxnShardTest {
  private static final String ID = "tx";
  private static final NamedPartition A = new NamedPartition("a", 0);
  private static final NamedPartition B = new NamedPartition("b", 3);
  private static final UUID CUT = new UUID(0, 1);
  private static final long START_MS = 1_700_000_000_000L;

  private final List<TxnRecord> log = new ArrayList<>();
  private final Map<Long, TxnResponse> replies = new HashMap<>();
  private final List<MarkerRequest> markerRequests = new ArrayList<>();
  private TxnShard shard = new TxnShard(TxnSettings.DEFAULTS, MemoryBudget.unlimited());
  private long nowMs = 1_000;
  private long nextTicket;
  private long nextId = 500;

  // ---- the coordinator under test

  private Moment now() {
    return new Moment(nowMs, START_MS + nowMs);
  }

  private void applyDecision(Decision<TxnRecord, TxnResponse, MarkerRequest> decision) {
    log.addAll(decision.records());
    decision.replies().forEach(r -> replies.put(r.ticket(), r.response()));
    markerRequests.addAll(decision.effects());
  }

  private long submit(TxnCommand command) {
    long ticket = nextTicket++;
    applyDecision(shard.decide(ticket, command, now()));
    return ticket;
  }

  private Optional<TxnResponse> answer(long ticket) {
    return Optional.ofNullable(replies.get(ticket));
  }

  private TxnResponse execute(TxnCommand command) {
    return answer(submit(command)).orElseThrow();
  }

  private void advance(long ms) {
    for (long passed = 0; passed < ms; passed += 50) {
      nowMs += 50;
      applyDecision(shard.tick(now()));
    }
  }

  /** Replaces the shard with a new one that replays the log from its serialized records. */
  private void failOver() {
    shard = new TxnShard(TxnSettings.DEFAULTS, MemoryBudget.unlimited());
    for (TxnRecord each : log) {
      shard.apply(
          TxnRecordCodec.decode(TxnRecordCodec.key(each), TxnRecordCodec.value(each))
              .orElseThrow());
    }
    markerRequests.clear();
    applyDecision(shard.resume(now()));
  }

  private TxnResponse.ProducerResult producerResult(TxnResponse response) {
    return (TxnResponse.ProducerResult) response;
  }

  private TxnCommand.Init init(Optional<ProducerRef> expected) {
    return new TxnCommand.Init(ID, 60_000, expected, OptionalLong.of(nextId++), 0);
  }

  private ProducerRef begin() {
    return producerResult(execute(init(Optional.empty()))).producer();
  }

  private WireError add(ProducerRef producer, int clientVersion, NamedPartition... parts) {
    var response =
        (TxnResponse.Partitions)
            execute(new TxnCommand.Add(ID, producer, Set.of(parts), (short) clientVersion));
    return response.errors().values().iterator().next();
  }

  private TxnResponse.ProducerResult end(ProducerRef producer, boolean commit, boolean version2) {
    return producerResult(execute(endOf(producer, commit, version2)));
  }

  private TxnCommand.End endOf(ProducerRef producer, boolean commit, boolean version2) {
    return new TxnCommand.End(ID, producer, commit, version2, OptionalLong.of(nextId++));
  }

  private void markersWritten() {
    for (MarkerRequest request : List.copyOf(markerRequests)) {
      markerRequests.remove(request);
      submit(new TxnCommand.MarkersWritten(request.transactionalId(), request.producer()));
    }
  }

  private Transaction described() {
    return ((TxnResponse.Described) execute(new TxnCommand.Describe(ID)))
        .transaction()
        .orElseThrow();
  }

  private static ProducerRef after(ProducerRef producer, int epochs) {
    return new ProducerRef(producer.id(), (short) (producer.epoch() + epochs));
  }

  // ---- commit holds

  private boolean isIntact(TxnResponse response) {
    return ((TxnResponse.Held) response).isIntact();
  }

  private ProducerRef ongoing() {
    ProducerRef producer = begin();
    add(producer, 0, A, B);
    return producer;
  }

  @Test
  void holdDefersCommitUntilItsOwnRelease() {
    ProducerRef producer = ongoing();
    assertThat(isIntact(execute(new TxnCommand.Hold(CUT)))).isTrue();

    long commit = submit(endOf(producer, true, false));
    assertThat(isIntact(execute(new TxnCommand.Release(new UUID(0, 2))))).isFalse();
    advance(100);
    assertThat(answer(commit)).isEmpty();
    assertThat(markerRequests).isEmpty();

    assertThat(execute(new TxnCommand.Release(CUT))).isEqualTo(new TxnResponse.Held(true, 100));
    assertThat(producerResult(answer(commit).orElseThrow()).error()).isEqualTo(WireError.NONE);
    assertThat(markerRequests).hasSize(1);
    assertThat(isIntact(execute(new TxnCommand.Release(CUT)))).isFalse();
  }

  @Test
  void holdIsGrantedOnlyWhenEarlierCommitsHaveAllMarkers() {
    end(ongoing(), true, false);
    long hold = submit(new TxnCommand.Hold(CUT));
    assertThat(answer(hold)).isEmpty();

    markersWritten();

    assertThat(answer(hold).map(this::isIntact)).contains(true);
  }

  @Test
  void holdThatIsReleasedBeforeItsGrantIsDenied() {
    end(ongoing(), true, false);
    failOver();
    long hold = submit(new TxnCommand.Hold(CUT));

    assertThat(isIntact(execute(new TxnCommand.Release(CUT)))).isFalse();
    assertThat(answer(hold).map(this::isIntact)).contains(false);
  }

  @Test
  void expiredHoldLetsCommitsContinueAndIsNotIntact() {
    ProducerRef producer = ongoing();
    execute(new TxnCommand.Hold(CUT));
    long commit = submit(endOf(producer, true, false));

    advance(CommitHold.MAX_MS);

    assertThat(answer(commit)).isPresent();
    assertThat(isIntact(execute(new TxnCommand.Release(CUT)))).isFalse();
  }

  @Test
  void nextHoldEndsThePreviousAndWaitsForItsCommits() {
    ProducerRef producer = ongoing();
    execute(new TxnCommand.Hold(CUT));
    long commit = submit(endOf(producer, true, false));

    long next = submit(new TxnCommand.Hold(new UUID(0, 2)));

    assertThat(answer(commit)).isPresent();
    assertThat(answer(next)).isEmpty();
    assertThat(isIntact(execute(new TxnCommand.Release(CUT)))).isFalse();
  }

  @Test
  void holdDoesNotDelayAbortsAndIsLostWithItsCoordinator() {
    ProducerRef producer = ongoing();
    execute(new TxnCommand.Hold(CUT));

    assertThat(end(producer, false, false).error()).isEqualTo(WireError.NONE);
    failOver();

    assertThat(isIntact(execute(new TxnCommand.Release(CUT)))).isFalse();
  }

  @Test
  void deferredCommitOfAFencedProducerFails() {
    ProducerRef producer = ongoing();
    execute(new TxnCommand.Hold(CUT));
    long commit = submit(endOf(producer, true, false));
    submit(init(Optional.empty()));
    markersWritten();

    execute(new TxnCommand.Release(CUT));

    assertThat(producerResult(answer(commit).orElseThrow()).error())
        .isEqualTo(WireError.PRODUCER_FENCED);
  }

  // ---- producers and transactions

  @Test
  void initRequiresAvailableProducerId() {
    assertThat(execute(new TxnCommand.Init(ID, 60_000, Optional.empty(), OptionalLong.empty(), 0)))
        .isEqualTo(new TxnResponse.NeedsId());
    assertThat(begin()).isEqualTo(new ProducerRef(500, (short) 0));
    assertThat(begin()).isEqualTo(new ProducerRef(500, (short) 1));
  }

  private static TxnCommand.Init initAbove1000(
      Optional<ProducerRef> expected, OptionalLong freshId) {
    return new TxnCommand.Init(ID, 60_000, expected, freshId, 1_000);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void outdatedProducerIdIsReplacedAfterItsTransactionIsAborted(boolean version2) {
    ProducerRef old = begin();
    add(old, version2 ? 2 : 0, A);

    long first = submit(initAbove1000(Optional.empty(), OptionalLong.empty()));
    assertThat(answer(first)).isEmpty();
    assertThat(markerRequests.getFirst().producer().id()).isEqualTo(old.id());
    markersWritten();
    assertThat(answer(first)).contains(new TxnResponse.NeedsId());
    var fresh = new ProducerRef(1_000, (short) 0);
    assertThat(
            producerResult(execute(initAbove1000(Optional.empty(), OptionalLong.of(1_000))))
                .producer())
        .isEqualTo(fresh);
    failOver();

    assertThat(add(old, version2 ? 2 : 0, A)).isEqualTo(WireError.INVALID_PRODUCER_ID_MAPPING);
    assertThat(end(old, true, version2).error()).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(producerResult(execute(init(Optional.of(old)))).error())
        .isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(
            producerResult(execute(initAbove1000(Optional.empty(), OptionalLong.empty())))
                .producer())
        .isEqualTo(after(fresh, 1));
  }

  @Test
  void runningProducerKeepsOutdatedIdSoThatItsRetrySucceeds() {
    ProducerRef old = begin();
    TxnCommand.Init bump = initAbove1000(Optional.of(old), OptionalLong.of(1_000));

    assertThat(producerResult(execute(bump)).producer()).isEqualTo(after(old, 1));
    assertThat(producerResult(execute(bump)).producer()).isEqualTo(after(old, 1));
  }

  @ParameterizedTest
  @CsvSource({"0", "-1", "900001"})
  void invalidTransactionTimeoutIsRejected(int timeoutMs) {
    assertThat(execute(new TxnCommand.Init(ID, timeoutMs, Optional.empty(), OptionalLong.of(1), 0)))
        .isEqualTo(
            new TxnResponse.ProducerResult(
                WireError.INVALID_TRANSACTION_TIMEOUT, ProducerRef.NONE));
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void transactionCompletesAfterAllMarkersAreWritten(boolean commit, boolean version2) {
    ProducerRef producer = begin();
    assertThat(add(producer, version2 ? 2 : 0, A)).isEqualTo(WireError.NONE);
    assertThat(add(producer, version2 ? 2 : 0, B)).isEqualTo(WireError.NONE);

    assertThat(end(producer, commit, version2).error()).isEqualTo(WireError.NONE);
    assertThat(markerRequests).hasSize(1);
    MarkerRequest request = markerRequests.getFirst();
    assertThat(request.partitions()).containsExactly(A, B);
    assertThat(request.commit()).isEqualTo(commit);
    assertThat(request.producer()).isEqualTo(after(producer, version2 ? 1 : 0));
    assertThat(described().state().isEnding()).isTrue();
    markersWritten();

    assertThat(described().state())
        .isEqualTo(commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT);
    assertThat(described().partitions()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void transactionSurvivesFailoverInEveryState(boolean commit, boolean version2) {
    ProducerRef producer = begin();
    failOver();
    add(producer, version2 ? 2 : 0, A, B);
    failOver();
    assertThat(markerRequests).isEmpty();
    ProducerRef next = end(producer, commit, version2).producer();
    List<MarkerRequest> requested = List.copyOf(markerRequests);
    failOver();

    assertThat(markerRequests).isEqualTo(requested);
    markersWritten();
    failOver();
    assertThat(markerRequests).isEmpty();
    assertThat(described().producer()).isEqualTo(next);
    assertThat(add(next, version2 ? 2 : 0, A)).isEqualTo(WireError.NONE);
  }

  @Test
  void retriedEndTxnV2ReturnsSameResultAfterFailover() {
    ProducerRef producer = begin();
    add(producer, 2, A);
    TxnResponse.ProducerResult first = end(producer, true, true);
    failOver();
    long repeated = submit(endOf(producer, true, true));
    assertThat(answer(repeated)).isEmpty();
    markersWritten();

    assertThat(answer(repeated)).contains(first);
    assertThat(end(producer, true, true)).isEqualTo(first);
    assertThat(end(producer, false, true).error()).isEqualTo(WireError.INVALID_TXN_STATE);
  }

  @Test
  void endTxnV2AbortsInAnyStateButCommitsOnlyOngoing() {
    ProducerRef producer = begin();
    assertThat(end(producer, true, true).error()).isEqualTo(WireError.INVALID_TXN_STATE);
    ProducerRef second = end(producer, false, true).producer();
    assertThat(second).isEqualTo(after(producer, 1));
    assertThat(described().state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    assertThat(end(second, true, true).error()).isEqualTo(WireError.INVALID_TXN_STATE);
    assertThat(end(second, false, true).producer()).isEqualTo(after(second, 1));
  }

  @Test
  void abortOfNextTransactionWaitsForPendingMarkers() {
    ProducerRef producer = begin();
    add(producer, 2, A);
    ProducerRef second = end(producer, true, true).producer();
    long aborting = submit(endOf(second, false, true));
    long committing = submit(endOf(second, true, true));
    assertThat(answer(aborting)).isEmpty();
    markersWritten();

    assertThat(answer(aborting))
        .contains(new TxnResponse.ProducerResult(WireError.NONE, after(second, 1)));
    assertThat(producerResult(answer(committing).orElseThrow()).error())
        .isEqualTo(WireError.INVALID_TXN_STATE);
  }

  @Test
  void endTxnV1RequiresOngoingTransactionAndIsIdempotent() {
    ProducerRef producer = begin();
    assertThat(end(producer, true, false).error()).isEqualTo(WireError.INVALID_TXN_STATE);
    add(producer, 0, A);
    end(producer, true, false);
    assertThat(end(producer, false, false).error()).isEqualTo(WireError.INVALID_TXN_STATE);
    markersWritten();
    assertThat(end(producer, true, false).error()).isEqualTo(WireError.NONE);
    assertThat(end(producer, false, false).error()).isEqualTo(WireError.INVALID_TXN_STATE);
  }

  @Test
  void wrongProducerIdOrEpochIsRejected() {
    ProducerRef producer = begin();
    var unknownProducer = new ProducerRef(9, producer.epoch());
    assertThat(add(unknownProducer, 2, A)).isEqualTo(WireError.INVALID_PRODUCER_ID_MAPPING);
    assertThat(add(after(producer, 1), 2, A)).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(end(unknownProducer, true, true).error()).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(end(unknownProducer, true, false).error()).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(end(unknownProducer, false, true).error())
        .isEqualTo(WireError.INVALID_PRODUCER_ID_MAPPING);
    assertThat(end(after(producer, 1), true, false).error()).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(end(after(producer, 1), true, true).error()).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(
            producerResult(
                    execute(
                        new TxnCommand.End("unknown", producer, true, true, OptionalLong.empty())))
                .error())
        .isEqualTo(WireError.PRODUCER_FENCED);
  }

  @Test
  void initAbortsOngoingTransactionAndWaitsForMarkers() {
    ProducerRef zombie = begin();
    add(zombie, 2, A);
    long next = submit(init(Optional.empty()));
    assertThat(answer(next)).isEmpty();
    assertThat(markerRequests.getFirst().commit()).isFalse();
    assertThat(end(zombie, true, true).error()).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(add(zombie, 2, B)).isEqualTo(WireError.PRODUCER_FENCED);
    markersWritten();

    ProducerRef successor = producerResult(answer(next).orElseThrow()).producer();
    assertThat(successor).isEqualTo(after(zombie, 3));
    assertThat(end(zombie, false, true).error()).isEqualTo(WireError.PRODUCER_FENCED);
  }

  @Test
  void markerWaitTimeoutReturnsConcurrentTransactions() {
    ProducerRef producer = begin();
    add(producer, 0, A);
    end(producer, true, false);
    long adding = submit(new TxnCommand.Add(ID, producer, Set.of(B), (short) 0));
    assertThat(answer(adding)).isEmpty();
    advance(TxnSettings.DEFAULTS.maxWaitMs());

    assertThat(answer(adding))
        .contains(TxnResponse.Partitions.all(Set.of(B), WireError.CONCURRENT_TRANSACTIONS));
    markersWritten();
    assertThat(add(producer, 0, B)).isEqualTo(WireError.NONE);
  }

  @Test
  void addPartitionsV2WaitsForPendingMarkers() {
    ProducerRef producer = begin();
    add(producer, 2, A);
    ProducerRef next = end(producer, true, true).producer();

    long adding = submit(new TxnCommand.Add(ID, next, Set.of(B), (short) 2));
    assertThat(answer(adding)).isEmpty();
    markersWritten();

    assertThat(answer(adding)).contains(TxnResponse.Partitions.all(Set.of(B), WireError.NONE));
  }

  @Test
  void timedOutTransactionIsAbortedAfterFailover() {
    ProducerRef producer = begin();
    add(producer, 2, A);
    advance(68_000);
    failOver();
    advance(1_000);
    assertThat(described().state()).isEqualTo(TransactionState.ONGOING);
    advance(1_100);

    assertThat(described().state()).isEqualTo(TransactionState.PREPARE_ABORT);
    assertThat(markerRequests.getFirst().producer().epoch()).isGreaterThan(producer.epoch());
    markersWritten();
    assertThat(end(producer, true, true).error()).isEqualTo(TxnResponse.TIMED_OUT);
    assertThat(begin()).isEqualTo(after(producer, 2));
    assertThat(end(producer, true, true).error()).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(add(producer, 2, A)).isEqualTo(WireError.PRODUCER_FENCED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void producerCanAbortAndContinueAfterTransactionTimeout(boolean beforeTheMarkers) {
    ProducerRef producer = begin();
    add(producer, 2, A);
    advance(70_100);
    if (!beforeTheMarkers) {
      markersWritten();
    }
    assertThat(end(producer, true, true).error()).isEqualTo(TxnResponse.TIMED_OUT);
    assertThat(add(producer, 2, B)).isEqualTo(TxnResponse.TIMED_OUT);
    assertThat(add(producer, 0, B)).isEqualTo(WireError.PRODUCER_FENCED);
    long aborting = submit(endOf(producer, false, true));
    long initializing = submit(init(Optional.of(producer)));
    markersWritten();

    TxnResponse.ProducerResult next =
        new TxnResponse.ProducerResult(WireError.NONE, after(producer, 1));
    assertThat(answer(aborting)).contains(next);
    assertThat(answer(initializing)).contains(next);
    assertThat(add(next.producer(), 2, A)).isEqualTo(WireError.NONE);
  }

  @Test
  void transactionTimeoutInLastEpochFencesProducer() {
    ProducerRef producer = begin();
    while (producer.epoch() < Short.MAX_VALUE - 1) {
      producer = end(producer, false, true).producer();
    }
    add(producer, 2, A);
    advance(70_100);
    markersWritten();

    assertThat(end(producer, false, true).error()).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(producerResult(execute(init(Optional.of(producer)))).error())
        .isEqualTo(WireError.PRODUCER_FENCED);
  }

  @Test
  void epochBumpCanBeRetriedAfterFailover() {
    ProducerRef producer = begin();
    ProducerRef higher = producerResult(execute(init(Optional.of(producer)))).producer();
    failOver();

    assertThat(higher).isEqualTo(after(producer, 1));
    assertThat(producerResult(execute(init(Optional.of(producer)))).producer()).isEqualTo(higher);
    begin();
    assertThat(producerResult(execute(init(Optional.of(producer)))).error())
        .isEqualTo(WireError.PRODUCER_FENCED);
  }

  @Test
  void epochBumpAbortsOngoingTransaction() {
    ProducerRef producer = begin();
    add(producer, 2, A);
    long again = submit(init(Optional.of(producer)));
    assertThat(markerRequests.getFirst().commit()).isFalse();
    markersWritten();

    assertThat(producerResult(answer(again).orElseThrow()).producer())
        .isEqualTo(after(producer, 1));
  }

  @Test
  void initWithStaleEpochDoesNotAbortOngoingTransaction() {
    ProducerRef zombie = begin();
    ProducerRef next = begin();
    add(next, 2, A);

    assertThat(producerResult(execute(init(Optional.of(zombie)))).error())
        .isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(described().state()).isEqualTo(TransactionState.ONGOING);
  }

  @Test
  void epochExhaustionAssignsNewProducerId() {
    ProducerRef producer = begin();
    while (producer.epoch() < Short.MAX_VALUE - 1) {
      producer = end(producer, false, true).producer();
    }
    add(producer, 2, A);
    assertThat(execute(new TxnCommand.End(ID, producer, true, true, OptionalLong.empty())))
        .isEqualTo(new TxnResponse.NeedsId());
    ProducerRef next = end(producer, true, true).producer();
    assertThat(next.id()).isNotEqualTo(producer.id());
    assertThat(next.epoch()).isZero();
    assertThat(markerRequests.getFirst().producer()).isEqualTo(after(producer, 1));
    assertThat(answer(submit(new TxnCommand.Add(ID, next, Set.of(A), (short) 2)))).isEmpty();
    failOver();
    markersWritten();

    assertThat(described().producer()).isEqualTo(next);
    assertThat(end(producer, true, true).producer()).isEqualTo(next);
    assertThat(add(next, 2, A)).isEqualTo(WireError.NONE);
    assertThat(end(producer, true, true).error()).isEqualTo(WireError.PRODUCER_FENCED);
  }

  @Test
  void producerInLastEpochCanBeFenced() {
    ProducerRef producer = begin();
    while (producer.epoch() < Short.MAX_VALUE - 1) {
      producer = end(producer, false, true).producer();
    }
    add(producer, 2, A);
    long next = submit(init(Optional.empty()));
    assertThat(markerRequests.getFirst().producer().epoch()).isEqualTo(Short.MAX_VALUE);
    markersWritten();

    ProducerRef successor = producerResult(answer(next).orElseThrow()).producer();
    assertThat(successor.id()).isNotEqualTo(producer.id());
    assertThat(successor.epoch()).isZero();
  }

  @Test
  void staleMarkersWrittenEventIsIgnored() {
    ProducerRef producer = begin();
    add(producer, 2, A);
    ProducerRef next = end(producer, true, true).producer();
    markersWritten();
    add(next, 2, A);
    end(next, true, true);
    submit(new TxnCommand.MarkersWritten(ID, next));

    assertThat(described().state()).isEqualTo(TransactionState.PREPARE_COMMIT);
  }

  @Test
  void verifyDoesNotAddPartitions() {
    ProducerRef producer = begin();
    add(producer, 0, A);
    var response =
        (TxnResponse.Partitions) execute(new TxnCommand.Verify(ID, producer, Set.of(A, B)));

    assertThat(response.errors())
        .containsEntry(A, WireError.NONE)
        .containsEntry(B, WireError.TRANSACTION_ABORTABLE);
    assertThat(described().partitions()).containsExactly(A);
  }

  @Test
  void exceedingPartitionLimitReturnsTransactionAbortable() {
    ProducerRef producer = begin();
    Set<NamedPartition> many = new HashSet<>();
    for (int i = 0; i <= TxnSettings.DEFAULTS.maxPartitions(); i++) {
      many.add(new NamedPartition("many", i));
    }
    var response =
        (TxnResponse.Partitions) execute(new TxnCommand.Add(ID, producer, many, (short) 2));

    assertThat(response.errors().values()).containsOnly(WireError.TRANSACTION_ABORTABLE);
    assertThat(described().state()).isEqualTo(TransactionState.EMPTY);
  }

  @Test
  void unusedTransactionalIdExpires() {
    begin();
    nowMs += TxnSettings.DEFAULTS.expirationMs();
    failOver();
    nowMs += TxnSettings.DEFAULTS.expiryCheckMs();
    applyDecision(shard.tick(now()));

    assertThat(log.getLast()).isEqualTo(new TxnRecord.Forgotten(ID));
    failOver();
    assertThat(((TxnResponse.Described) execute(new TxnCommand.Describe(ID))).transaction())
        .isEmpty();
  }
}
