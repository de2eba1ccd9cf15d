package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.BatchBuilder;
import io.dure.log.segment.BufferedTail;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.tail.TailCaches;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A direct write repeats the last incomplete block, which a repair may change in the meantime. */
class DirectRepairTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final PartitionLog log = PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
  private final BufferedTail.Source cache = TailCaches.fixed(disk, 512, 16).source(() -> true);

  private ByteBuffer appendAndFlush() {
    ByteBuffer batch =
        new BatchBuilder().add(Optional.empty(), Optional.of(new byte[20]), 1).build();
    log.appendAsLeader(batch, 1, 1);
    FlushTicket ticket = log.beginFlush();
    ticket.run();
    log.flushed(ticket);
    return batch;
  }

  @Test
  void repairInProgressIsNotUndoneByDirectWrites() {
    ByteBuffer first = appendAndFlush();
    appendAndFlush();
    log.repair().moveRecoveryPoint(true);
    disk.flipBit(SEGMENT, first.remaining() - 5, 0);
    Damage damage;
    try (SegmentScrub scrub = log.repair().scrub(0).orElseThrow()) {
      damage = scrub.work().orElseThrow();
    }
    assertThat(log.repair().recordDamage(damage)).isTrue();
    Runnable repair = log.repair().prepareRepair(damage, first).orElseThrow();

    log.beginBuffering(cache);
    appendAndFlush();
    repair.run();
    log.repair().markRepaired(damage);
    appendAndFlush();

    assertThat(log.isBuffering()).isTrue();
    assertThat(disk.durableFile(SEGMENT).orElseThrow().slice(0, first.remaining()))
        .isEqualTo(first);
  }
}
