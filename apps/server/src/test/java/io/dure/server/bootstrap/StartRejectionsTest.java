package io.dure.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import org.junit.jupiter.api.Test;

class StartRejectionsTest {
  private static final Endpoint PEER = new Endpoint("h", 1);
  private static final long LATE_MS = StartRejections.GRACE_MS;

  private final StartRejections rejections = new StartRejections();

  private void reject(int attempts) {
    for (int i = 0; i < attempts; i++) {
      rejections.onRejected(PEER, "wrong password", i);
    }
  }

  @Test
  void persistentRejectionFailsStartupWithReason() {
    reject(3);

    assertThatNoException().isThrownBy(() -> rejections.check(1, LATE_MS - 1));
    assertThatThrownBy(() -> rejections.check(1, LATE_MS))
        .hasMessageContainingAll("h:1", "wrong password");
  }

  @Test
  void singleRejectionIsIgnored() {
    reject(1);

    assertThatNoException().isThrownBy(() -> rejections.check(1, LATE_MS));
  }

  @Test
  void acceptanceClearsEarlierRejections() {
    reject(3);
    rejections.onAccepted(PEER);

    assertThatNoException().isThrownBy(() -> rejections.check(1, LATE_MS));
  }

  @Test
  void rejectionByMinorityDoesNotFailStartup() {
    reject(3);

    assertThatNoException().isThrownBy(() -> rejections.check(2, LATE_MS));
  }
}
