package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a log that rolls many segments between two flushes. */
class RolledFilesTest {
  @Test
  void indexesAndSnapshotsAwaitTheirFlushWithoutDescriptors() {
    var disk = new SimDisk(new SimRng(1));
    List<DiskFile> opened = new ArrayList<>();
    InvocationHandler recording =
        (_, method, arguments) -> {
          Object result = method.invoke(disk, arguments);
          if (result instanceof DiskFile file) {
            opened.add(file);
          }
          return result;
        };
    var observed =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, recording);
    PartitionLog log = PartitionLog.open(observed, "t-0", LogSettings.DEFAULT);
    for (int i = 0; i < 20; i++) {
      log.appendAsLeader(LogFixture.batch(1, 7, 0, i), 1, 0);
      log.rollIfActive(i);
    }
    assertThat(opened).filteredOn(SimDisk::isOpen).allMatch(it -> it.name().endsWith(".log"));

    LogFixture.flush(log);

    assertThat(disk.files())
        .filteredOn(it -> it.endsWith(".timeindex") || it.endsWith(".snapshot"))
        .hasSize(40)
        .allMatch(it -> disk.durableFile(it).orElseThrow().hasRemaining());
    log.beginFlush(); // includes the recovery point
    assertThat(opened).filteredOn(SimDisk::isOpen).allMatch(it -> it.name().endsWith(".log"));
  }
}
