package io.dure.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.memory.MemoryBudget;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that a shard evicts abandoned IDs and then rejects growth, while the other transactional
 * IDs keep working.
 */
class TxnMemoryTest {
  private static final int LIMIT = 50_000;
  private static final Moment NOW = new Moment(1_000, 1_700_000_000_000L);

  private final List<TxnRecord> log = new ArrayList<>();
  private MemoryBudget memory = new MemoryBudget(LIMIT);
  private TxnShard shard = new TxnShard(TxnSettings.DEFAULTS, memory);

  private Moment now = NOW;

  private TxnResponse execute(TxnCommand command) {
    var decision = shard.decide(1, command, now);
    log.addAll(decision.records());
    return decision.replies().getFirst().response();
  }

  private TxnResponse.ProducerResult init(String id) {
    return (TxnResponse.ProducerResult)
        execute(new TxnCommand.Init(id, 60_000, Optional.empty(), OptionalLong.of(log.size()), 0));
  }

  private WireError add(String id, int partitions) {
    Set<NamedPartition> all =
        IntStream.range(0, partitions)
            .mapToObj(i -> new NamedPartition("t", i))
            .collect(Collectors.toSet());
    var response = execute(new TxnCommand.Add(id, init(id).producer(), all, (short) 0));
    return ((TxnResponse.Partitions) response).errors().values().iterator().next();
  }

  private void fill() {
    for (int i = 0; i < 1_000; i++) {
      init("id" + i);
      init("id" + i);
    }
  }

  /** Commits one transaction with a new producer, and returns the request for the commit. */
  private TxnCommand transact(String id) {
    TxnResponse.ProducerResult given = init(id);
    assertThat(given.error()).isEqualTo(WireError.NONE);
    execute(
        new TxnCommand.Add(id, given.producer(), Set.of(new NamedPartition("t", 0)), (short) 2));
    var commit = new TxnCommand.End(id, given.producer(), true, true, OptionalLong.empty());
    var next = (TxnResponse.ProducerResult) execute(commit);
    log.addAll(shard.decide(1, new TxnCommand.MarkersWritten(id, next.producer()), now).records());
    return commit;
  }

