package io.dure.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests repeated compactions of a log whose producer has aborted an earlier transaction. */
class TransactionCompactionTest {
  private static final long PRODUCER = 7;

  private final PartitionLog log =
      PartitionLog.open(
          new SimDisk(new SimRng(1)),
          "orders-0",
          Modified.of(LogSettings.DEFAULT)
              .with(LogSettings::segmentBytes, 100)
              .with(
                  LogSettings::compactionSettings,
                  new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
              .get());
  private short epoch;

  @Test
  void firstTransactionOfAPassSupersedesEarlierValues() {
    write("key", Optional.of("old"), true);
    write("other", Optional.of("aborted"), false);
    compact();

    write("key", Optional.of("new"), true);
    compact();

    assertThat(values()).containsExactly("new");
  }

  @Test
  void deletedKeyStaysDeletedAfterItsTombstoneHasExpired() {
    write("key", Optional.of("deleted"), true);
    write("other", Optional.of("aborted"), false);
    compact();

    write("key", Optional.empty(), true);
    compact();
    write("other", Optional.of("kept"), true);
    compact();

    assertThat(values()).containsExactly("kept");
  }

  @Test
  void committedValuesOutliveTheMarkerOfAnEarlierAbort() {
    write("other", Optional.of("aborted"), false);

    for (String key : List.of("a", "b", "c", "d", "e", "f", "g", "h")) {
      write(key, Optional.of(key), true);
      compact();
    }

    assertThat(values()).containsExactly("a", "b", "c", "d", "e", "f", "g", "h");
  }

  private void write(String key, Optional<String> value, boolean commits) {
    var batch = new BatchBuilder().add(key.getBytes(UTF_8), value.map(it -> it.getBytes(UTF_8)), 0);
    log.appendAsLeader(batch.buildTransactional(PRODUCER, epoch, 0), 1, 0);
    log.appendAsLeader(
        ControlBatch.of(new TxnMarker(PRODUCER, ++epoch, 1, commits, (short) 2), 0), 1, 0);
  }

  private void compact() {
    log.rollIfActive(log.endOffset());
    LogFixture.flush(log);
    log.producers().committedTo(log.endOffset());
    Compaction compaction =
        log.beginCompaction(log.endOffset(), 1, CompactionLimits.MAX, Long.MAX_VALUE).orElseThrow();
    while (!compaction.isDone()) {
      compaction.work();
      if (compaction.isReady()) {
        log.swap(compaction);
      }
    }
    log.compacted(compaction);
  }

  private List<String> values() {
    List<String> values = new ArrayList<>();
    for (long offset = 0; offset < log.endOffset(); ) {
      var span = log.readSpan(offset, 1 << 20, log.endOffset());
      LogRecord.in(span.bytes()).stream()
          .filter(it -> it.marker().isEmpty())
          .forEach(it ->
              values.add(
                  it.value().map(bytes -> UTF_8.decode(bytes).toString()).orElse("a tombstone")));
      offset = span.end();
    }
    return values;
  }
}
