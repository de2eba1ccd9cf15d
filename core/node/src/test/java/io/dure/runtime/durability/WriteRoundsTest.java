package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.dure.base.DiskException;
import io.dure.runtime.loop.ManualFlushes;
import io.dure.runtime.storage.LogFileTask;
import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a producer that replaces each completed request, against a device with a fixed latency. */
class WriteRoundsTest {
  private static final int IN_FLIGHT = 5;
  private static final int TURNAROUND_US = 300;

  private final SimScheduler time = new SimScheduler();
  private final SimLoop loop = new SimLoop(time);
  private final ManualFlushes flushes = new ManualFlushes();
  private final WriteRounds rounds = new WriteRounds(loop, flushes, time::nowMs, () -> false);

  /** The number of requests in each write. */
  private final List<Integer> writes = new ArrayList<>();

  private int requestBytes = WriteRounds.LARGE_BYTES;
  private int writeUs = 20_000;
  private boolean isReplacing = true;
  private int waiting;
  private int completed;
  private int sent;

  private void sendAfter(long us) {
    sent++;
    time.afterUs(us, () -> loop.execute(this::onRequest));
  }

  private void onRequest() {
    rounds.onAppended(requestBytes);
    if (waiting++ == 0) {
      rounds.add(new WaitingLog(requestBytes, _ -> write()));
    }
  }

  private void write() {
    int requests = waiting;
    waiting = 0;
    writes.add(requests);
    Runnable ended = rounds.onWrite();
    time.afterUs(writeUs, () -> loop.execute(() -> onWritten(requests, ended)));
  }

  private void onWritten(int requests, Runnable ended) {
    completed += requests;
    for (int i = 1; isReplacing && i <= requests; i++) {
      sendAfter((long) i * TURNAROUND_US);
    }
    ended.run();
  }

  private List<Integer> lastWrites() {
    for (int i = 0; i < IN_FLIGHT; i++) {
      sendAfter(i * (writeUs + 10L * TURNAROUND_US) / IN_FLIGHT);
    }
    time.runForMs(5_000);
    return writes.subList(writes.size() - 20, writes.size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          256                     | 256
          255                     | ''
          128 127 63              | ''
          128 128 63              | 128 128
          64 64 64 64             | 64 64 64 64
          """)
  void largePiecesSkipTheJournalIfTogetherTheyPayForACommit(String waitingKib, String skippingKib) {
    var skipping = new StringJoiner(" ");
    loop.execute(() -> {
      for (String kib : waitingKib.split(" ")) {
        rounds.add(
            new WaitingLog(
                Integer.parseInt(kib) << 10,
                skips -> {
                  if (skips) {
                    skipping.add(kib);
                  }
                }));
      }
    });
    time.runForMs(1);

    assertThat(skipping).hasToString(skippingKib);
  }

  @Test
  void allLogsOfARoundAreWrittenBeforeTheFirstIsSynced() {
    List<String> steps = new ArrayList<>();
    loop.execute(() -> {
      for (String log : List.of("a", "b")) {
        rounds.add(
            new WaitingLog(
                1,
                _ ->
                    rounds.flush(
                        () -> steps.add("write " + log),
                        () -> steps.add("sync " + log),
                        () -> steps.add("done " + log))));
      }
    });
    time.runForMs(1);
    flushes.runAll();
    time.runForMs(1);

    assertThat(steps).containsExactly("write a", "write b", "sync a", "sync b", "done a", "done b");
  }

  @Test
  void taskWhoseWriteHasFailedDoesNotSync() {
    var task = new LogFileTask(() -> fail("a sync would not report the lost write"));

    task.prepare(() -> {
      throw DiskException.corrupt("the write has failed");
    });
    task.run();

    assertThat(task.failure()).isPresent();
  }

  @Test
  void writeToASlowDeviceCoversAllRequestsInFlight() {
    assertThat(lastWrites()).containsOnly(IN_FLIGHT);
  }

  @Test
  void writesToAFastDeviceOverlap() {
    writeUs = 500;
    assertThat(lastWrites()).doesNotContain(IN_FLIGHT);
  }

  @Test
  void smallRequestsDoNotWaitForOthers() {
    requestBytes = 100;
    assertThat(lastWrites()).doesNotContain(IN_FLIGHT);
  }

  @Test
  void pauseEndsWhenNoMoreRequestsArrive() {
    lastWrites();
    isReplacing = false;
    sendAfter(writeUs / 2);
    time.runForMs(100);
    assertThat(completed).isEqualTo(sent);
  }
}
