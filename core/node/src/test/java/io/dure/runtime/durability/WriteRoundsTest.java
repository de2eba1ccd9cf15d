package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs a producer that replaces each completed request, against a device with a fixed latency. */
class WriteRoundsTest {
  private static final int IN_FLIGHT = 5;
  private static final int TURNAROUND_US = 300;

  private final SimScheduler time = new SimScheduler();
  private final SimLoop loop = new SimLoop(time);
  private final WriteRounds rounds = new WriteRounds(loop, time::nowMs, () -> false);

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
      rounds.add(this::write);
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
