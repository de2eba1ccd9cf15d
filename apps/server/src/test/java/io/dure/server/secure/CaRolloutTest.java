package io.dure.server.secure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CaRolloutTest {
  @Test
  void requestIsRepeatedUntilTheBrokersHaveReconnected() {
    var attempts = new AtomicInteger();

    assertThat(
            CaRollout.firstResponse(
                _ -> Optional.of(attempts.incrementAndGet()).filter(it -> it == 8), 20, 20_000))
        .contains(8);
  }

  @Test
  void requestWithoutAResponseEndsAtTheTimeout() {
    assertThat(CaRollout.firstResponse(_ -> Optional.empty(), 10, 50)).isEmpty();
  }
}
