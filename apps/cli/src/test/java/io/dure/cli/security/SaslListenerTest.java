package io.dure.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.security.SaslListener.Listener;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests finding the listeners on which users can authenticate from a broker's settings. */
class SaslListenerTest {
  private static Listener listener(String name, String address, String protocol) {
    return new Listener(name, address, Optional.of(protocol));
  }

  @Test
  void protocolMapOverridesListenerName() {
    String listeners = "PLAINTEXT://10.0.0.1:9092, OUTSIDE://10.0.0.1:9093";

    assertThat(SaslListener.listeners(Map.of("listeners", listeners), "broker"))
        .containsExactly(
            listener("PLAINTEXT", "10.0.0.1:9092", "PLAINTEXT"),
            new Listener("OUTSIDE", "10.0.0.1:9093", Optional.empty()));
    assertThat(
            SaslListener.listeners(
                Map.of(
                    "listeners",
                    listeners,
                    "listener.security.protocol.map",
                    "PLAINTEXT:SSL, OUTSIDE:SASL_SSL"),
                "broker"))
        .containsExactly(
            listener("PLAINTEXT", "10.0.0.1:9092", "SSL"),
            listener("OUTSIDE", "10.0.0.1:9093", "SASL_SSL"));
  }

  @Test
  void advertisedAddressTakesPrecedence() {
    Map<String, String> settings =
        Map.of(
            "listeners", "SASL_SSL://0.0.0.0:9093",
            "advertised.listeners", "SASL_SSL://kafka.example:19093");

    assertThat(SaslListener.listeners(settings, "broker"))
        .containsExactly(listener("SASL_SSL", "kafka.example:19093", "SASL_SSL"));
  }

  @Test
  void wildcardAddressIsReplacedByBrokerHost() {
    for (String everywhere : new String[] {"", "0.0.0.0", "[::]", "::"}) {
      assertThat(
              SaslListener.listeners(
                  Map.of("listeners", "SASL_SSL://" + everywhere + ":9093"), "broker"))
          .containsExactly(listener("SASL_SSL", "broker:9093", "SASL_SSL"));
    }
    assertThat(SaslListener.listeners(Map.of("listeners", "SASL_SSL://[::1]:9093"), "broker"))
        .containsExactly(listener("SASL_SSL", "[::1]:9093", "SASL_SSL"));
  }

  @Test
  void emptySettingsYieldNoListeners() {
    assertThat(SaslListener.listeners(Map.of(), "broker")).isEmpty();
  }

  @Test
  void nameThatScramCannotCarryUsesPlain() {
    var withPlain = new SaslListener("a:1", "SASL_SSL", "SCRAM-SHA-512", true, Optional.empty());
    assertThat(withPlain.mechanismFor("zoe")).isEqualTo("SCRAM-SHA-512");
    assertThat(withPlain.mechanismFor("zoë")).isEqualTo("PLAIN");
    assertThatThrownBy(() ->
            new SaslListener("a:1", "SASL_SSL", "SCRAM-SHA-512", false, Optional.empty())
                .mechanismFor("zoë"))
        .hasMessageContaining("ASCII");
  }
}
