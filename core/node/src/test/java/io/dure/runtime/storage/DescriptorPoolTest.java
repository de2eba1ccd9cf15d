package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescriptorPoolTest {
  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final DescriptorPool pool = new DescriptorPool(disk, 1);

  private static DiskFile write(DiskFile file, int value) {
    file.write(0, ByteBuffer.allocate(4).putInt(0, value));
    return file;
  }

  private static int read(DiskFile file) {
    ByteBuffer bytes = ByteBuffer.allocate(4);
    file.read(0, bytes);
    return bytes.getInt(0);
  }

  /** Returns a file whose descriptor another file has taken. */
  private DiskFile withoutDescriptor(String name, int value) {
    DiskFile file = write(pool.open(name), value);
    pool.open("other.log").close();
    assertThat(pool.descriptors()).isZero();
    return file;
  }

  @Test
  void moreFilesThanDescriptorsAreUsable() {
    List<DiskFile> files =
        IntStream.range(0, 5).mapToObj(i -> write(pool.open(i + ".log"), i)).toList();

    assertThat(files).map(DescriptorPoolTest::read).containsExactly(0, 1, 2, 3, 4);
    assertThat(pool.descriptors()).isEqualTo(1);
  }

  @Test
  void flushedFileLosesItsDescriptorFirst() {
    var two = new DescriptorPool(disk, 2);
    write(two.open("modified.log"), 1);
    write(two.open("flushed.log"), 2).flush();
    long flushes = disk.flushes();
    two.open("third.log");

    assertThat(disk.flushes()).isEqualTo(flushes);
    assertThat(two.descriptors()).isEqualTo(2);
  }

  @Test
  void failedFlushBeforeClosingFailsTheOwnersFlush() {
    disk.failFlushOf("a.log");
    DiskFile file = withoutDescriptor("a.log", 1);

    assertThatThrownBy(file::flush).isInstanceOf(DiskException.class);
    assertThatThrownBy(file::flush).isInstanceOf(DiskException.class);
  }

  @Test
  void deletedFileKeepsItsContent() {
    DiskFile file = withoutDescriptor("a.log", 1);
    pool.delete("a.log");
    write(pool.open("a.log"), 2);

    assertThat(read(file)).isEqualTo(1);
  }

  @Test
  void replacedFileKeepsItsContent() {
    DiskFile file = withoutDescriptor("a.log", 1);
    write(pool.open("a.swap"), 2);
    pool.rename("a.swap", "a.log");

    assertThat(read(file)).isEqualTo(1);
  }

  @Test
  void fileOfDeletedTopicNeverReadsItsSuccessor() {
    pool.createDirectory("t-0");
    DiskFile file = withoutDescriptor("t-0/0.log", 1);
    pool.rename("t-0", "t.gone");
    pool.createDirectory("t-0");
    write(pool.open("t-0/0.log"), 2);

    assertThat(read(file)).isEqualTo(1);
  }

  @Test
  void closedFileIsNotReopened() {
    DiskFile file = withoutDescriptor("a.log", 1);
    file.close();

    assertThatThrownBy(file::size).hasMessageContaining("closed");
    assertThat(pool.descriptors()).isZero();
  }

  @Test
  void threadsNeverCloseDescriptorsInUse(@TempDir Path directory) throws Exception {
    try (FileDisk real = FileDisk.open(directory);
        var threads = Executors.newFixedThreadPool(4)) {
      var shared = new DescriptorPool(real, 2);
      List<DiskFile> files =
          IntStream.range(0, 8).mapToObj(i -> write(shared.open(i + ".log"), i)).toList();
      Callable<Boolean> reads =
          () -> IntStream.range(0, 2_000).allMatch(i -> read(files.get(i % 8)) == i % 8);
      for (var result : threads.invokeAll(List.of(reads, reads, reads, reads))) {
        assertThat(result.get()).isTrue();
      }
      files.forEach(DiskFile::close);
      assertThat(shared.descriptors()).isZero();
    }
  }

  /** An inherited default method would bypass the implementation of the real disk. */
  @Test
  void wrappersForwardDefaultMethods() {
    assertThat(inherited(DescriptorPool.class, Disk.class)).isEmpty();
    assertThat(inherited(LogDirectory.class, Disk.class)).isEmpty();
    assertThat(inherited(PooledFile.class, DiskFile.class)).isEmpty();
  }

  private static Stream<String> inherited(Class<?> wrapper, Class<?> from) {
    return Stream.of(wrapper.getMethods())
        .filter(it -> it.getDeclaringClass() == from && !Modifier.isStatic(it.getModifiers()))
        .map(Object::toString);
  }

  @Test
  void deletedFilesKeepALimitedNumberOfDescriptors() {
    List<DiskFile> opened = new ArrayList<>();
    var counted =
        new DescriptorPool(
            new ForwardingDisk(disk) {
              @Override
              public DiskFile open(String name) {
                opened.add(super.open(name));
                return opened.getLast();
              }
            },
            100);
    List<DiskFile> files =
        IntStream.range(0, 1_000).mapToObj(i -> write(counted.open(i + ".log"), i)).toList();
    files.forEach(DiskFile::flush);

    files.forEach(it -> counted.delete(it.name()));

    assertThat(opened).filteredOn(SimDisk::isOpen).hasSize(25);
    assertThat(read(files.get(24))).isEqualTo(24);
    assertThatThrownBy(files.get(25)::size).hasMessageContaining("closed");
    files.get(25).flush();
    files.forEach(DiskFile::close);
    DiskFile later = write(counted.open("later.log"), 7);
    later.flush();
    counted.delete("later.log");
    assertThat(read(later)).isEqualTo(7);
  }
}
