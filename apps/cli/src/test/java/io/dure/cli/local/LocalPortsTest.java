package io.dure.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class LocalPortsTest {
  private final LocalPorts ports = new LocalPorts(9092, 2, port -> port != 9081 && port != 9083);

  @Test
  void consolesUseFirstConsecutiveFreePorts() {
    assertThat(ports.consoles(Optional.empty()))
        .containsExactly("127.0.0.1:9084", "127.0.0.1:9085");
    assertThat(new LocalPorts(9080, 1, _ -> true).consoles(Optional.empty()))
        .containsExactly("127.0.0.1:9081");
  }

  @Test
  void consoleOptionSetsFirstAddress() {
    assertThat(ports.consoles(Optional.of("8000")))
        .containsExactly("127.0.0.1:8000", "127.0.0.1:8001");
    assertThat(ports.consoles(Optional.of("[::1]:8000")))
        .containsExactly("[::1]:8000", "[::1]:8001");
    assertThat(ports.consoles(Optional.of("0"))).containsExactly("127.0.0.1:0", "127.0.0.1:0");
    assertThat(ports.consoles(Optional.of("off"))).containsExactly("off", "off");
  }

  @Test
  void registriesAvoidThePortsOfConsoles() {
    assertThat(ports.registries(Optional.empty(), ports.consoles(Optional.empty())))
        .containsExactly("127.0.0.1:8081", "127.0.0.1:8082");
    assertThat(ports.registries(Optional.empty(), ports.consoles(Optional.of("8080"))))
        .containsExactly("127.0.0.1:8082", "127.0.0.1:8083");
    assertThatThrownBy(
            () -> ports.registries(Optional.of("9093"), ports.consoles(Optional.empty())))
        .hasMessageContaining("registry port 9093 is also a broker's port");
  }

  @Test
  void unusableConsoleAddressIsRejected() {
    assertThatThrownBy(() -> ports.consoles(Optional.of("9091")))
        .hasMessageContaining("9092 is also a broker's port");
    assertThatThrownBy(() -> ports.consoles(Optional.of("9080")))
        .hasMessageContaining("9081 is not available");
    assertThatThrownBy(() -> ports.consoles(Optional.of("on")))
        .hasMessageContaining("expected PORT, HOST:PORT or off");
  }

  @Test
  void portOutOfRangeIsNotReportedAsInUse() {
    for (int port : new int[] {0, 65_534, 99_999, Integer.MAX_VALUE}) {
      assertThatThrownBy(() -> new LocalPorts(port, 3, _ -> true).brokers())
          .hasMessage("--port must be between 1 and 65533, but got " + port);
    }
  }
}
