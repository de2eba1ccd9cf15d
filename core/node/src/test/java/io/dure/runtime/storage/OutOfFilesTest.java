package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Modified;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.settings.LogSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the disk when file descriptors are exhausted, in a child process with a low limit. */
class OutOfFilesTest {
  @TempDir private Path directory;

  @Test
  @Tag("slow")
  void reservedDescriptorsAreUsedLastAndLogStaysIntact() throws Exception {
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -n 140 && exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName(),
                directory.resolve("data").toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(output).isZero();
  }

  /** The child process, which opens files until it reaches the limit. */
  static final class Child {
    private Child() {}

    public static void main(String[] args) {
      try (FileDisk disk = FileDisk.open(Path.of(args[0]))) {
        // Loading a class needs a file descriptor here, so load the required classes before the
        // limit is reached.
        assertThat(rejection(() -> disk.open("no/such")).isTransient()).isFalse();
        assertThat(disk.canOpenFiles()).isTrue();
        PartitionLog log =
            PartitionLog.open(
                disk,
                "t-0",
                Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 1_000).get());
        append(log);
        append(log);

        List<DiskFile> files = new ArrayList<>();
        while (disk.canOpenFiles()) {
          files.add(disk.open("f" + files.size()));
        }
        for (int i = 1; i < ReservedFileDescriptors.COUNT - 1; i++) {
          files.add(disk.open("f" + files.size()));
        }
        disk.flushDirectory("");
        DiskException rejected =
            rejection(() -> {
              while (true) {
                files.add(disk.open("f" + files.size()));
              }
            });
        assertThat(rejected.isOutOfFiles()).isTrue();
        assertThat(rejected.isFull()).isFalse();
        assertThat(rejected).hasMessageContaining("ulimit -n");

        assertThat(rejection(() -> append(log)).isOutOfFiles()).as("a new segment").isTrue();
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

    private static DiskException rejection(Runnable task) {
      try {
        task.run();
      } catch (DiskException rejected) {
        return rejected;
      }
      throw new AssertionError("expected a disk error");
    }
  }
}
