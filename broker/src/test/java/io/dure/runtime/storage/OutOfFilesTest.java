package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.settings.LogSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a disk does when the process may open no more files; in a process with few of them. */
class OutOfFilesTest {
  @TempDir private Path folder;

  @Test
  void theReserveIsUsedLastAndNothingIsDamaged() throws Exception {
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -n 100 && exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName(),
                folder.resolve("data").toString())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(said).isZero();
  }

  /** Opens files until no more can be. */
  static final class Child {
    private Child() {}

    public static void main(String[] args) {
      try (FileDisk disk = FileDisk.open(Path.of(args[0]))) {
        // Classes are loaded from files here: those that are needed without any come before.
        assertThat(refusal(() -> disk.open("no/such")).passes()).isFalse();
        assertThat(disk.canOpenFiles()).isTrue();
        PartitionLog log =
            PartitionLog.open(disk, "t-0", LogSettings.DEFAULT.withSegmentBytes(1_000));
        append(log);
        append(log);

        List<DiskFile> files = new ArrayList<>();
        while (disk.canOpenFiles()) {
          files.add(disk.open("f" + files.size()));
        }
        for (int i = 1; i < ReservedFileDescriptors.COUNT - 1; i++) {
          files.add(disk.open("f" + files.size()));
        }
        disk.flushFolder("");
        DiskException refused =
            refusal(() -> {
              while (true) {
                files.add(disk.open("f" + files.size()));
              }
            });
        assertThat(refused.isOutOfFiles()).isTrue();
        assertThat(refused.isFull()).isFalse();
        assertThat(refused).hasMessageContaining("ulimit -n");

        assertThat(refusal(() -> append(log)).isOutOfFiles()).as("a new segment").isTrue();
        assertThat(log.endOffset()).isEqualTo(2);
        assertThat(disk.canOpenFiles()).isFalse();

        files.forEach(DiskFile::close);
        assertThat(disk.canOpenFiles()).isTrue();
        append(log);
        log.close();
        assertThat(PartitionLog.open(disk, "t-0", LogSettings.DEFAULT).endOffset()).isEqualTo(3);
      }
    }

    private static void append(PartitionLog log) {
      log.appendAsLeader(
          new BatchBuilder().add(new byte[3], Optional.of(new byte[900]), 1).build(), 1, 1);
    }

    private static DiskException refusal(Runnable task) {
      try {
        task.run();
      } catch (DiskException refused) {
        return refused;
      }
      throw new AssertionError("not refused");
    }
  }
}
