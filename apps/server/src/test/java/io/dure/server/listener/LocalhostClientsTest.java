package io.dure.server.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.ConfigException;
import io.dure.server.config.Config;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verifies which clients are given {@code localhost} as the broker's address. */
class LocalhostClientsTest {
  private static final InetAddress GATEWAY = InetAddress.ofLiteral("172.17.0.1");

  private static LocalhostClients clients(String list, Map<String, String> settings)
      throws ConfigException {
    return LocalhostClients.of(Config.of(settings), Map.of("DURE_LOCALHOST_CLIENTS", list));
  }

  @Test
  void onlyListedAddressesAndNetworksAreIncluded() throws Exception {
    LocalhostClients clients = clients("172.17.0.1,192.168.65.0/24", Map.of());

    assertThat(clients.contains(GATEWAY)).isTrue();
    assertThat(clients.contains(InetAddress.ofLiteral("192.168.65.3"))).isTrue();
    assertThat(clients.contains(InetAddress.ofLiteral("172.17.0.3"))).isFalse();
    assertThat(clients("", Map.of()).contains(GATEWAY)).isFalse();
  }

  @Test
  void brokerOfAClusterIncludesNoClient() throws Exception {
    assertThat(clients("172.17.0.1", Map.of("cluster", "a:1,b:1")).contains(GATEWAY)).isFalse();
    assertThat(clients("172.17.0.1", Map.of("join", "a:1")).contains(GATEWAY)).isFalse();
  }

  @Test
  void hostNameIsRejected() {
    assertThatThrownBy(() -> clients("gateway", Map.of()))
        .hasMessageContaining("gateway is neither an IP address nor a network");
  }
}
