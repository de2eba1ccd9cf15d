package io.dure.runtime.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.FlushTicket;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.EpochHistory;
import io.dure.log.settings.LogSettings;
import io.dure.replication.ReplicaMessage.Begin;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A log that was ever flushed with records is never taken for one that was always empty. */
class DurableEndMarkerTest {
  private final List<Long> written = new ArrayList<>();
  private final ArrayDeque<Runnable> flushes = new ArrayDeque<>();
  private final List<Long> passed = new ArrayList<>();
  private final PartitionLog log =
      PartitionLog.open(new SimDisk(new SimRng(1)), "t-0", LogSettings.DEFAULT);
  private final DurableEndMarker marker =
      new DurableEndMarker(
          log,
          0,
          (end, done) -> {
            written.add(end);
            flushes.add(done);
          },
          ticket -> passed.add(ticket.end()));

  /** A flush of the log after it was truncated or extended to {@code end}. */
  private FlushTicket upTo(long end) {
    if (end < log.endOffset()) {
      log.truncateTo(end);
    }
    while (log.endOffset() < end) {
      log.appendAsLeader(
          new BatchBuilder().add(Optional.empty(), Optional.empty(), 1).build(), 0, 1);
    }
    return log.beginFlush();
  }

  @Test
  void theFirstFlushCountsOnceItIsDurableThatThereWasOne() {
    marker.flushed(upTo(3));
    marker.flushed(upTo(5));
    assertThat(written).containsExactly(1L);
    assertThat(passed).isEmpty();

    flushes.remove().run();
    marker.flushed(upTo(7));
    assertThat(passed).containsExactly(5L, 7L);
    assertThat(written).containsExactly(1L);
  }

  @Test
  void anEpochThatIsJoinedMeanwhileDoesNotMakeTheLogEmpty() {
    marker.flushed(upTo(3));

    assertThat(marker.joining(0)).isEqualTo(1);
    flushes.remove().run();
    assertThat(passed).containsExactly(3L);
  }

  @Test
  void aLogThatIsTruncatedToNothingIsEmptyUntilItIsFlushedAgain() {
    marker.flushed(upTo(3));
    marker.flushed(upTo(0));
    assertThat(marker.joining(0)).isZero();

    marker.flushed(upTo(2));
    assertThat(written).containsExactly(1L, 1L);
    flushes.remove().run();
    assertThat(passed).containsExactly(0L);
    flushes.remove().run();
    assertThat(passed).containsExactly(0L, 2L);
  }

  /** Otherwise the next start would take the log for one that has lost its records. */
  @Test
  void whatWasCutBeforeItsFirstFlushCountedIsForgotten() {
    marker.flushed(upTo(3));
    log.truncateTo(0);

    assertThat(marker.joining(0)).isZero();
    flushes.remove().run();
    assertThat(passed).isEmpty();

    marker.flushed(upTo(2));
    flushes.remove().run();
    assertThat(passed).containsExactly(2L);
  }

  @Test
  void aLogIsCutToNothingOnlyWhenItIsDurableThatItMayBeEmpty() {
    marker.flushed(upTo(3));
    flushes.remove().run();
    var begin = new Begin(2, EpochHistory.EMPTY.append(1, 5));
    var delivered = new ArrayList<String>();

    assertThat(marker.delays(begin, 2, () -> delivered.add("first"))).isTrue();
    assertThat(marker.delays(begin, 2, () -> delivered.add("repeated"))).isTrue();
    assertThat(written).containsExactly(1L, 0L);
    assertThat(delivered).isEmpty();

    flushes.remove().run();
    assertThat(delivered).containsExactly("first");
    assertThat(marker.delays(begin, 2, () -> {})).isFalse();
  }

  @Test
  void recordsThatMayBeCommittedAreNotForgotten() {
    marker.flushed(upTo(3));
    flushes.remove().run();

    var ofFormerLeader = new Begin(1, EpochHistory.EMPTY);
    var ofOwnRecords = new Begin(0, EpochHistory.EMPTY);
    var withSomeOfThem = new Begin(2, EpochHistory.EMPTY.append(0, 1));
    assertThat(marker.delays(ofFormerLeader, 2, () -> {})).isFalse();
    assertThat(marker.delays(ofOwnRecords, 0, () -> {})).isFalse();
    assertThat(marker.delays(withSomeOfThem, 2, () -> {})).isFalse();
    assertThat(written).containsExactly(1L);
  }

  @Test
  void aFlushOfRecordsThatWereCutMeanwhileIsNoFirstOne() {
    FlushTicket underWay = upTo(3);
    log.truncateTo(0);

    marker.flushed(underWay);

    assertThat(written).isEmpty();
  }

  @Test
  void theEndIsWrittenFromTimeToTime() {
    marker.flushed(upTo(3));
    flushes.remove().run();

    marker.onTick(2_000, 3);
    marker.onTick(2_025, 4);
    marker.onTick(4_000, 4);
    assertThat(written).containsExactly(1L, 3L, 4L);
  }
}
