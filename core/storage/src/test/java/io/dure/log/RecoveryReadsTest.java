package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecoveryReadsTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";
  private static final int PADDED_BYTES = 8 << 20;

  private int bytesRead;

  @Test
  void paddingIsReadOnce() {
    var disk = new SimDisk(new SimRng(1));
    PartitionLog first = PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
    var batch = new BatchBuilder().add(Optional.empty(), Optional.of(new byte[100]), 1);
    first.appendAsLeader(batch.build(), 0, 1);
    try (DiskFile file = disk.open(SEGMENT)) {
      file.resize(PADDED_BYTES);
    }
    disk.crashProcess();

    Disk counted = countingReads(Disk.class, disk);
    assertThat(PartitionLog.open(counted, "t-0", LogSettings.DEFAULT).endOffset()).isOne();
    assertThat(bytesRead).isPositive().isLessThan(PADDED_BYTES * 5 / 4);
  }

  /** Returns a view of a disk or a file that adds its reads to {@link #bytesRead}. */
  private <T> T countingReads(Class<T> type, T target) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          Object result = method.invoke(target, arguments);
          if (method.getName().equals("read")) {
            bytesRead += (Integer) result;
          }
          return result instanceof DiskFile file ? countingReads(DiskFile.class, file) : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void idleLogRequestsFlushesUntilTheRecoveryPointHasItsLastRoll() {
    var idleDisk = new SimDisk(new SimRng(2));
    PartitionLog idle = PartitionLog.open(idleDisk, "idle-0", LogSettings.DEFAULT);
    idle.appendAsLeader(LogFixture.batch(1, 10, 0), 1, 0);
    idle.requestRecoveryPoint();
    LogFixture.flush(idle);
    idle.rollIfActive(0);
    idleDisk.crashProcess();

    idle = PartitionLog.open(idleDisk, "idle-0", LogSettings.DEFAULT);
    assertThat(idle.needsFlush()).isFalse();
    assertThat(idle.isRecoveryPointDue()).isTrue();
    LogFixture.flush(idle);

    assertThat(idle.isRecoveryPointDue()).isFalse();
    assertThat(idle.repair().scrub(0).orElseThrow().isLast()).isFalse();
  }
}
