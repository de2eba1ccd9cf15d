package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Modified;
import io.dure.base.StoredFile;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.settings.LogSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the production disk implementation on a real file system. */
class FileDiskTest {
  private static final Path MEMORY = Path.of("/proc/self/status");

  @TempDir private Path directory;

  private FileDisk disk;

  @BeforeEach
  void open() {
    disk = FileDisk.open(directory.resolve("data"));
  }

  @AfterEach
  void close() {
    disk.close();
  }

  @Test
  void alignedAndUnalignedWritesAreReadBack() {
    ByteBuffer blocks = ByteBuffer.allocateDirect(4 * 4096).alignedSlice(4096);
    for (int i = 0; i < blocks.limit(); i++) {
      blocks.put(i, (byte) (i / 4096 + 1));
    }
    try (DiskFile file = disk.open("blocks");
        var writer = file.openBlockWriter()) {
      writer.write(4096, List.of(blocks.slice(0, 3 * 4096)));
      writer.write(2 * 4096, List.of(blocks.slice(0, 4096)));
      writer.write(5_000, List.of(ByteBuffer.wrap(new byte[] {7})));
      writer.write(4 * 4096, List.of(blocks.slice(10, 6000)));
      file.flush();
      assertThat(file.size()).isEqualTo(4 * 4096 + 6000);
    }
    ByteBuffer read = ByteBuffer.allocate(30_000);
    try (DiskFile file = disk.open("blocks")) {
      assertThat(file.read(0, read)).isEqualTo(4 * 4096 + 6000);
    }
    assertThat(read.get(4095)).isZero();
    assertThat(read.get(4999)).isEqualTo((byte) 1);
    assertThat(read.get(5000)).isEqualTo((byte) 7);
    assertThat(read.get(2 * 4096)).isEqualTo((byte) 1);
    assertThat(read.get(3 * 4096)).isEqualTo((byte) 3);
    assertThat(read.get(4 * 4096 + 4085)).isEqualTo((byte) 1);
    assertThat(read.get(4 * 4096 + 4086)).isEqualTo((byte) 2);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void blocksAllocatedAheadKeepTheSizeAndAreReleasedByShrinking() throws Exception {
    try (DiskFile file = disk.open("ahead");
        var writer = file.openBlockWriter()) {
      file.write(0, ByteBuffer.allocate(101));
      writer.allocate(0, 4 << 20);
      assertThat(file.size()).isEqualTo(101);
      assertThat(usedKib("ahead")).isGreaterThanOrEqualTo(4 << 10);

      file.resize(100);
      assertThat(usedKib("ahead")).isLessThan(1 << 10);
    }
  }

  private int usedKib(String name) throws IOException {
    String path = directory.resolve("data").resolve(name).toString();
    try (var output = new ProcessBuilder("du", "-k", path).start().inputReader()) {
      return Integer.parseInt(output.readLine().split("\t")[0]);
    }
  }

  /** A broker repeatedly verifies all of its stored data. */
  @Test
  @Tag("slow")
  void directReadsDoNotLeakMemory() throws IOException {
    assumeThat(MEMORY).exists();
    try (DiskFile file = disk.open("f")) {
      file.write(0, ByteBuffer.allocate(2 << 20));
      file.flush();
    }
    long before = memoryMib();
    try (StoredFile stored = disk.openStored("f").orElseThrow()) {
      for (int i = 0; i < 256; i++) {
        assertThat(stored.read(1_000L * i, ByteBuffer.allocate(1 << 20))).isEqualTo(1 << 20);
      }
    }
    assertThat(memoryMib() - before).isLessThan(100);
  }

  private static long memoryMib() throws IOException {
    return Files.readAllLines(MEMORY).stream()
        .filter(line -> line.startsWith("VmSize:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) >> 10)
        .sum();
  }

  @Test
  void fileIdSurvivesAChangeOfModeButNotACopy() throws IOException {
    disk.open("file").close();
    disk.setModifiedMs("file", 1_000);
    Path file = directory.resolve("data/file");
    assumeThat(FileIdentity.of(file).birthNs()).isPresent();
    long id = disk.fileId("file");

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--------"));
    assertThat(disk.fileId("file")).isEqualTo(id);

    Files.copy(file, file.resolveSibling("copy"), StandardCopyOption.COPY_ATTRIBUTES);
    disk.rename("copy", "file");
    assertThat(disk.fileId("file")).isNotEqualTo(id);
  }

  @Test
  void writtenBytesAreReadBack() {
    disk.createDirectory("a/b");
    try (DiskFile file = disk.open("a/b/c")) {
      file.write(3, ByteBuffer.wrap(new byte[] {1, 2}));
      file.flush();
      disk.flushDirectory("a/b");
      disk.flushDirectory("");

      ByteBuffer read = ByteBuffer.allocate(10);
      assertThat(file.read(1, read)).isEqualTo(4);
      assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(new byte[] {0, 0, 1, 2}));
      assertThat(file.read(9, ByteBuffer.allocate(1))).isZero();
      file.resize(4);
      assertThat(file.size()).isEqualTo(4);
      file.resize(8);
      assertThat(file.size()).isEqualTo(8);
    }
    assertThat(disk.list("a")).containsExactly("b");
    assertThat(disk.list("nowhere")).isEmpty();
    assertThat(disk.list("")).containsExactly("a");
    assertThat(disk.usableBytes()).isPositive();
  }

  /** Devices return whole blocks, but an unaligned read must return exactly the requested bytes. */
  @Test
  void directReadsSupportUnalignedPositions() {
    byte[] written = new byte[10_000];
    for (int i = 0; i < written.length; i++) {
      written[i] = (byte) (i * 31);
    }
    try (DiskFile file = disk.open("f")) {
      file.write(0, ByteBuffer.wrap(written));
    }

    try (StoredFile stored = disk.openStored("f").orElseThrow()) {
      for (int from : new int[] {0, 1, 4_095, 4_096, 9_999}) {
        ByteBuffer read = ByteBuffer.allocate(5_000);
        int left = Math.min(5_000, written.length - from);
        assertThat(stored.read(from, read)).isEqualTo(left);
        assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(written, from, left));
      }
      assertThat(stored.read(10_000, ByteBuffer.allocate(1))).isZero();
    }
    assertThat(disk.openStored("g")).isEmpty();
    assertThat(disk.exists("g")).isFalse();
  }

  @Test
  void transferToWritesBytesToChannel() {
    try (DiskFile file = disk.open("f")) {
      file.write(0, ByteBuffer.wrap(new byte[] {1, 2, 3, 4}));
      var out = new ByteArrayOutputStream();

      assertThat(file.transferTo(1, 2, Channels.newChannel(out))).isEqualTo(2);
      assertThat(out.toByteArray()).containsExactly(2, 3);
    }
  }

  @Test
  void renameReplacesTargetAndDeleteIsRecursive() {
    disk.createDirectory("a");
    disk.open("a/x").close();
    disk.open("a/y").close();

    disk.rename("a/x", "a/y");
    assertThat(disk.list("a")).containsExactly("y");
    disk.delete("a");

    assertThat(disk.exists("a")).isFalse();
    disk.delete("a");
  }

  @Test
  void inaccessibleFileIsNotReportedAsMissing() throws IOException {
    Files.createSymbolicLink(directory.resolve("data/loop"), Path.of("loop"));

    assertThat(disk.exists("none")).isFalse();
    assertThat(disk.exists("none/at/all")).isFalse();
    assertThatThrownBy(() -> disk.exists("loop"))
        .isInstanceOf(DiskException.class)
        .hasMessageContaining("loop");
  }

  @Test
  void dataDirectoryIsCreatedWithParents() {
    try (FileDisk deep = FileDisk.open(directory.resolve("a/b/c"))) {
      assertThat(deep.list("")).isEmpty();
    }
  }

  @Test
  void pathsOutsideDataDirectoryAreRejected() {
    for (String name : new String[] {"../x", "a/../../x", "/etc/passwd", ".lock", "a/../.lock"}) {
      assertThatThrownBy(() -> disk.open(name))
          .isInstanceOf(DiskException.class)
          .hasMessageContaining(name);
    }
    assertThatThrownBy(() -> disk.delete("")).isInstanceOf(DiskException.class);
  }

  @Test
  void secondOpenOfDataDirectoryIsRejected() {
    assertThatThrownBy(() -> FileDisk.open(directory.resolve("data")))
        .isInstanceOf(DiskException.class)
        .hasMessageContaining("in use");
  }

  @Test
  void errorsIncludeFileAndCause() throws IOException {
    Files.createFile(directory.resolve("plain"));

    assertThatThrownBy(() -> disk.open("missing/x"))
        .isInstanceOf(DiskException.class)
        .hasMessageContaining("missing/x")
        .hasMessageContaining("no such file or directory");
    assertThatThrownBy(() -> FileDisk.open(directory.resolve("plain")))
        .isInstanceOf(DiskException.class);
  }

  @Test
  void logOnRealDiskIsRecovered() {
    var log =
        PartitionLog.open(
            disk,
            "orders-0",
            Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 10_000).get());
    for (int i = 0; i < 100; i++) {
      log.appendAsLeader(
          new BatchBuilder().add(new byte[3], Optional.of(new byte[500]), i).build(), 1, i);
    }
    var ticket = log.beginFlush();
    ticket.run();
    log.flushed(ticket);
    assertThat(log.flushedEnd()).isEqualTo(100);

    var again = PartitionLog.open(disk, "orders-0", LogSettings.DEFAULT);
    assertThat(again.endOffset()).isEqualTo(100);
    assertThat(again.readSpan(50, 1 << 20, 100).from()).isEqualTo(50);
    again.close();
  }
}
