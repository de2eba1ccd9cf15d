package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogFixture;
import io.dure.log.format.LogRecord;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a damaged compacted segment is rewritten with the records of another replica. */
class SegmentRewriteTest {
  private static final String DIRECTORY = "orders-0";
  private static final String SEGMENT = DIRECTORY + "/00000000000000000000.log";
  private static final int BATCHES = 12;
  private static final LogSettings SETTINGS =
      Modified.of(LogSettings.DEFAULT)
          .with(LogSettings::segmentBytes, 2_000)
          .with(
              LogSettings::compactionSettings,
              new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
          .get();

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final PartitionLog log = written(disk);
  private final PartitionLog other = written(new SimDisk(new SimRng(2)));

  /** Returns a log in which each batch has one shared key and one unique key. */
  private static PartitionLog written(SimDisk disk) {
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, SETTINGS);
    for (int i = 0; i < BATCHES; i++) {
      var batch = new BatchBuilder();
      batch.add(bytes("all"), Optional.of(new byte[200]), i);
      batch.add(bytes("own " + i), Optional.of(bytes("value " + i)), i);
      log.appendAsLeader(batch.build(), 1, 0);
    }
    LogFixture.flush(log);
    log.rollIfActive(log.endOffset() - 1);
    LogFixture.flush(log);
    return log;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void compact() {
    log.producers().committedTo(log.endOffset());
    Compaction compaction =
        log.beginCompaction(log.endOffset(), 0, CompactionLimits.MAX, Long.MAX_VALUE).orElseThrow();
    while (!compaction.isDone()) {
      compaction.work();
      if (compaction.isReady()) {
        log.swap(compaction);
      }
    }
    log.compacted(compaction);
    LogFixture.flush(log);
  }

  private List<Damage> damaged(int... positions) {
    for (int position : positions) {
      disk.flipBit(SEGMENT, position, 1);
    }
    var found = new ArrayList<Damage>();
    try (SegmentScrub scrub = log.repair().scrub(log.history().start()).orElseThrow()) {
      while (!scrub.isDone()) {
        scrub.work().ifPresent(found::add);
      }
    }
    found.forEach(damage -> assertThat(log.repair().recordDamage(damage)).isTrue());
    return found;
  }

  private SegmentRewrite.Patch patch(Damage damage) {
    ByteBuffer records =
        other
            .repair()
            .readAsCompacted(log.repair().neededFrom(damage), damage.end())
            .orElseThrow()
            .bytes();
    assertThat(log.repair().prepareRepair(damage, records)).isEmpty();
    return log.repair().patch(damage, records).orElseThrow();
  }

  private List<String> ownKeys() {
    var keys = new ArrayList<String>();
    for (long next = log.startOffset(); next < log.endOffset(); ) {
      var span = log.readSpan(next, 1, log.endOffset());
      for (LogRecord record : LogRecord.in(span.bytes())) {
        String key = StandardCharsets.UTF_8.decode(record.key().orElseThrow()).toString();
        if (key.startsWith("own")) {
          keys.add(key);
        }
      }
      next = span.end();
    }
    return keys;
  }

  @Test
  void allDamagedRangesOfASegmentAreReplacedTogether() {
    compact();
    List<String> before = ownKeys();
    int size = disk.contents(SEGMENT).length;
    List<Damage> damages = damaged(70, size / 2);
    assertThat(damages).hasSize(2);

    List<SegmentRewrite.Patch> patches = damages.stream().map(this::patch).toList();
    assertThat(log.repair().prepareRewrite(patches.subList(0, 1))).isEmpty();
    SegmentRewrite rewrite = log.repair().prepareRewrite(patches).orElseThrow();
    rewrite.run();
    assertThat(log.repair().replace(rewrite)).isTrue();

    assertThat(log.repair().damages()).isEmpty();
    assertThat(ownKeys()).isEqualTo(before).hasSize(BATCHES);
  }

  /** An empty batch represents the deleted offsets, and it does not fit in place. */
  @Test
  void deletedOffsetsAreNotRequiredForRepair() {
    compact();
    log.moveStart(2);
    List<Damage> damages = damaged(70, 150); // in the first and the second batch
    assertThat(damages).hasSize(1);
    assertThat(log.repair().neededFrom(damages.getFirst())).isEqualTo(2);

    SegmentRewrite rewrite =
        log.repair().prepareRewrite(List.of(patch(damages.getFirst()))).orElseThrow();
    rewrite.run();

    assertThat(log.repair().replace(rewrite)).isTrue();
    assertThat(ownKeys()).hasSize(BATCHES - 1);
  }
}
