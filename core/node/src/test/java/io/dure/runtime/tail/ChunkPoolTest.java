package io.dure.runtime.tail;

import static io.dure.runtime.tail.TailCacheTest.content;
import static io.dure.runtime.tail.TailCacheTest.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.segment.BufferedTail;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.SimSpareMemory;
import org.junit.jupiter.api.Test;

/** Tests how a tail cache with eight chunks of its own borrows and returns memory. */
class ChunkPoolTest {
  private static final int CHUNK = 1_024;
  private static final int REGION = 2 * CHUNK;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final SimScheduler time = new SimScheduler();
  private long spareBytes = 1_000L * CHUNK;
  private final SimSpareMemory spare = new SimSpareMemory(REGION, () -> spareBytes);
  private final TailCache cache = TailCaches.of(disk, CHUNK, CHUNK, 8, spare, time);
  private final BufferedTail tail = cache.source(() -> true).begin(disk.open("a"), 0).orElseThrow();
  private long end;
  private boolean isReadBehind = true;

  private void write(int chunks, long pauseMs) {
    for (int i = 0; i < chunks; i++) {
      append(CHUNK);
      tail.flush();
      if (isReadBehind) {
        tail.holds(Math.max(0, end - 6 * CHUNK), 1);
      }
      pass(pauseMs);
    }
  }

  private void append(int bytes) {
    assertThat(tail.append(end, content(end, end + bytes))).isTrue();
    end += bytes;
  }

  private void pass(long ms) {
    time.runForMs(ms);
  }

  @Test
  void recordsOfTheLastMinuteStayInMemory() {
    write(300, 1_000);
    assertThat(tail.holds(end - (59 * CHUNK), 59 * CHUNK)).isTrue();
    assertThat(spare.lentBytes()).isLessThan(62L * CHUNK);
  }

  @Test
  void nothingIsBorrowedForReadersAtTheEnd() {
    isReadBehind = false;
    for (int i = 0; i < 100; i++) {
      write(1, 10);
      assertThat(tail.holds(end - CHUNK, CHUNK)).isTrue();
    }
    assertThat(spare.lentBytes()).isZero();
  }

  @Test
  void nothingIsBorrowedBecauseOfTheReadersOfAnotherLog() {
    BufferedTail other = cache.source(() -> true).begin(disk.open("b"), 0).orElseThrow();
    assertThat(other.append(0, content(0, CHUNK))).isTrue();
    other.flush();
    isReadBehind = false;
    write(20, 10);
    assertThat(other.holds(0, 1)).isFalse();
    other.holds(0, 1);
    write(100, 10);
    assertThat(spare.lentBytes()).isZero();
  }

  @Test
  void memoryIsReturnedWhenNoReaderIsBehindAnyMore() {
    write(100, 1_000);
    assertThat(spare.lentBytes()).isPositive();
    isReadBehind = false;
    write((int) (ChunkPool.BORROW_MS / 1_000) + 10, 1_000);
    assertThat(spare.lentBytes()).isZero();
  }

  @Test
  void slowLogBorrowsNothing() {
    write(30, ChunkPool.KEEP_MS);
    assertThat(spare.lentBytes()).isZero();
    assertThat(tail.holds(end - (7 * CHUNK), 7 * CHUNK)).isTrue();
  }

  @Test
  void oldestRecordsAreEvictedWhenNoMoreMemoryIsLent() {
    spareBytes = 10L * CHUNK;
    write(100, 10);
    assertThat(tail.holds(end - (18 * CHUNK), 18 * CHUNK)).isTrue();
    assertThat(tail.holds(end - (19 * CHUNK), 1)).isFalse();
  }

  @Test
  void memoryIsReturnedAMinuteAfterABurst() {
    write(100, 0);
    pass(ChunkPool.KEEP_MS - ChunkPool.REVIEW_MS);
    assertThat(tail.holds(0, end)).isTrue();
    pass(3 * ChunkPool.REVIEW_MS);
    assertThat(spare.lentBytes()).isZero();
    assertThat(read(tail, 0, end)).isEqualTo(content(0, end));
  }

  @Test
  void memoryIsReturnedWhileASlowerLogContinues() {
    write(100, 0);
    write(10, ChunkPool.KEEP_MS / 2);
    assertThat(spare.lentBytes()).isZero();
  }

  @Test
  void machineGetsItsMemoryBackAtTheNextReview() {
    write(100, 0);
    spareBytes = 20L * CHUNK;
    pass(2 * ChunkPool.REVIEW_MS);
    assertThat(spare.lentBytes()).isEqualTo(spareBytes);
    assertThat(read(tail, 0, end)).isEqualTo(content(0, end));
  }

  @Test
  void regionWithUnwrittenBytesIsReturnedOnlyAfterTheirWrite() {
    write(100, 0);
    append(CHUNK);
    spareBytes = 0;
    pass(2 * ChunkPool.REVIEW_MS);
    assertThat(spare.lentBytes()).isEqualTo(REGION);
    tail.flush();
    pass(2 * ChunkPool.REVIEW_MS);
    assertThat(spare.lentBytes()).isZero();
    assertThat(read(tail, 0, end)).isEqualTo(content(0, end));
  }

  /** Otherwise a slow disk would keep memory that the machine needs back. */
  @Test
  void borrowedMemoryDoesNotRaiseTheLimitOfUnwrittenBytes() {
    write(100, 0);
    append(8 * CHUNK);
    assertThat(tail.append(end, content(end, end + 1))).isFalse();
  }
}
