package io.dure.mirror.core;

import static io.dure.mirror.core.Batches.data;
import static io.dure.mirror.core.Batches.emptiedMarker;
import static io.dure.mirror.core.Batches.join;
import static io.dure.mirror.core.Batches.marker;
import static io.dure.mirror.core.Batches.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.EmptyBatch;
import io.dure.metadata.MirroredPartition;
import io.dure.model.CopySeal;
import io.dure.model.CopySeal.OpenTransaction;
import io.dure.model.CopyStop;
import io.dure.model.CopyStop.Cause;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionCopyTest {
  private static final long RETENTION_MS = 1_000;
  private static final PartitionCopy.Compaction COMPACTED =
      new PartitionCopy.Compaction(true, RETENTION_MS, 100);

  private final PartitionCopy copy = new PartitionCopy();
  private final List<String> log = new ArrayList<>();
  private long wallMs = 10_000;
  private boolean commits = true;

  /** Executes steps until the core is idle or waits. */
  private void run(Supplier<CopyStep> steps) {
    while (true) {
      switch (steps.get()) {
        case CopyStep.Idle _, CopyStep.AwaitCommit _ -> {
          return;
        }
        case CopyStep.Save(MirroredPartition state) -> copy.onState(state);
        case CopyStep.Trim(long start) -> copy.onTrimmed(start);
        case CopyStep.Append append -> {
          assertThat(append.start()).isLessThanOrEqualTo(append.end());
          log.addAll(Batches.describe(append.batches()));
          if (commits) {
            copy.onCommitted(append.end());
          }
        }
      }
    }
  }

  private void fetch(long logStart, long highWatermark, ByteBuffer... batches) {
    if (copy.fetchOffset().isEmpty()) {
      copy.beginAt(logStart);
    }
    copy.onFetched(new Fetched(join(batches), logStart, highWatermark, wallMs, wallMs));
    run(() -> copy.next(COMPACTED));
  }

  private void assertStopped(Cause cause, long offset) {
    run(() -> copy.next(COMPACTED));
    CopyStop stop = copy.state().stop().orElseThrow();
    assertThat(stop.cause()).isEqualTo(cause);
    assertThat(stop.offset()).isEqualTo(offset);
  }

  @Test
  void emptyCopyAtAGapStoresNoCheckpoints() {
    fetch(0, 4);
    wallMs += RETENTION_MS;
    fetch(0, 4);
    assertThat(copy.state().version()).isEqualTo(1);
  }

  @Test
  void contiguousBatchesAreAppendedUnchangedWithoutTheCutOne() {
    ByteBuffer whole = join(data(0, 4, "a=1", "b=1"), data(2, 4, "a=2"));
    copy.beginAt(0);
    copy.onFetched(new Fetched(join(whole, data(3, 4, "c=1").limit(30)), 0, 4, wallMs, wallMs));
    CopyStep step = copy.next(COMPACTED);
    while (step instanceof CopyStep.Save(MirroredPartition state)) {
      copy.onState(state);
      step = copy.next(COMPACTED);
    }

    assertThat(step).isEqualTo(new CopyStep.Append(whole, 3, 0));
    assertThat(copy.next(COMPACTED)).isEqualTo(new CopyStep.Idle());
    assertThat(copy.fetchOffset()).contains(3L);
    assertThat(copy.lastFetchedEpoch()).isEqualTo(4);
  }

  @Test
  void gapsAreFilledAndEmptiedMarkersAreKept() {
    fetch(0, 36, data(2, 0, "a=1"), emptiedMarker(8, 0, 1), data(35, 0, "b=1"));

    assertThat(log)
        .containsExactly(
            "0..1 gap", "2..2 data", "3..7 gap", "8..8 emptied", "9..34 gap", "35..35 data");
  }

  @Test
  void startInsideABatchHidesItsFirstRecords() {
    fetch(13, 15, data(10, 0, "a=1", "b=1", "c=1", "d=1", "e=1"));

    assertThat(log).containsExactly("0..9 gap", "10..14 data");
    assertThat(copy.start()).isEqualTo(13);
  }

  @Test
  void emptySourceWithLargeOffsetsIsReachedOneSegmentAtATime() {
    long start = 5_000_000_000L;
    commits = false;
    fetch(start, start);
    assertThat(copy.end()).isEqualTo(Integer.MAX_VALUE);

    commits = true;
    copy.onCommitted(copy.end());
    run(() -> copy.next(COMPACTED));
    assertThat(copy.end()).isEqualTo(start);
    assertThat(copy.start()).isEqualTo(start);
  }

  @Test
  void emptyBatchThatBeginsBeforeTheEndIsShortened() {
    fetch(0, 10, data(0, 0, "a=1", "b=1"));
    fetch(0, 10, EmptyBatch.of(0, 10, 0));

    assertThat(log).containsExactly("0..1 data", "2..9 gap");
  }

  @Test
  void newSourceEpochIsSavedOnlyWhenTheLogIsCommitted() {
    commits = false;
    fetch(0, 2, data(0, 1, "a=1"), data(1, 2, "a=2"));
    assertThat(log).containsExactly("0..0 data");
    assertThat(copy.state().epochs().after()).isEqualTo(1);

    copy.onCommitted(1);
    run(() -> copy.next(COMPACTED));
    assertThat(copy.lastFetchedEpoch()).isEqualTo(2);

    // The next leader lacks the uncommitted batch.
    var next = new PartitionCopy();
    next.onState(copy.state());
    next.onLog(0, 1, 1, List.of(), Optional.empty());
    assertThat(next.lastFetchedEpoch()).isEqualTo(1);
  }

  @Test
  void batchAcrossTheEndStopsThePartition() {
    fetch(0, 2, data(0, 0, "a=1", "b=1"));
    fetch(0, 4, data(1, 0, "x=1", "y=1", "z=1"));

    assertStopped(Cause.SOURCE_TRUNCATED, 1);
    assertThat(log).containsExactly("0..1 data");
  }

  @Test
  void lastBatchIsComparedAfterAnInterruptionAndNotCopiedAgain() {
    fetch(0, 2, data(0, 0, "a=1", "b=1"));
    copy.onInterrupted();
    assertThat(copy.fetchOffset()).contains(1L);
    fetch(0, 3, data(0, 0, "a=1", "b=1"), data(2, 0, "c=1"));

    assertThat(log).containsExactly("0..1 data", "2..2 data");
    assertThat(copy.fetchOffset()).contains(3L);
  }

  @Test
  void responseThatContradictsTheLastBatchStillShowsTheEndOfTheSource() {
    fetch(0, 1, data(0, 0, "a=1"));
    copy.onInterrupted();
    fetch(0, 2, data(0, 0, "b=1"), data(1, 0, "c=1"));

    assertThat(copy.isStopped()).isTrue();
    assertThat(copy.sourceEnd()).contains(2L);
  }

  @Test
  void lastBatchThatCompactionHasRewrittenIsNoDifference() {
    fetch(0, 1, marker(0, 0, 5, true));
    copy.onInterrupted();
    fetch(0, 1, emptiedMarker(0, 0, 5));

    assertThat(copy.isStopped()).isFalse();
    assertThat(copy.isComparing()).isFalse();
  }

  @Test
  void batchesAfterARemovedLastBatchAreFetchedAgainWithTheEpochCheck() {
    fetch(0, 1, data(0, 0, "a=1"));
    copy.onInterrupted();
    fetch(0, 2, data(1, 1, "a=2"));

    assertThat(log).containsExactly("0..0 data");
    assertThat(copy.fetchOffset()).contains(1L);
  }

  @Test
  void corruptBatchStopsThePartitionAfterTheValidOnes() {
    ByteBuffer corrupt = data(1, 0, "b=1");
    corrupt.put(corrupt.limit() - 2, (byte) 'x');
    fetch(0, 2, data(0, 0, "a=1"), corrupt);

    assertStopped(Cause.INVALID_BATCH, 1);
    assertThat(log).containsExactly("0..0 data");
  }

  @ParameterizedTest
  @ValueSource(longs = {1000, -5, 0})
  void implausibleOffsetStopsThePartition(long base) {
    fetch(0, 2, data(0, 0, "a=1"), data(base, 0, "b=1"));

    assertStopped(Cause.INVALID_BATCH, 1);
  }

  @Test
  void oldMessageFormatStopsThePartition() {
    fetch(0, 1, data(0, 0, "a=1").put(16, (byte) 1));

    assertStopped(Cause.OLD_FORMAT, 0);
  }

  @Test
  void offsetBeyondTheSourceMeansTruncation() {
    fetch(0, 2, data(0, 0, "a=1"), data(1, 0, "a=2"));
    copy.onOutOfRange(0, 1);

    assertStopped(Cause.SOURCE_TRUNCATED, 1);
  }

  @Test
  void deletedLastBatchIsNotRequestedAgainAfterASlowLookup() {
    fetch(0, 2, data(0, 0, "a=1"), data(1, 0, "a=2"));
    copy.onInterrupted();
    copy.onOutOfRange(2, 3);

    copy.onInterrupted();
    assertThat(copy.fetchOffset()).contains(2L);

    fetch(2, 3, data(2, 0, "a=3"));
    copy.onInterrupted();
    assertThat(copy.isComparing()).isTrue();
  }

  @Test
  void deletedRecordsStopThePartitionEvenIfNothingWasCopied() {
    fetch(0, 0);
    copy.onOutOfRange(7, 9);

    assertStopped(Cause.RECORDS_DELETED, 0);
  }

  @Test
  void logWithoutItsStateDoesNotSkipDeletedRecords() {
    copy.onLog(0, 3, 3, List.of(), Optional.empty());
    copy.beginAt(7);

    assertStopped(Cause.RECORDS_DELETED, 3);
  }

  @Test
  void skippingDeletedRecordsEndsTheTransactionsAmongThem() {
    fetch(0, 1, transactional(0, 0, 5, "a=1"));
    copy.onOutOfRange(7, 8);
    assertStopped(Cause.RECORDS_DELETED, 1);

    copy.onState(copy.state().resumed(true));
    fetch(7, 8, data(7, 1, "b=1"));
    assertThat(log).containsExactly("0..0 data", "1..1 abort", "2..6 gap", "7..7 data");
    assertThat(copy.start()).isEqualTo(7);
  }

  @Test
  void automaticSkipIsSavedOnlyAfterAFetchAndEndsOpenTransactions() {
    fetch(0, 1, transactional(0, 0, 5, "a=1"));
    wallMs += 2 * RETENTION_MS;
    copy.beginAt(7);
    run(() -> copy.next(COMPACTED));
    assertThat(copy.state().origin()).contains(0L);
    assertThat(copy.start()).isZero();

    fetch(7, 9, data(8, 1, "b=1"));
    assertThat(log).containsExactly("0..0 data", "1..1 abort", "2..7 gap", "8..8 data");
    assertThat(copy.state().skipped()).contains(new MirroredPartition.Skipped(6, 1, 7));
  }

  @Test
  void skippingStopsIfTheMarkersWouldTakeOffsetsOfRecords() {
    fetch(0, 2, transactional(0, 0, 5, "a=1"), transactional(1, 0, 6, "a=1"));
    copy.onState(copy.state().resumed(true));
    fetch(3, 4, data(3, 0, "b=1"));

    assertStopped(Cause.RECORDS_DELETED, 2);
    assertThat(copy.end()).isEqualTo(2);
  }

  @Test
  void startFollowsTheSourceWithoutNewRecords() {
    fetch(0, 2, data(0, 0, "a=1", "b=1"));
    fetch(1, 2);

    assertThat(copy.start()).isEqualTo(1);
  }

  @Test
  void compactionAfterALongLagStopsThePartition() {
    fetch(0, 1, data(0, 0, "a=1"));
    wallMs += RETENTION_MS + 1;
    fetch(0, 4, data(1, 0, "b=1"), data(3, 0, "c=1"));

    assertStopped(Cause.COMPACTION_MISSED, 2);
  }

  @Test
  void compactionIsHarmlessWhileTheCopyWasRecentlyComplete() {
    fetch(0, 1, data(0, 0, "a=1"));
    wallMs += 5 * RETENTION_MS;
    copy.onUnchanged(wallMs);
    wallMs += RETENTION_MS;
    fetch(0, 4, data(3, 0, "c=1"));

    assertThat(copy.isStopped()).isFalse();
    assertThat(copy.state().completeAtMs()).isEqualTo(wallMs);
  }

  @Test
  void emptiedMarkerOfACopiedTransactionStopsThePartition() {
    fetch(0, 1, transactional(0, 0, 5, "a=1"));
    fetch(0, 2, emptiedMarker(1, 0, 5));

    assertStopped(Cause.COMPACTION_MISSED, 1);
  }

  @Test
  void promotionReportsOpenTransactionsWithoutAbortingThem() {
    fetch(
        0, 3, transactional(0, 0, 5, "a=1"), transactional(1, 0, 6, "b=1"), marker(2, 0, 5, true));
    run(() -> copy.seal(4, false, wallMs));

    CopySeal seal = copy.state().sealIn(4).orElseThrow();
    assertThat(seal.transactions()).containsExactly(new OpenTransaction(6, (short) 3, 1));
    assertThat(seal.closed()).isFalse();
    assertThat(copy.end()).isEqualTo(3);
  }

  @Test
  void failoverClosesTheSealOnlyWhenTheAbortsAreCommitted() {
    fetch(0, 9, transactional(0, 0, 5, "a=1"));
    commits = false;
    run(() -> copy.seal(4, true, wallMs));
    assertThat(log).containsExactly("0..0 data", "1..1 abort");
    assertThat(copy.state().sealIn(4).orElseThrow().closed()).isFalse();

    copy.onCommitted(2);
    run(() -> copy.seal(4, true, wallMs));
    assertThat(copy.state().seal())
        .contains(
            new CopySeal(
                4,
                0,
                1,
                Optional.of(9L),
                wallMs,
                List.of(new OpenTransaction(5, (short) 3, 0)),
                1,
                true));
  }

  @Test
  void uncommittedLogIsNotSealed() {
    commits = false;
    fetch(0, 1, data(0, 0, "a=1"));

    assertThat(copy.seal(1, false, wallMs)).isEqualTo(new CopyStep.AwaitCommit());
  }
}