  private WireError errorOf(TxnCommand commit) {
    return ((TxnResponse.ProducerResult) execute(commit)).error();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void endlessNewIdsSpareQuietApplicationsOpenTransactionsAndLatestCommits(boolean limitsCount) {
    if (limitsCount) {
      shard =
          new TxnShard(new TxnSettings(60_000, 0, 1, 1, 100, 200, 100), MemoryBudget.unlimited());
    }
    TxnCommand quiet = transact("quiet");
    add("running-0-0", 1);
    List<TxnCommand> stopped =
        IntStream.range(0, 1_000).mapToObj(i -> transact("stopped-0-" + i)).toList();

    List<TxnCommand> running =
        IntStream.range(1, 3_000).mapToObj(i -> transact("running-0-" + i)).toList();

    assertThat(List.of(quiet, stopped.getLast(), running.getLast()))
        .map(this::errorOf)
        .containsOnly(WireError.NONE);
    assertThat(errorOf(running.getFirst())).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(log).doesNotContain(new TxnRecord.Forgotten("running-0-0"));
  }

  @Test
  void repeatedCommitIsFencedAfterEvictionAndAfterTheIdIsUsedAgain() {
    TxnCommand savepoint = transact("job-0-0");
    IntStream.range(1, 1_000).forEach(i -> transact("job-0-" + i));
    assertThat(log).contains(new TxnRecord.Forgotten("job-0-0"));

    assertThat(errorOf(savepoint)).isEqualTo(WireError.PRODUCER_FENCED);
    transact("job-0-0");
    assertThat(errorOf(savepoint)).isEqualTo(WireError.PRODUCER_FENCED);
  }

  @Test
  void timedOutTransactionOutlivesAbandonedIdsOfItsApplication() {
    var producer = init("job-0-0").producer();
    execute(new TxnCommand.Add("job-0-0", producer, Set.of(new NamedPartition("t", 0)), (short) 2));
    now = new Moment(NOW.nowMs() + 100_000, NOW.wallMs() + 100_000);
    var aborted = shard.tick(now).effects().getFirst().producer();
    shard.decide(1, new TxnCommand.MarkersWritten("job-0-0", aborted), now);
    now = new Moment(now.nowMs(), now.wallMs() + TxnAdmission.REUSED_IDLE_MS);

    IntStream.range(1, 1_000).forEach(i -> transact("job-0-" + i));

    assertThat(errorOf(new TxnCommand.End("job-0-0", producer, true, true, OptionalLong.empty())))
        .isEqualTo(TxnResponse.TIMED_OUT);
  }

  @Test
  void idsWithoutCommonPrefixSpareReusedIdsAndThoseOfAnotherLength() {
    TxnCommand usedOnce = transact("bookkeeping");
    transact("quiet");
    TxnCommand quiet = transact("quiet");
    now = new Moment(NOW.nowMs(), NOW.wallMs() + TxnAdmission.REUSED_IDLE_MS);

    IntStream.range(0, 2_000).forEach(i -> transact("x" + i + "x"));

    assertThat(errorOf(quiet)).isEqualTo(WireError.NONE);
    assertThat(errorOf(usedOnce)).isEqualTo(WireError.NONE);
  }

  @Test
  void reusedIdsAreEvictedOnlyWhenIdle() {
    fill();
    assertThat(memory.evictions()).isZero();

    now = new Moment(NOW.nowMs() + 1_000, NOW.wallMs() + TxnAdmission.REUSED_IDLE_MS);

    assertThat(init("id1000").error()).isEqualTo(WireError.NONE);
  }

  @Test
  void openTransactionsOfOneApplicationLeaveRoomForAnother() {
    IntStream.range(0, 1_000).forEach(i -> add("id" + i, 1));

    assertThat(init("id1000").error()).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(errorOf(transact("another"))).isEqualTo(WireError.NONE);
  }

  @Test
  void severalLeaksOfReusedIdsLeaveRoomForAnotherApplication() {
    for (String leak : List.of("worker-", "api-", "batch-")) {
      IntStream.range(0, 2_000).forEach(i -> init(leak + i / 2));
      assertThat(init(leak + 5_000).error()).isEqualTo(WireError.POLICY_VIOLATION);
    }

    assertThat(errorOf(transact("another"))).isEqualTo(WireError.NONE);
  }

  @Test
  void transactionsOfExistingIdsLeaveRoomForAnotherApplication() {
    fill();

    assertThat(IntStream.range(0, 100).mapToObj(i -> add("id" + i, 1)))
        .contains(WireError.NONE, WireError.POLICY_VIOLATION);

    assertThat(errorOf(transact("another"))).isEqualTo(WireError.NONE);
  }

  @Test
  void abandonedIdsMakeRoomForALargeTransaction() {
    IntStream.range(0, 1_000).forEach(i -> transact("id" + i));

    assertThat(add("large", 500)).isEqualTo(WireError.NONE);
  }

  @Test
  void newIdsAreRejectedAndExistingOnesContinue() {
    fill();

    assertThat(init("id1000").error()).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(add("id0", 1_000)).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(add("id1", 20)).isEqualTo(WireError.NONE);
    assertThat(memory.usedBytes()).isBetween(LIMIT * 3L / 4, (long) LIMIT);
  }

  @Test
  void replayBeyondTheLimitLoadsEverythingAndTransactionsContinue() {
    fill();
    long used = memory.usedBytes();

    memory = new MemoryBudget(LIMIT / 4);
    shard = new TxnShard(TxnSettings.DEFAULTS, memory);
    log.forEach(shard::apply);
    shard.resume(NOW);

    assertThat(memory.usedBytes()).isEqualTo(used);
    assertThat(add("id1", 5)).isEqualTo(WireError.NONE);
  }

  @Test
  void expiredIdsReleaseTheirMemory() {
    shard.resume(NOW);
    fill();
    long laterMs = TxnSettings.DEFAULTS.expirationMs();

    shard.tick(new Moment(NOW.nowMs() + laterMs, NOW.wallMs() + laterMs));

    assertThat(memory.usedBytes()).isZero();
  }
}
