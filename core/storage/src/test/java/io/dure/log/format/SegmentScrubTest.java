package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.Modified;
import io.dure.log.Damage;
import io.dure.log.PartitionLog;
import io.dure.log.SegmentScrub;
import io.dure.log.recovery.RecoveryPointFiles;
import io.dure.log.settings.LogSettings;
import io.dure.sim.Seeds;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the damage that a scrub detects in a log, and its repair from another replica. */
class SegmentScrubTest {
  private static final String DIRECTORY = "orders-0";
  private static final int BATCHES = 40;
  private static final LogSettings SMALL =
      Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 5_000).get();

  private final SimDisk disk = new SimDisk(new SimRng(7));
  private final SimDisk otherDisk = new SimDisk(new SimRng(8));

  private static PartitionLog written(SimDisk disk) {
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, SMALL);
    var rng = new SimRng(3);
    for (int i = 0; i < BATCHES; i++) {
      log.appendAsLeader(LogFixture.batch(1 + rng.below(3), 1 + rng.below(900), i), 1 + i / 9, 0);
    }
    LogFixture.flush(log);
    log.close();
    return PartitionLog.open(disk, DIRECTORY, SMALL);
  }

  private static List<Damage> scrub(PartitionLog log) {
    var found = new ArrayList<Damage>();
    long offset = log.startOffset();
    boolean more = true;
    while (more) {
      try (SegmentScrub segment = log.repair().scrub(offset).orElseThrow()) {
        while (!segment.isDone()) {
          segment.work().ifPresent(found::add);
        }
        offset = segment.end();
        more = !segment.isLast();
      }
    }
    return found;
  }

  private static ByteBuffer from(PartitionLog other, Damage damage) {
    var bytes = new ByteArrayOutputStream();
    for (long next = damage.from(); next < damage.end(); ) {
      BatchSpan span = other.repair().readAsWritten(next, damage.end()).orElseThrow();
      bytes.writeBytes(LogFixture.bytes(span));
      next = span.end();
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  @Test
  void intactLogHasNoDamage() {
    assertThat(scrub(written(disk))).isEmpty();
  }

  @Test
  void readOfDamagedRangeFailsAndOtherReadsSucceed() {
    PartitionLog log = written(disk);
    disk.flipBit(DIRECTORY + "/00000000000000000000.log", 1_500, 2);
    Damage damage = scrub(log).getFirst();

    assertThat(log.repair().recordDamage(damage)).isTrue();

    assertThat(log.read(0, 1 << 20, log.endOffset()).end()).isEqualTo(damage.from());
    assertThatThrownBy(() -> log.read(damage.from(), 1 << 20, log.endOffset()))
        .isInstanceOf(DiskException.class)
        .hasMessageContaining("the checksum of the batch at offset " + damage.from());
  }

  @Test
  void repairWithMismatchedRecordsIsRejected() {
    PartitionLog log = written(disk);
    disk.flipBit(DIRECTORY + "/00000000000000000000.log", 1_500, 2);
    Damage damage = scrub(log).getFirst();
    log.repair().recordDamage(damage);

    assertThat(log.repair().prepareRepair(damage, EmptyBatch.of(damage.from(), damage.end(), 1)))
        .isEmpty();
    assertThat(log.repair().damages()).containsExactly(damage);
  }

  @Test
  void overwrittenRangeIsDamagedAgainIfTheStartOffsetIsLost() {
    PartitionLog log = written(disk);
    disk.flipBit(DIRECTORY + "/00000000000000000000.log", 1_500, 2);
    Damage deleted = scrub(log).getFirst();
    log.repair().recordDamage(deleted);
    log.advanceStart(deleted.end());
    log.repair().prepareRepair(deleted, ByteBuffer.allocate(0)).orElseThrow().run();
    assertThat(scrub(log)).isEmpty();
    log.close();
    disk.flipBit(DIRECTORY + "/" + RecoveryPointFiles.NAME + 0, 20, 0);
    disk.flipBit(DIRECTORY + "/" + RecoveryPointFiles.NAME + 1, 20, 0);

    PartitionLog recovered = PartitionLog.open(disk, DIRECTORY, SMALL);
    LogFixture.flush(recovered);
    recovered.repair().moveRecoveryPoint(true);

    assertThatThrownBy(() -> recovered.read(deleted.from(), 1, recovered.endOffset()))
        .isInstanceOf(DiskException.class)
        .hasMessageContaining("were overwritten");
    Damage damage = scrub(recovered).getFirst();
    recovered.repair().recordDamage(damage);
    recovered.repair().prepareRepair(damage, from(written(otherDisk), damage)).orElseThrow().run();
    assertThat(scrub(recovered)).isEmpty();
  }

  @Test
  void damageFoundBeforeTruncationIsIgnored() {
    PartitionLog log = written(disk);
    SegmentScrub scrub = log.repair().scrub(0).orElseThrow();
    disk.flipBit(DIRECTORY + "/00000000000000000000.log", 70, 2);
    Optional<Damage> damage = scrub.work();

    log.truncateTo(log.read(log.endOffset() - 1, 0, log.endOffset()).from());

    assertThat(log.repair().recordDamage(damage.orElseThrow())).isFalse();
  }

  /**
   * Corrupts random byte ranges or makes them unreadable. After the repair, both logs must be
   * equal.
   */
  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void anyDamageIsRepairedFromAnotherReplica(long seed) {
    PartitionLog log = written(disk);
    PartitionLog other = written(otherDisk);
    var rng = new SimRng(seed);
    List<String> segments =
        disk.list(DIRECTORY).stream().filter(name -> name.endsWith(".log")).toList();
    for (int i = 0; i <= rng.below(3); i++) {
      String file = DIRECTORY + "/" + rng.pick(segments);
      int size = disk.contents(file).length;
      int from = rng.below(size);
      int bytes = 1 + rng.below(Math.min(2_000, size - from));
      switch (rng.below(3)) {
        case 0 -> disk.flipBit(file, from, rng.below(8));
        case 1 -> disk.overwrite(file, from, new byte[bytes]);
        default -> disk.failReads(file, from, bytes);
      }
    }

    for (Damage damage : scrub(log)) {
      assertThat(log.repair().recordDamage(damage)).isTrue();
      log.repair().prepareRepair(damage, from(other, damage)).orElseThrow().run();
      log.repair().markRepaired(damage);
    }

    for (String segment : segments) {
      assertThat(disk.contents(DIRECTORY + "/" + segment))
          .isEqualTo(otherDisk.contents(DIRECTORY + "/" + segment));
    }
    assertThat(scrub(log)).isEmpty();
  }

  static LongStream seeds() {
    return Seeds.fromProperties(300);
  }
}
