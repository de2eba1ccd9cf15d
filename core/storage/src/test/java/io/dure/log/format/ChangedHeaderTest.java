package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.Modified;
import io.dure.log.Damage;
import io.dure.log.PartitionLog;
import io.dure.log.SegmentScrub;
import io.dure.log.segment.TimedOffset;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a log never serves a batch whose base offset, length or epoch has changed on disk. */
class ChangedHeaderTest {
  private static final String DIRECTORY = "orders-0";
  private static final String SEGMENT = DIRECTORY + "/00000000000000000000.log";
  private static final LogSettings SETTINGS =
      Modified.of(LogSettings.DEFAULT).with(LogSettings::indexIntervalBytes, 600).get();
  private static final int BATCHES = 7;
  private static final int RECORDS = 4;
  private static final int END = BATCHES * RECORDS;

  /** A power of two, so that one flipped bit in a length can point to another batch. */
  private static final int BATCH_BYTES = 256;

  /** Byte positions in the base offset, length, epoch, magic and last offset delta. */
  private static final int[] HEADER_POSITIONS = {0, 4, 7, 8, 10, 11, 12, 15, 16, 23, 26};

  private final SimDisk disk = new SimDisk(new SimRng(7));
  private PartitionLog log = PartitionLog.open(disk, DIRECTORY, SETTINGS);

  private void write(boolean restarted) {
    for (int i = 0; i < BATCHES; i++) {
      log.appendAsLeader(batch(i), 1 + i / 3, 0);
    }
    LogFixture.flush(log);
    if (restarted) {
      log.close();
      log = PartitionLog.open(disk, DIRECTORY, SETTINGS);
    } else {
      log.releaseIdleResources();
    }
  }

  /** Returns a batch in which the timestamp of each record equals its offset. */
  private static ByteBuffer batch(int index) {
    var builder = new BatchBuilder();
    for (int i = 0; i < RECORDS; i++) {
      builder.add(new byte[1], Optional.of(new byte[i == 0 ? 40 : 41]), index * RECORDS + i);
    }
    ByteBuffer batch = builder.build();
    assertThat(batch.remaining()).isEqualTo(BATCH_BYTES);
    return batch;
  }

  private void setBaseOffset(int batch, long offset) {
    disk.overwrite(SEGMENT, batch * BATCH_BYTES, ByteBuffer.allocate(8).putLong(offset).array());
  }

  private static void assertCorrupt(ThrowingCallable read) {
    assertThatThrownBy(read)
        .isInstanceOfSatisfying(DiskException.class, e -> assertThat(e.isCorrupt()).isTrue());
  }

  @Test
  void changedBaseOffsetIsDetectedInBatchesThatThisProcessWrote() {
    write(false);
    log.read(0, 1 << 20, END);
    setBaseOffset(2, 72);

    assertCorrupt(() -> log.read(0, 1 << 20, END));
  }

  @Test
  void changedEpochIsDetectedInBatchesThatThisProcessWrote() {
    write(false);
    disk.flipBit(SEGMENT, 2 * BATCH_BYTES + 15, 1);

    assertCorrupt(() -> log.read(0, 1 << 20, END));
  }

  @Test
  void changedBaseOffsetIsDetectedInFirstBatchOfRead() {
    write(true);
    setBaseOffset(BATCHES - 1, END - RECORDS - 1);

    assertCorrupt(() -> log.read(END - RECORDS, 1 << 20, END));
  }

  @Test
  void changedLengthIsDetectedInLastBatchOfRead() {
    write(false);
    disk.overwrite(SEGMENT, 8, ByteBuffer.allocate(4).putInt(2 * BATCH_BYTES - 12).array());

    assertCorrupt(() -> log.read(0, 1 << 20, RECORDS));
  }

  @Test
  void loweredMaxTimestampDoesNotHideABatchFromALookup() {
    int maxTimestampPosition = 35;
    write(false);
    disk.overwrite(SEGMENT, BATCH_BYTES + maxTimestampPosition, new byte[Long.BYTES]);

    assertCorrupt(() -> log.lookup(END).firstAtOrAfter(RECORDS + 1));
  }

