package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.FileSink;
import io.dure.log.files.Load;
import io.dure.log.files.LoadNeeded;
import io.dure.log.files.Loader;
import io.dure.log.files.ReadMemory;
import io.dure.log.format.BatchBuilder;
import io.dure.log.segment.LogSlice;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.tail.ReadRing;
import io.dure.runtime.tail.TailCaches;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reads of records that have to be loaded, with 1 MiB of memory for loads. */
class ColdReadTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";
  private static final int MEMORY_BYTES = 1 << 20;
  private static final int READ_BYTES = 100_000;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final ByteArrayOutputStream appended = new ByteArrayOutputStream();
  private final Queue<Runnable> readerThread = new ArrayDeque<>();
  private final Random random = new Random(1);
  private ReadRing memory;
  private PartitionLog log;
  private long nowMs;
  private int loads;
  private long loadedBytes;

  private void open(Disk files) {
    memory =
        new ReadRing(
            files,
            (work, owner, done) ->
                readerThread.add(() -> {
                  work.run();
                  owner.execute(done);
                }),
            new DirectSettings(4L * MEMORY_BYTES, 4_096, 4_096),
            1);
    log = PartitionLog.open(files, "t-0", LogSettings.DEFAULT);
    log.setClock(() -> nowMs);
    log.setReadMemory(
        new ReadMemory() {
          @Override
          public int capacity() {
            return memory.capacity();
          }

          @Override
          public int blockBytes() {
            return memory.blockBytes();
          }

          @Override
          public Optional<Buffer> take(int bytes) {
            loads++;
            loadedBytes += bytes;
            return memory.take(bytes);
          }

          @Override
          public void submit(Runnable load, Executor owner, Runnable done) {
            memory.submit(load, owner, done);
          }
        });
  }

  /** Writes batches of two records, and opens the log again. */
  private void openWith(Disk files, int batches, int batchBytes) {
    open(files);
    append(batches, batchBytes, 1);
    log.close();
    open(files);
  }

  private void append(int batches, int batchBytes, int epoch) {
    for (int i = 0; i < batches; i++) {
      byte[] value = new byte[batchBytes / 2];
      random.nextBytes(value);
      ByteBuffer batch =
          new BatchBuilder()
              .add(Optional.empty(), Optional.of(value), 0)
              .add(Optional.empty(), Optional.of(value), 0)
              .build();
      ByteBuffer stored = batch.duplicate();
      log.appendAsLeader(batch, epoch, 0);
      byte[] bytes = new byte[stored.remaining()];
      stored.get(bytes);
      appended.writeBytes(bytes);
    }
  }

  private <T> T afterLoads(Supplier<T> read) {
    while (true) {
      try {
        return log.files().loader().deferring(read);
      } catch (LoadNeeded needed) {
        Loader.run(needed.load());
      }
    }
  }

  private LogSlice read(long offset, int maxBytes) {
    return afterLoads(() -> log.read(offset, maxBytes, log.endOffset()));
  }

  private byte[] readAll(int maxBytes) {
    var socket = new Socket();
    for (long offset = 0; offset < log.endOffset(); ) {
      LogSlice slice = read(offset, maxBytes);
      socket.send(slice, 0, slice.sizeBytes());
      offset = slice.end();
    }
    return socket.received.toByteArray();
  }

  private void reuseMemory() {
    for (int i = 0; i < 8; i++) {
      var buffer = memory.take(MEMORY_BYTES / 4).orElseThrow();
      ByteBuffer bytes = buffer.pin().orElseThrow();
      bytes.put(new byte[bytes.remaining()]);
      buffer.unpin();
      buffer.unpin();
    }
  }

  private ByteBuffer contentOf(LogSlice slice) {
    return ByteBuffer.wrap(appended.toByteArray(), (int) slice.position(), slice.sizeBytes());
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 16_000, 60_000, 200_000, 700_000})
  void sequentialReaderLoadsEachByteAboutOnce(int batchBytes) {
    openWith(disk, Math.max(10, 3_000_000 / (batchBytes + 100)), batchBytes);

    assertThat(readAll(READ_BYTES)).isEqualTo(appended.toByteArray());

    assertThat(loadedBytes).isLessThan(appended.size() * 12L / 10);
  }

  @Test
  void loadsGrowForAReaderOfSmallSlices() {
    openWith(disk, 2_000, 1_000);

    assertThat(readAll(1)).isEqualTo(appended.toByteArray());

    assertThat(loads).isLessThan(appended.size() / READ_BYTES);
  }

  @Test
  void realFilesAreReadAtAnyAlignment(@TempDir Path directory) {
    try (FileDisk files = FileDisk.open(directory)) {
      openWith(files, 3, 400_001);
      append(100, 7_777, 1);
      log.close();
      open(files);

      assertThat(readAll(READ_BYTES)).isEqualTo(appended.toByteArray());
      log.close();
    }
  }

  @Test
  void loadsUseTheHeapIfNoMemoryCanBeAllocated() {
    Object withoutMemory =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Disk.class},
            (_, method, arguments) ->
                method.getName().equals("allocateBlocks")
                    ? Optional.empty()
                    : method.invoke(disk, arguments));
    openWith((Disk) withoutMemory, 100, 16_000);

    assertThat(readAll(READ_BYTES)).isEqualTo(appended.toByteArray());
  }

  @Test
  void loadTakesUnwrittenBytesFromTheTailCache() {
    openWith(disk, 3, 1_000);
    log.beginBuffering(TailCaches.fixed(disk, 512, 64).source(() -> true));
    append(3, 1_000, 1);
    assertThat(log.isBuffering()).isTrue();

    assertThat(read(0, READ_BYTES).bytes()).isEqualTo(ByteBuffer.wrap(appended.toByteArray()));
  }

  @Test
  void loadIsIgnoredIfTheLogIsTruncatedMeanwhile() {
    openWith(disk, 5, 500);
    Load load = loadOf(2);
    assertThat(load.step()).isTrue();

    log.truncateTo(2);
    appended.reset();
    append(1, 500, 2);
    nowMs += 1_000;
    load.complete();
    load.release();

    assertThat(read(2, READ_BYTES).bytes()).isEqualTo(ByteBuffer.wrap(appended.toByteArray()));
  }

  private Load loadOf(long offset) {
    try {
      log.files().loader().deferring(() -> log.read(offset, READ_BYTES, log.endOffset()));
      throw new AssertionError("the read needs no load");
    } catch (LoadNeeded needed) {
      return needed.load();
    }
  }

  @Test
  void loadWaitsWhileAllMemoryIsPinned() {
    openWith(disk, 5, 500);
    var first = memory.take(MEMORY_BYTES / 4).orElseThrow();
    for (int i = 0; i < 3; i++) {
      assertThat(memory.take(MEMORY_BYTES / 4)).isPresent();
    }
    Load load = loadOf(0);

    assertThat(load.step()).isFalse();
    first.unpin();
    assertThat(load.step()).isTrue();
  }

  @Test
  void repeatedReadAtTheEndFindsNewBatches() {
    openWith(disk, 2, 500);
    assertThat(read(0, READ_BYTES).end()).isEqualTo(4);

    append(1, 500, 1);

    assertThat(read(0, READ_BYTES).end()).isEqualTo(6);
  }

  /** The positions are in the base offset, the length, the leader epoch and a record. */
  @ParameterizedTest
  @ValueSource(ints = {7, 11, 15, 500})
  void changedBatchFailsOnlyTheReadsThatCoverIt(int position) {
    openWith(disk, 5, 1_000);
    disk.flipBit(SEGMENT, (appended.size() / 5 * 3) + position, 0);

    assertThat(read(0, 2_500).end()).isEqualTo(4);
    assertThat(read(4, 1).end()).isEqualTo(6);
    assertThatThrownBy(() -> read(6, 1))
        .isInstanceOfSatisfying(DiskException.class, it -> assertThat(it.isCorrupt()).isTrue());
  }

  @Test
  void changedLengthDoesNotDecideTheSizeOfALoad() {
    openWith(disk, 30, 100_000);
    disk.flipBit(SEGMENT, 9, 5); // adds 2 MiB

    assertThatThrownBy(() -> read(0, 1)).isInstanceOf(DiskException.class);

    assertThat(loadedBytes).isLessThan(MEMORY_BYTES);
  }

  @Test
  void sliceWhoseMemoryIsReusedIsLoadedAgainOnTheReaderThread() {
    openWith(disk, 20, 16_000);
    LogSlice slice = read(2, READ_BYTES);
    var socket = new Socket();

    for (int sent = 0; sent < slice.sizeBytes(); sent += 30_000) {
      socket.send(slice, sent, Math.min(30_000, slice.sizeBytes() - sent));
      reuseMemory();
    }

    assertThat(ByteBuffer.wrap(socket.received.toByteArray())).isEqualTo(contentOf(slice));
    assertThat(socket.suspensions).isGreaterThanOrEqualTo(3);
    assertThat(slice.bytes()).isEqualTo(contentOf(slice));
  }

  @ParameterizedTest
  @ValueSource(strings = {"loaded", "page cache", "tail cache"})
  void batchThatChangesBeforeALateSendIsNotSent(String origin) {
    open(disk);
    if (origin.equals("tail cache")) {
      log.beginBuffering(TailCaches.fixed(disk, 512, 16).source(() -> true));
    }
    append(1, 1_000, 1);
    nowMs += origin.equals("loaded") ? 1_000 : 0;
    LogSlice slice = read(0, READ_BYTES);
    assertThat(loads).isEqualTo(origin.equals("loaded") ? 1 : 0);
    for (int i = 0; i < 20; i++) {
      append(1, 1_000, 1);
      log.flushRecords();
    }
    nowMs += 1_000;
    reuseMemory();
    disk.flipBit(SEGMENT, 500, 0);

    var socket = new Socket();
    assertThatThrownBy(() -> socket.send(slice, 0, slice.sizeBytes()))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("checksum");
    assertThat(socket.received.size()).isZero();
    assertThatThrownBy(slice::bytes).hasMessageContaining("checksum");
  }

  /** Takes all bytes, and is resumed as a connection is. */
  private final class Socket implements FileSink {
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private Runnable resume = () -> {};
    private int suspensions;

    void send(LogSlice slice, int skipped, int count) {
      int target = received.size() + count;
      long end = slice.position() + skipped + count;
      resume =
          () ->
              slice
                  .file()
                  .transferTo(end - target + received.size(), target - received.size(), this);
      resume.run();
      while (!readerThread.isEmpty()) {
        readerThread.remove().run();
      }
      assertThat(received.size()).isEqualTo(target);
    }

    @Override
    public Optional<Executor> suspend() {
      suspensions++;
      return Optional.of(task -> {
        resume.run();
        task.run();
      });
    }

    @Override
    public int write(ByteBuffer source) {
      byte[] bytes = new byte[source.remaining()];
      source.get(bytes);
      received.writeBytes(bytes);
      return bytes.length;
    }

    @Override
    public long transferFrom(FileChannel source, long position, long count) throws IOException {
      throw new IOException("cold records must not be sent from the file");
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }
}
