package io.dure.runtime.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Rng;
import io.dure.log.FlushTicket;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.segment.BufferedTail;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.loop.FlushQueue;
import io.dure.sim.SimAsyncWrites;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the flushes of a {@link CachedTail} that no thread waits for. */
class AsyncFlushTest {
  private enum Outcome {
    DURABLE,
    NEEDS_THREAD
  }

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final ArrayDeque<Runnable> inDevice = new ArrayDeque<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private boolean declines;
  private final BufferedTail.Source cache = newCache();
  private final DiskFile file = disk.open("a");

  private BufferedTail.Source newCache() {
    FlushQueue device =
        (work, _, done) ->
            inDevice.add(() -> {
              work.run();
              done.run();
            });
    var decisions =
        new Rng() {
          @Override
          public int below(int bound) {
            return declines ? 0 : 1;
          }

          @Override
          public long nextLong() {
            return 0;
          }
        };
    return TailCaches.fixed(
            disk, 1_024, 32, new SimAsyncWrites(disk, device, Runnable::run, decisions))
        .source(() -> true);
  }

  private static ByteBuffer text(String letter, int count) {
    return StandardCharsets.US_ASCII.encode(letter.repeat(count));
  }

  /** Returns a tail with 600 durable bytes, whose next 600 bytes are being written. */
  private BufferedTail tailWithWriteInProgress() {
    disk.flushDirectory("");
    BufferedTail tail = cache.begin(file, 0).orElseThrow();
    tail.append(0, text("a", 600));
    tail.flush();
    tail.append(600, text("b", 600));
    flushAsync(tail);
    assertThat(outcomes).isEmpty();
    return tail;
  }

  private void flushAsync(BufferedTail tail) {
    tail.flushAsync(() -> outcomes.add(Outcome.DURABLE), () -> outcomes.add(Outcome.NEEDS_THREAD));
  }

  private void runAsync(FlushTicket ticket) {
    ticket.runAsync(() -> outcomes.add(Outcome.DURABLE), () -> outcomes.add(Outcome.NEEDS_THREAD));
  }

  private String durable() {
    return StandardCharsets.US_ASCII.decode(disk.durableFile("a").orElseThrow()).toString().trim();
  }

  @Test
  void appendsDuringAWriteBecomeDurableWithTheNextOne() {
    BufferedTail tail = tailWithWriteInProgress();
    tail.append(1_200, text("c", 100));
    inDevice.remove().run();
    assertThat(outcomes).containsExactly(Outcome.DURABLE);
    assertThat(durable()).isEqualTo("a".repeat(600) + "b".repeat(600));

    flushAsync(tail);
    inDevice.remove().run();
    assertThat(outcomes).containsExactly(Outcome.DURABLE, Outcome.DURABLE);
    assertThat(durable()).hasSize(1_300).endsWith("b" + "c".repeat(100));
  }

  @Test
  void earlierBytesThatAreNotFlushedNeedAThread() {
    BufferedTail tail = cache.begin(file, 0).orElseThrow();
    tail.append(0, text("a", 2_000));
    disk.failFlushAfter(0);
    assertThatThrownBy(tail::flush).isInstanceOf(DiskException.class);
    tail.append(2_000, text("b", 100));
    flushAsync(tail);
    assertThat(outcomes).containsExactly(Outcome.NEEDS_THREAD);
  }

  @Test
  void writeInProgressDoesNotOverwriteALaterChange() {
    BufferedTail tail = tailWithWriteInProgress();
    tail.write(1_100, text("x", 200));
    inDevice.remove().run();
    tail.flush();
    assertThat(durable()).isEqualTo("a".repeat(600) + "b".repeat(500) + "x".repeat(200));
  }

  @Test
  void writeInProgressDoesNotOverwriteALaterFlush() {
    BufferedTail tail = tailWithWriteInProgress();
    tail.append(1_200, text("c", 600));
    tail.flush();
    inDevice.remove().run();
    assertThat(outcomes).containsExactly(Outcome.DURABLE);
    assertThat(durable()).isEqualTo("a".repeat(600) + "b".repeat(600) + "c".repeat(600));
  }

  @Test
  void failedWriteIsReportedAndNotRetried() {
    BufferedTail tail = tailWithWriteInProgress();
    disk.failFlushAfter(0);
    inDevice.remove().run();
    assertThat(outcomes).containsExactly(Outcome.NEEDS_THREAD);
    assertThatThrownBy(tail::flush).isInstanceOf(DiskException.class);
  }

  @Test
  void declinedWriteIsRepeatedByAThread() {
    BufferedTail tail = tailWithWriteInProgress();
    inDevice.remove().run();
    declines = true;
    tail.append(1_200, text("c", 600));
    flushAsync(tail);
    inDevice.remove().run();
    assertThat(outcomes).containsExactly(Outcome.DURABLE, Outcome.NEEDS_THREAD);
    tail.flush();
    assertThat(durable()).hasSize(1_800);
  }

  @Test
  void flushThatIncludesAnotherFileNeedsAThread() {
    PartitionLog log = PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
    log.beginBuffering(cache);
    FlushTicket first = append(log, 0);
    first.run();
    log.flushed(first);

    FlushTicket sameEpoch = append(log, 0);
    runAsync(sameEpoch);
    inDevice.remove().run();
    log.flushed(sameEpoch);
    runAsync(append(log, 1));
    assertThat(outcomes).containsExactly(Outcome.DURABLE, Outcome.NEEDS_THREAD);
  }

  private static FlushTicket append(PartitionLog log, int epoch) {
    ByteBuffer batch =
        new BatchBuilder().add(Optional.empty(), Optional.of(new byte[20]), 1).build();
    log.appendAsLeader(batch, epoch, 1);
    return log.beginFlush();
  }
}
