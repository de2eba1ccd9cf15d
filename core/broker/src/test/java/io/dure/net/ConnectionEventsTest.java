package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.wire.ClientActivity;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests when a delayed fetch is completed early. */
class ConnectionEventsTest {
  private static final int TEN_SECONDS = 10_000;

  private final ConnectionEvents connectionEvents =
      new ConnectionEvents(() -> ClientActivity.NONE, _ -> 0, () -> {}, () -> {}, _ -> {}, () -> 0);
  private int early;

  /** Sends a fetch followed by another request, and returns whether the fetch completed early. */
  private boolean sendFetchAndCheckEarlyCompletion(long nowMs) {
    int before = early;
    connectionEvents.whenAwaited(() -> early++);
    connectionEvents.onRequestBlocked(nowMs);
    connectionEvents.onAllCompleted();
    return early > before;
  }

  @Test
  void heldConnectionResumesOnlyWhenReleased() {
    var resumes = new AtomicInteger();
    var events =
        new ConnectionEvents(
            () -> ClientActivity.NONE,
            _ -> 0,
            () -> {},
            resumes::incrementAndGet,
            _ -> {},
            () -> 0);

    Runnable release = events.holdLaterRequests();
    events.setBacklogged(false);
    assertThat(events.isBacklogged()).isTrue();

    release.run();
    assertThat(events.isBacklogged()).isFalse();
    assertThat(resumes).hasValue(1);
  }

  @Test
  void shortBurstOfRequestsCompletesEveryFetchEarly() {
    for (int i = 0; i < 3; i++) {
      assertThat(sendFetchAndCheckEarlyCompletion(i)).isTrue();
    }
  }

  /** kafka-clients 2.8 requests the metadata of a deleted topic at this rate. */
  @Test
  void earlyCompletionsAreLimitedToOnePerFiveSeconds() {
    for (long now = -TEN_SECONDS; now < 0; now += 100) {
      sendFetchAndCheckEarlyCompletion(now);
    }
    early = 0;

    for (long now = 0; now < TEN_SECONDS; now += 100) {
      sendFetchAndCheckEarlyCompletion(now);
    }

    assertThat(early).isEqualTo(2);
  }

  @Test
  void disconnectCompletesFetchEvenWhenLimitIsReached() {
    while (sendFetchAndCheckEarlyCompletion(0)) {}
    connectionEvents.whenAwaited(() -> early++);
    early = 0;

    connectionEvents.end();

    assertThat(early).isEqualTo(1);
  }

  @Test
  void clientIsPromptedOnceForEachLaterFailure() {
    assertThat(connectionEvents.tryPromptRefresh(-5)).isTrue();
    assertThat(connectionEvents.tryPromptRefresh(-5)).isFalse();
    assertThat(connectionEvents.tryPromptRefresh(7)).isTrue();
    assertThat(connectionEvents.tryPromptRefresh(-5)).isFalse();
  }
}