  @Test
  void batchesThatAreShiftedTogetherAreDetected() {
    write(true);
    for (int i = 1; i < BATCHES; i++) {
      setBaseOffset(i, i * RECORDS + 1);
    }

    assertCorrupt(() -> log.read(4 * RECORDS + 1, 1, END));
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(booleans = {false, true})
  void everyReadIsCorrectOrFailsAfterAnyChangedHeaderBit(boolean restarted) {
    write(restarted);
    byte[] written = disk.contents(SEGMENT);
    for (int batch = 0; batch < BATCHES; batch++) {
      for (int position : HEADER_POSITIONS) {
        for (int bit = 0; bit < 8; bit++) {
          disk.flipBit(SEGMENT, batch * BATCH_BYTES + position, bit);
          assertReads(written, "batch %d, byte %d, bit %d".formatted(batch, position, bit));
          disk.flipBit(SEGMENT, batch * BATCH_BYTES + position, bit);
        }
      }
    }
    assertThat(LogFixture.bytes(log.read(0, 1 << 20, END))).isEqualTo(written);
  }

  private void assertReads(byte[] written, String change) {
    for (int batch = 0; batch < BATCHES; batch++) {
      int base = batch * RECORDS;
      for (int count : new int[] {1, BATCHES - batch}) {
        int maxBytes = count * BATCH_BYTES;
        byte[] rest = Arrays.copyOfRange(written, batch * BATCH_BYTES, written.length);
        unlessCorrupt(() -> log.read(base + 1, maxBytes, END))
            .ifPresent(slice -> {
              assertThat(rest).as(change).startsWith(LogFixture.bytes(slice));
              assertThat(slice.sizeBytes())
                  .as(change)
                  .isEqualTo((slice.end() - base) / RECORDS * BATCH_BYTES);
            });
        unlessCorrupt(() -> log.readSpan(base, maxBytes, END))
            .ifPresent(span -> assertThat(rest).as(change).startsWith(LogFixture.bytes(span)));
      }
      unlessCorrupt(() -> log.lookup(END).firstAtOrAfter(base + 1))
          .ifPresent(
              found -> assertThat(found).as(change).contains(new TimedOffset(base + 1, base + 1)));
    }
    unlessCorrupt(() -> log.lookup(END).largest())
        .ifPresent(
            found -> assertThat(found).as(change).contains(new TimedOffset(END - 1, END - 1)));
  }

  private static <T> Optional<T> unlessCorrupt(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (DiskException e) {
      assertThat(e.isCorrupt()).isTrue();
      return Optional.empty();
    }
  }

  @Test
  void producerStateIsNotRebuiltFromChangedBaseOffset() {
    log.settings(Modified.of(SETTINGS).with(LogSettings::segmentBytes, 100).get());
    for (int sequence = 0; sequence < 2; sequence++) {
      log.appendAsLeader(LogFixture.batch(1, 7, 0, sequence), 1, 0);
    }
    disk.list(DIRECTORY).stream()
        .filter(name -> name.endsWith(".snapshot"))
        .forEach(name -> disk.delete(DIRECTORY + "/" + name));
    setBaseOffset(0, 72);

    assertCorrupt(() -> log.truncateTo(1));
  }

  @Test
  void failedReadDoesNotPreventAppendsOrOtherReads() {
    write(true);
    setBaseOffset(1, 72);
    assertCorrupt(() -> log.read(0, 1 << 20, END));

    for (int i = 0; i < 4; i++) {
      log.appendAsLeader(batch(BATCHES + i), 3, 0);
    }

    assertThat(log.read(END - 1, 1, END).end()).isEqualTo(END);
  }

  @Test
  void batchesAroundKnownDamageAreReadable() {
    write(true);
    setBaseOffset(1, 72);
    scrub();

    assertThat(log.read(0, 1 << 20, END).end()).isEqualTo(RECORDS);
    assertCorrupt(() -> log.read(RECORDS, 1 << 20, END));
    assertThat(log.read(2 * RECORDS, 1 << 20, END).end()).isEqualTo(END);
  }

  @Test
  void damagedRangeDoesNotEndAtBatchWithChangedBaseOffset() {
    write(true);
    setBaseOffset(1, 72);
    setBaseOffset(2, 3 * RECORDS);

    assertThat(scrub())
        .singleElement()
        .satisfies(damage -> assertThat(damage.sizeBytes()).isEqualTo(2 * BATCH_BYTES));
  }

  @Test
  void repairRejectsBatchesOfAnotherEpoch() {
    write(true);
    setBaseOffset(1, 72);
    Damage damage = scrub().getFirst();
    ByteBuffer copy = batch(1);

    BatchFormat.stamp(copy, 0, RECORDS, 2);
    assertThat(log.repair().prepareRepair(damage, copy)).isEmpty();
    assertThat(log.repair().patch(damage, copy)).isEmpty();

    BatchFormat.stamp(copy, 0, RECORDS, 1);
    assertThat(log.repair().prepareRepair(damage, copy)).isPresent();
  }

  @Test
  void repeatedLargeReadVerifiesNewBatchesImmediatelyAndAllOnceTheyAreCold() {
    var nowMs = new AtomicLong();
    log.setClock(nowMs::get);
    for (int i = 0; i < 400; i++) {
      log.appendAsLeader(batch(i), 1, 0);
    }
    log.read(0, 1 << 20, 300 * RECORDS);
    setBaseOffset(2, 72);
    setBaseOffset(350, 72);

    nowMs.set(99);
    assertThat(log.read(0, 1 << 20, 340 * RECORDS).sizeBytes()).isEqualTo(340 * BATCH_BYTES);
    assertCorrupt(() -> log.read(0, 1 << 20, 400 * RECORDS));
    nowMs.set(300);
    assertCorrupt(() -> log.read(0, 1 << 20, 340 * RECORDS));
  }

  @Test
  void largeReadIsNotReusedAfterTruncation() {
    log.setClock(() -> 0);
    for (int i = 0; i < 300; i++) {
      log.appendAsLeader(batch(i), 1, 0);
    }
    log.read(0, 1 << 20, log.endOffset());
    log.truncateTo(RECORDS);
    log.appendAsLeader(LogFixture.batch(300 * RECORDS, 1, 0), 2, 0);

    assertThat(log.read(0, 1 << 20, log.endOffset()).sizeBytes()).isEqualTo(log.sizeBytes());
  }

  private List<Damage> scrub() {
    List<Damage> found = new ArrayList<>();
    try (SegmentScrub scrub = log.repair().scrub(0).orElseThrow()) {
      while (!scrub.isDone()) {
        scrub.work().ifPresent(found::add);
      }
    }
    found.forEach(damage -> assertThat(log.repair().recordDamage(damage)).isTrue());
    return found;
  }
}
