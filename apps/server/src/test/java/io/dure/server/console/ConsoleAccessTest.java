package io.dure.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.ConfigException;
import io.dure.server.config.Config;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsoleAccessTest {
  private static String registry(String listeners, String registry) throws ConfigException {
    var settings = new HashMap<>(Map.of("listeners", listeners, "registry", registry));
    if (listeners.contains("SSL")) {
      settings.put("ssl.keystore.location", "broker.p12");
    }
    return ConsoleAccess.registryAddress(Config.of(settings)).map(Object::toString).orElse("off");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0.0.0.0:9092                                  | off            | off
          127.0.0.1:9092                                | :8081          | 127.0.0.1:8081
          0.0.0.0:9092                                  | :8081          | 0.0.0.0:8081
          0.0.0.0:9092                                  | 10.0.0.1:8081  | 10.0.0.1:8081
          10.0.0.1:9092                                 | 10.0.0.1:8081  | 10.0.0.1:8081
          10.0.0.1:9092                                 | localhost:8081 | localhost:8081
          PLAINTEXT://10.0.0.1:9092,SSL://0.0.0.0:9093  | :8081          | 10.0.0.1:8081
          """)
  void registryListensWhereAListenerDoes(String listeners, String given, String expected)
      throws ConfigException {
    assertThat(registry(listeners, given)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          127.0.0.1:9092                                | 0.0.0.0:8081  | no listener
          10.0.0.1:9092                                 | 0.0.0.0:8081  | no listener
          10.0.0.1:9092                                 | 10.0.0.2:8081 | no listener
          PLAINTEXT://127.0.0.1:9092,SSL://0.0.0.0:9093 | 0.0.0.0:8081  | no unencrypted listener
          """)
  void registryThatIsMoreOpenThanTheListenersIsRejected(
      String listeners, String given, String reason) {
    assertThatThrownBy(() -> registry(listeners, given))
        .hasMessageContainingAll(reason, "--registry :8081");
  }
}
