package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs one log, which has one write in progress at a time, on a device that takes 5 ms for each.
 */
class DirectRoundsTest {
  private static final int WRITE_MS = 5;

  private final SimScheduler time = new SimScheduler();
  private final SimLoop loop = new SimLoop(time);
  private final DirectRounds rounds = new DirectRounds(loop, () -> time.nowUs() * 1_000);
  private final List<Integer> batchesPerWrite = new ArrayList<>();
  private final List<Long> waitsMs = new ArrayList<>();
  private IntConsumer onAcknowledged = _ -> {};
  private int batchBytes = 16_000;
  private int unwritten;
  private boolean awaitsRound;
  private boolean isDue;
  private boolean isWriting;

  private void append() {
    unwritten++;
    rounds.onAppended(batchBytes);
    if (!awaitsRound) {
      awaitsRound = true;
      long sinceMs = time.nowMs();
      rounds.add(() -> {
        waitsMs.add(time.nowMs() - sinceMs);
        awaitsRound = false;
        isDue = true;
        write();
      });
    }
  }

  private void write() {
    if (isWriting || !isDue || unwritten == 0) {
      return;
    }
    int batches = unwritten;
    batchesPerWrite.add(batches);
    unwritten = 0;
    isDue = false;
    isWriting = true;
    loop.schedule(
        WRITE_MS,
        rounds.onWriteStarted(
            (long) batches * batchBytes,
            () -> {
              isWriting = false;
              onAcknowledged.accept(batches);
              write();
            }));
  }

  private void startProducerWithFiveRequests() {
    onAcknowledged =
        count ->
            IntStream.range(0, count)
                .forEach(i -> time.afterUs(300L * (i + 1), () -> loop.execute(this::append)));
    onAcknowledged.accept(5);
    time.runForMs(10_000);
    batchesPerWrite.clear();
    waitsMs.clear();
  }

  @Test
  void eachWriteCoversAllRequestsOfAProducerThatWaitsForTheDevice() {
    startProducerWithFiveRequests();
    time.runForMs(1_000);

    assertThat(batchesPerWrite).hasSizeGreaterThan(140).containsOnly(5);
  }

  @Test
  void largeAppendsDoNotWait() {
    batchBytes = DirectRounds.LARGE_WRITE_BYTES;
    startProducerWithFiveRequests();
    time.runForMs(1_000);

    assertThat(waitsMs).containsOnly(0L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4, 7, 50})
  void steadyLoadHardlyEverWaits(int intervalMs) {
    batchBytes = 4_000;
    for (int ms = 0; ms < 60_000; ms += intervalMs) {
      loop.schedule(ms, this::append);
    }
    time.runForMs(60_000);

    assertThat(waitsMs.stream().filter(it -> it > 0).count()).isLessThan(waitsMs.size() / 100);
  }

  @Test
  void stuckWriteOfAnotherLogDelaysOnlyAFewRounds() {
    startProducerWithFiveRequests();
    rounds.onWriteStarted(1, () -> {});
    time.runForMs(20_000);

    assertThat(waitsMs)
        .filteredOn(it -> it > 0)
        .hasSizeBetween(1, 40)
        .allMatch(it -> it <= DirectRounds.MAX_WAIT_MS);
  }
}
