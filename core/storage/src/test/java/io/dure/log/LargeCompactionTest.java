package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Modified;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.log.segment.Segment;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.DiskCost;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the results and the costs of compactions whose keys or transactions exceed the memory. */
class LargeCompactionTest {
  private static final int SEGMENT_BYTES = 128 << 10;
  private static final CompactionLimits LIMITS = new CompactionLimits(100, 5_000, Long.MAX_VALUE);

  private final SimRng rng = new SimRng(1);
  private final SimDisk disk = new SimDisk(new SimRng(2));
  private final PartitionLog log =
      PartitionLog.open(
          disk,
          "orders-0",
          Modified.of(LogSettings.DEFAULT)
              .with(LogSettings::segmentBytes, SEGMENT_BYTES)
              .with(
                  LogSettings::compactionSettings,
                  new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
              .get());
  private final Map<Integer, Long> lastOffsets = new HashMap<>();
  private final Map<DiskCost, Long> costs = new EnumMap<>(DiskCost.class);
  private long temporaryBytes;
  private long maxTemporaryBytes;

  @ParameterizedTest
  @ValueSource(ints = {1_000, 10_000})
  void onePassWritesLessThanTheLogWhateverTheNumberOfKeys(int keys) {
    write(keys, 50, _ -> rng.below(keys));
    finish(begin(LIMITS));
    write(keys, 50, i -> i % 3 == 0 ? 0 : rng.below(keys));
    long logBytes = log.sizeBytes();

    finish(begin(LIMITS));

    assertOnlyLastRecordsRemain();
    assertThat(costs.get(DiskCost.WRITTEN_BYTES)).isLessThan(logBytes);
    assertThat(maxTemporaryBytes).isLessThan(SEGMENT_BYTES);
  }

  @Test
  void segmentsWithoutSupersededRecordsAreNotWritten() {
    write(3_000, 50, i -> i);

    finish(begin(CompactionLimits.MAX));

    assertOnlyLastRecordsRemain();
    assertThat(costs).doesNotContainKey(DiskCost.WRITTEN_BYTES);
  }

  @Test
  void batchMayHaveMoreKeysThanTheMemory() {
    write(5_000, 5_000, i -> i % 1_000);

    finish(begin(LIMITS));

    assertOnlyLastRecordsRemain();
  }

  @Test
  void recordsBeyondThePassLimitAreLeftToTheNextPass() {
    write(1_000, 50, _ -> rng.below(400));
    var limits = new CompactionLimits(100, 300, 600);

    finish(begin(limits));
    assertThat(log.cleanedEnd()).isEqualTo(600);
    finish(begin(limits));

    assertOnlyLastRecordsRemain();
  }

  @Test
  void longTransactionIsAbortedAfterMoreOthersThanFitInMemory() {
    write(10, 10, i -> i);
    writeInTransaction(1, 0, 0);
    for (int epoch = 0; epoch < 600; epoch++) {
      long offset = log.endOffset();
      writeInTransaction(2, epoch, 1 + epoch % 9);
      endTransaction(2, epoch, epoch % 5 == 0);
      if (epoch % 5 == 0) {
        lastOffsets.put(1 + epoch % 9, offset);
      }
    }
    log.rollIfActive(log.endOffset());
    endTransaction(1, 0, false);

    finish(beginWithoutRoll(LIMITS));

    assertThat(offsets()).isEqualTo(expectedOffsets());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void compactionCompletesAlthoughItsFirstSegmentsAreDeleted(int stepsBefore) {
    write(4_000, 50, _ -> rng.below(1_000));
    Compaction compaction = begin(LIMITS);
    for (int i = 0; i < stepsBefore; i++) {
      compaction.work();
    }

    log.moveStart(2_500);
    LogFixture.flush(log);
    disk.delete("orders-0/" + Segment.name(0));
    finish(compaction);

    assertOnlyLastRecordsRemain();
  }

  @Test
  void corruptAbortedIndexIsRebuiltBeforeAnyRecordIsRemoved() {
    write(10, 10, i -> i);
    writeInTransaction(1, 0, 0);
    endTransaction(1, 0, false);
    Compaction compaction = begin(LIMITS);
    disk.flipBit("orders-0/" + Segment.name(0).replace(".log", ".txnindex"), 9, 3);

    finish(compaction);
    assertThat(log.cleanedEnd()).isZero();
    finish(begin(LIMITS));

    assertOnlyLastRecordsRemain();
  }

  @Test
  void missingSourceFailsTheCompactionAndIsNotCreated() {
    write(100, 50, _ -> 0);
    Compaction compaction = begin(LIMITS);
    disk.delete("orders-0/" + Segment.name(0));

    finish(compaction);

    assertThat(compaction.failure().orElseThrow()).endsWith(".log is missing");
    assertThat(log.cleanedEnd()).isZero();
    assertThat(disk.exists("orders-0/" + Segment.name(0))).isFalse();
  }

  @Test
  @Tag("slow")
  void corruptTemporaryFileStopsTheCompaction() {
    write(80_000, 500, i -> i % 150);
    Compaction compaction = begin(new CompactionLimits(100, Long.MAX_VALUE, Long.MAX_VALUE));
    String offsets = "orders-0/superseded.cleaned";
    while (!disk.exists(offsets)) {
      compaction.work();
    }
    disk.flipBit(offsets, 20, 0);

    assertThatThrownBy(() -> finish(compaction)).hasMessageContaining(offsets + " is corrupt");

    compaction.close();
    assertThat(log.cleanedEnd()).isZero();
    finish(begin(CompactionLimits.MAX));
    assertOnlyLastRecordsRemain();
  }

  private void write(int records, int perBatch, IntUnaryOperator keyOf) {
    for (int first = 0; first < records; first += perBatch) {
      var batch = new BatchBuilder();
      for (int i = 0; i < perBatch; i++) {
        int key = keyOf.applyAsInt(first + i);
        add(batch, key, 5_000 / perBatch);
        lastOffsets.put(key, log.endOffset() + i);
      }
      log.appendAsLeader(batch.build(), 1, 0);
    }
  }

  private static BatchBuilder add(BatchBuilder batch, int key, int valueBytes) {
    return batch.add(
        ByteBuffer.allocate(4).putInt(key).array(), Optional.of(new byte[valueBytes]), 0);
  }

  private void writeInTransaction(long producer, int epoch, int key) {
    log.appendAsLeader(
        add(new BatchBuilder(), key, 200).buildTransactional(producer, (short) epoch, 0), 1, 0);
  }

  private void endTransaction(long producer, int epoch, boolean commits) {
    var marker = new TxnMarker(producer, (short) (epoch + 1), 1, commits, (short) 2);
    log.appendAsLeader(ControlBatch.of(marker, 0), 1, 0);
  }

  private Compaction begin(CompactionLimits limits) {
    log.rollIfActive(log.endOffset());
    return beginWithoutRoll(limits);
  }

  private Compaction beginWithoutRoll(CompactionLimits limits) {
    LogFixture.flush(log);
    log.producers().committedTo(log.endOffset());
    costs.clear();
    disk.setMeter(this::count);
    return log.beginCompaction(log.endOffset(), 1, limits, Long.MAX_VALUE).orElseThrow();
  }

  private void count(DiskCost cost, String name, long amount) {
    costs.merge(cost, amount, Long::sum);
    if (cost == DiskCost.USED_BYTES && name.matches(".*/[a-z]+\\.cleaned")) {
      temporaryBytes += amount;
      maxTemporaryBytes = Math.max(maxTemporaryBytes, temporaryBytes);
    }
  }

  private void finish(Compaction compaction) {
    while (!compaction.isDone()) {
      if (!compaction.isReady()) {
        compaction.work();
      }
      log.skipDeleted(compaction);
      if (compaction.isReady()) {
        assertThat(log.swap(compaction)).isTrue();
      }
    }
    log.compacted(compaction);
    compaction.close();
  }

  private void assertOnlyLastRecordsRemain() {
    assertThat(log.cleanedEnd()).isEqualTo(log.endOffset());
    assertThat(offsets()).isEqualTo(expectedOffsets());
    assertThat(disk.files()).noneMatch(it -> it.endsWith(".cleaned") || it.endsWith(".swap"));
  }

  private List<Long> expectedOffsets() {
    return lastOffsets.values().stream().filter(it -> it >= log.startOffset()).sorted().toList();
  }

  private List<Long> offsets() {
    List<Long> offsets = new ArrayList<>();
    for (long offset = log.startOffset(); offset < log.endOffset(); ) {
      var span = log.readSpan(offset, 1 << 20, log.endOffset());
      LogRecord.in(span.bytes()).stream()
          .filter(it -> it.marker().isEmpty())
          .forEach(it -> offsets.add(it.offset()));
      offset = span.end();
    }
    return offsets;
  }
}
