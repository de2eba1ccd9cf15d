package io.dure.runtime.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.StoredFile;
import io.dure.log.segment.BufferedTail;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.SpareMemory;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TailCacheTest {
  private static final int CHUNK = 1_024;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final TailCache cache = TailCaches.fixed(disk, CHUNK, 8);

  /** Returns bytes that depend on their position in the file and are never zero. */
  static ByteBuffer content(long from, long to) {
    ByteBuffer bytes = ByteBuffer.allocate((int) (to - from));
    for (long at = from; at < to; at++) {
      bytes.put((byte) (1 + (at % 251)));
    }
    return bytes.flip();
  }

  private BufferedTail begin(String name, int existingBytes) {
    DiskFile file = disk.open(name);
    file.write(0, content(0, existingBytes));
    disk.flushDirectory("");
    return cache.source(() -> true).begin(file, existingBytes).orElseThrow();
  }

  private static void append(BufferedTail tail, long from, long to) {
    assertThat(tail.append(from, content(from, to))).isTrue();
  }

  static ByteBuffer read(DiskFile file, long from, long to) {
    ByteBuffer bytes = ByteBuffer.allocate((int) (to - from));
    assertThat(file.read(from, bytes)).isEqualTo(bytes.capacity());
    return bytes.flip();
  }

  private static ByteBuffer sent(DiskFile file, long from, long to) {
    var out = new ByteArrayOutputStream();
    for (long at = from; at < to; ) {
      at += file.transferTo(at, to - at, Channels.newChannel(out));
    }
    return ByteBuffer.wrap(out.toByteArray());
  }

  @Test
  void stalledFileDoesNotBlockAppends() throws IOException {
    BufferedTail tail = begin("a", 0);
    append(tail, 0, 100);
    var written = ByteBuffer.allocate(100);
    try (ExecutorService loop = Executors.newSingleThreadExecutor();
        var stalled =
            new ObservedFile(bytes -> {
              assertThat(loop.submit(() -> append(tail, 100, 200)))
                  .succeedsWithin(Duration.ofSeconds(10));
              written.put(bytes);
            })) {
      assertThat(tail.transferTo(0, 100, stalled)).isEqualTo(100);
    }
    assertThat(written.flip()).isEqualTo(content(0, 100));
  }

  private static void assertHoldsOnly(ByteBuffer file, int bytes) {
    assertThat(file.slice(0, bytes)).isEqualTo(content(0, bytes));
    int rest = file.limit() - bytes;
    assertThat(file.slice(bytes, rest)).isEqualTo(ByteBuffer.allocate(rest));
  }

  @Test
  void fileWithBlocksAllocatedAheadKeepsPaddingThatCanBeTrimmed() {
    BufferedTail tail = begin("a", 0);
    int end = 0;
    for (; end < 300 * CHUNK; end += CHUNK) {
      append(tail, end, end + CHUNK);
      tail.flush();
    }
    append(tail, end, end + CHUNK);

    assertThat(tail.stop().size()).isEqualTo(end + CHUNK + 1);
    assertHoldsOnly(ByteBuffer.wrap(disk.contents("a")), end + CHUNK);
  }

  @Test
  void appendsReachTheFileWithTheFlushAndAreReadableBefore() {
    BufferedTail tail = begin("a", 700);
    append(tail, 700, 3_000);
    assertThat(disk.contents("a")).hasSize(700);
    assertThat(tail.size()).isEqualTo(3_000);
    assertThat(read(tail, 100, 3_000)).isEqualTo(content(100, 3_000));
    assertThat(sent(tail, 100, 2_900)).isEqualTo(content(100, 2_900));

    tail.flush();
    assertHoldsOnly(disk.durableFile("a").orElseThrow(), 3_000);
  }

  @Test
  void appendsCountAsUnwrittenUntilTheyAreFlushedMovedOrDiscarded() {
    BufferedTail first = begin("a", 700);
    BufferedTail second = begin("b", 0);
    append(first, 700, 1_000);
    append(second, 0, 50);
    assertThat(cache.unwrittenBytes()).isEqualTo(350);
    first.flush();
    assertThat(cache.unwrittenBytes()).isEqualTo(50);
    append(first, 1_000, 1_020);
    first.stop();
    assertThat(cache.unwrittenBytes()).isEqualTo(50);
    disk.failWrites("b");
    second.close();
    assertThat(cache.unwrittenBytes()).isZero();
  }

  @Test
  void bytesOfTwoDirectPeriodsStayInMemoryAroundThoseInThePageCache() {
    BufferedTail first = begin("a", 100);
    append(first, 100, 1_500);
    DiskFile file = first.stop();
    file.write(1_500, content(1_500, 1_700));
    BufferedTail second = cache.source(() -> true).begin(file, 1_700).orElseThrow();
    append(second, 1_700, 3_000);

    assertThat(second.holds(100, 1_400)).isTrue();
    assertThat(second.holds(1_700, 1_300)).isTrue();
    assertThat(second.holds(1_400, 400)).isFalse();
    assertThat(read(second, 0, 3_000)).isEqualTo(content(0, 3_000));
    assertThat(sent(second, 0, 3_000)).isEqualTo(content(0, 3_000));
  }

  @Test
  void truncatedBytesAreNotReadFromMemory() {
    BufferedTail tail = begin("a", 0);
    append(tail, 0, 3_000);
    DiskFile file = tail.stop();
    file.resize(1_500);
    assertThat(file.size()).isEqualTo(1_500);
    assertThat(file.read(1_500, ByteBuffer.allocate(100))).isZero();
  }

  @Test
  void replicaWithoutConsumersDoesNotEvictTheRecordsOfOthers() {
    BufferedTail leader = begin("a", 0);
    append(leader, 0, 4 * CHUNK);
    leader.flush();
    BufferedTail follower = cache.source(() -> false).begin(disk.open("b"), 0).orElseThrow();
    for (int end = 0; end < 20 * CHUNK; end += CHUNK) {
      append(follower, end, end + CHUNK);
      follower.flush();
    }
    assertThat(leader.holds(0, 4 * CHUNK)).isTrue();
    assertThat(read(follower, 0, 20 * CHUNK)).isEqualTo(content(0, 20 * CHUNK));
  }

  @Test
  void chunkIsNotReusedWhileItIsSent() throws IOException {
    BufferedTail tail = begin("a", 0);
    append(tail, 0, CHUNK);
    tail.flush();
    var written = ByteBuffer.allocate(CHUNK);
    try (var slow =
        new ObservedFile(bytes -> {
          for (int end = CHUNK; end < 20 * CHUNK; end += CHUNK) {
            append(tail, end, end + CHUNK);
            tail.flush();
          }
          written.put(bytes);
        })) {
      assertThat(tail.transferTo(0, CHUNK, slow)).isEqualTo(CHUNK);
    }
    assertThat(tail.holds(0, 1)).isFalse();
    assertThat(written.flip()).isEqualTo(content(0, CHUNK));
  }

  @Test
  void lastBlockIsPaddedWithZerosAlthoughItsMemoryIsReused() {
    BufferedTail tail = begin("a", 0);
    for (int end = 0; end < 30_000; end += 333) {
      append(tail, end, end + 333);
      tail.flush();
      assertHoldsOnly(disk.durableFile("a").orElseThrow(), end + 333);
    }
  }

  @Test
  void newestBytesAreReadFromMemoryAndOlderOnesFromTheFile() {
    BufferedTail tail = begin("a", 0);
    for (int end = 0; end < 20_000; end += 2_000) {
      append(tail, end, end + 2_000);
      tail.flush();
    }
    assertThat(read(tail, 15_000, 20_000)).isEqualTo(content(15_000, 20_000));
    assertThat(disk.bytesRead("a").isEmpty()).isTrue();
    assertThat(tail.holds(15_000, 5_000)).isTrue();
    assertThat(tail.holds(10_000, 10_000)).isFalse();
    assertThat(sent(tail, 0, 20_000)).isEqualTo(content(0, 20_000));
  }

  @Test
  void unwrittenBytesAreNeverEvicted() {
    BufferedTail full = begin("a", 0);
    BufferedTail other = begin("b", 0);
    append(full, 0, 7 * CHUNK);
    assertThat(other.append(0, content(0, 2 * CHUNK))).isFalse();
    assertThat(read(full, 0, 7 * CHUNK)).isEqualTo(content(0, 7 * CHUNK));

    full.flush();
    append(other, 0, 2 * CHUNK);
  }

  @Test
  void cacheLimitsTheNumberOfLogsAndReusesTheMemoryOfStoppedOnes() {
    for (int round = 0; round < 20; round++) {
      String prefix = round + "-";
      List<BufferedTail> tails = IntStream.range(0, 4).mapToObj(i -> begin(prefix + i, 0)).toList();
      assertThat(cache.source(() -> true).begin(disk.open("other"), 0)).isEmpty();
      append(tails.getFirst(), 0, 5 * CHUNK);
      tails.getFirst().stop();
      tails.forEach(BufferedTail::close);
    }
    assertThat(cache.logs()).isZero();
  }

  @Test
  void logsOfAllRatesShareTheMemoryWithoutMixingTheirBytes() {
    TailCache shared =
        TailCaches.of(disk, CHUNK, 8 * CHUNK, 128, SpareMemory.NONE, new SimScheduler());
    List<BufferedTail> tails =
        IntStream.range(0, 6)
            .mapToObj(i -> shared.source(() -> true).begin(disk.open("f" + i), 0).orElseThrow())
            .toList();
    long[] ends = new long[tails.size()];
    var random = new Random(1);
    for (int step = 0; step < 2_000; step++) {
      int log = random.nextInt(tails.size());
      long from = ends[log];
      ends[log] += 1 + random.nextInt(100 << log);
      append(tails.get(log), from, ends[log]);
      tails.get(step % tails.size()).flush();
    }
    for (int log = 0; log < tails.size(); log++) {
      assertThat(read(tails.get(log), 0, ends[log])).isEqualTo(content(0, ends[log]));
    }
  }

  @Test
  void stopMovesUnwrittenBytesToThePageCache() {
    BufferedTail tail = begin("a", 10);
    append(tail, 10, 2_000);
    tail.stop();
    assertThat(tail.append(2_000, content(2_000, 2_001))).isFalse();
    disk.crashProcess();
    assertThat(ByteBuffer.wrap(disk.contents("a"))).isEqualTo(content(0, 2_000));
  }

  @Test
  void overwrittenBytesAreNotRestoredFromMemory() {
    BufferedTail tail = begin("a", 100);
    append(tail, 100, 200);
    tail.write(50, ByteBuffer.allocate(1));
    tail.flush();
    ByteBuffer expected = content(0, 200).put(50, (byte) 0);
    assertThat(disk.durableFile("a")).contains(expected);
    assertThat(read(tail, 0, 200)).isEqualTo(expected);
  }

  @Test
  void failedWriteKeepsTheAppendsReadableUntilTheFileIsClosed() {
    BufferedTail tail = begin("a", 0);
    append(tail, 0, 2_000);
    disk.failWrites("a");
    assertThatThrownBy(tail::flush).isInstanceOf(DiskException.class);
    assertThatThrownBy(tail::stop).isInstanceOf(DiskException.class);
    assertThat(read(tail, 0, 2_000)).isEqualTo(content(0, 2_000));
    tail.close();
    assertThat(cache.logs()).isZero();
  }

  /** The simulator has one thread and no page cache, so this test uses real ones. */
  @Test
  @Tag("slow")
  void concurrentAppendsFlushesAndReadsAgreeOnARealDisk(@TempDir Path directory) throws Exception {
    int total = 12 << 20;
    ByteBuffer all = content(0, total);
    try (FileDisk real = FileDisk.open(directory);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        DiskFile file = real.open("a")) {
      assumeTrue(real.directBlockBytes().isPresent(), "the file system supports direct I/O");
      BufferedTail.Source small = TailCaches.fixed(real, 64 << 10, 8).source(() -> true);
      var current = new AtomicReference<>(small.begin(file, 0).orElseThrow());
      var end = new AtomicInteger();
      var done = new AtomicBoolean();
      Future<?> flusher =
          threads.submit(() -> {
            while (!done.get()) {
              current.get().flush();
            }
          });
      Future<?> reader =
          threads.submit(() -> {
            for (var random = new Random(1); !done.get(); ) {
              int to = end.get();
              int from = Math.max(0, to - random.nextInt(1 << 20));
              assertThat(read(current.get(), from, to)).isEqualTo(all.slice(from, to - from));
            }
          });
      try {
        for (var random = new Random(2); end.get() < total; ) {
          int at = end.get();
          ByteBuffer next = all.slice(at, Math.min(total - at, random.nextInt(20_000)));
          if (current.get().append(at, next)) {
            end.addAndGet(next.remaining());
          } else if (random.nextInt(4) > 0) {
            current.get().flush();
          } else {
            DiskFile stopped = current.get().stop();
            current.set(small.begin(stopped, at).orElseThrow());
          }
        }
      } finally {
        done.set(true);
      }
      flusher.get();
      reader.get();
      current.get().flush();
      assertThat(read(file, 0, total)).as("through the page cache").isEqualTo(all);
      try (StoredFile stored = real.openStored("a").orElseThrow()) {
        ByteBuffer onDevice = ByteBuffer.allocate((int) file.size());
        stored.read(0, onDevice);
        assertHoldsOnly(onDevice.flip(), total);
      }
      current.get().stop();
    }
  }
}
