package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a waiting fetch is answered early. */
class ConnectionEventsTest {
  private static final int TEN_SECONDS = 10_000;

  private final ConnectionEvents connectionEvents = new ConnectionEvents(_ -> 0, () -> {});
  private int early;

  /** Sends a fetch and another request behind it. */
  private boolean isAnsweredEarly(long nowMs) {
    int before = early;
    connectionEvents.whenAwaited(() -> early++);
    connectionEvents.awaited(nowMs);
    connectionEvents.onAnswered();
    return early > before;
  }

  @Test
  void aFewRequestsInSuccessionAreAllAnsweredEarly() {
    for (int i = 0; i < 3; i++) {
      assertThat(isAnsweredEarly(i)).isTrue();
    }
  }

  /** kafka-clients 2.8 asks like this for the metadata of a deleted topic. */
  @Test
  void tenRequestsASecondGetOneEarlyAnswerInFiveSeconds() {
    for (long now = -TEN_SECONDS; now < 0; now += 100) {
      isAnsweredEarly(now);
    }
    early = 0;

    for (long now = 0; now < TEN_SECONDS; now += 100) {
      isAnsweredEarly(now);
    }

    assertThat(early).isEqualTo(2);
  }

  @Test
  void aFetchEndsWithItsConnectionAlsoWithoutEarlyAnswersLeft() {
    while (isAnsweredEarly(0)) {}
    connectionEvents.whenAwaited(() -> early++);
    early = 0;

    connectionEvents.end();

    assertThat(early).isEqualTo(1);
  }
}
