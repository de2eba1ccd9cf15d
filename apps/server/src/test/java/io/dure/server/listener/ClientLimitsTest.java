package io.dure.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientLimitsTest {
  @Test
  void startupOverridesKeepUpToTenConnections() {
    InetAddress omitted = InetAddress.ofLiteral("127.0.0.1");
    InetAddress blocked = InetAddress.ofLiteral("127.0.0.2");
    InetAddress lowered = InetAddress.ofLiteral("127.0.0.3");
    InetAddress neverAdmitted = InetAddress.ofLiteral("127.0.0.4");
    var overrides = new HashMap<>(Map.of(blocked, 0, lowered, 20));

    ClientLimits.keepAdmitted(
        Map.of(omitted, 100, blocked, 3, lowered, 100, neverAdmitted, 0), 0, overrides);

    assertThat(overrides).isEqualTo(Map.of(omitted, 10, blocked, 3, lowered, 20));
  }
}
