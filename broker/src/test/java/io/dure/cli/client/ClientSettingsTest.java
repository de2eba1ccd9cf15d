package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.ConfigException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that errors in a client configuration file identify the setting and never reveal the
 * password.
 */
class ClientSettingsTest {
  private static final String PLAIN = "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n";
  private static final String JAAS =
      "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required"
          + " username=\"ann\" password=\"hid\u00a0den\";\n";

  @TempDir Path directory;

  private Map<String, String> read(byte[] content) throws Exception {
    return ClientSettings.read(Files.write(directory.resolve("c"), content).toString(), Map.of());
  }

  private void assertRejected(String text, String message) {
    assertThatThrownBy(() -> read(text.getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("hid");
  }

  @Test
  void commentInLatin1IsAccepted() throws Exception {
    assertThat(read("# für Ann\nclient.id=a\n".getBytes(StandardCharsets.ISO_8859_1)))
        .isEqualTo(Map.of("client.id", "a"));
  }

  @Test
  void passwordMayContainAnyCharacter() throws Exception {
    assertThat(read((PLAIN + JAAS).getBytes(StandardCharsets.UTF_8))).hasSize(3);
  }

  @Test
  void valuesAreReturnedInTheFormThatKafkaRequires() throws Exception {
    String file =
        """
        security.protocol=sasl_ssl
        sasl.mechanism=plain
        sasl.jaas.config=M optional username='a"b' password=123;
        ssl.keystore.type=pkcs12
        ssl.keystore.location=
        ssl.truststore.certificates=text
        ssl.endpoint.identification.algorithm=
        """;

    assertThat(read(file.getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(
            Map.of(
                "security.protocol", "SASL_SSL",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", "M required password=\"123\" username=\"a\\\"b\";",
                "ssl.keystore.type", "PKCS12",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.certificates", "text",
                "ssl.endpoint.identification.algorithm", ""));
  }

  @Test
  void invalidJaasConfigIsReported() {
    assertRejected(PLAIN, "requires sasl.jaas.config");
    assertRejected(PLAIN + "sasl.jaas.config=\n", "requires sasl.jaas.config");
    assertRejected(PLAIN + JAAS.replace(' ', '\u00a0'), "U+00A0");
    assertRejected(PLAIN + JAAS.replace(";", ""), "sasl.jaas.config cannot be parsed");
    assertRejected(PLAIN + JAAS.replace("password=\"", "password=a hid \""), "cannot be parsed");
  }

  @Test
  void unknownMechanismOrProtocolIsReported() {
    assertRejected(PLAIN + JAAS + "sasl.mechanism=PLAIN\\\n hid", "sasl.mechanism must be one of");
    assertRejected("security.protocol=SASL_SSL\n" + JAAS, "sasl.mechanism is missing");
    assertRejected("security.protocol=TLS", "security.protocol must be one of");
  }
}
