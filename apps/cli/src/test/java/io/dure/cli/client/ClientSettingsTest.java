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
  void fileWithoutKnownKeyIsRejected() {
    assertRejected(
        "KAFKA_BOOTSTRAP_SERVERS=a:1\nKAFKA_SASL_PASSWORD=hidden\n", "environment variables");
    assertRejected("export KAFKA_BOOTSTRAP_SERVERS=a:1\n", "environment variables");
    assertRejected(
        "bootstrap_server=a:1\nhidden\n", "(did you mean bootstrap.servers?), 1 unrecognized line");
    assertRejected("spring:\n  kafka:\n    bootstrap-servers: a:1\n", "YAML is not supported");
    assertRejected(
        "spring:\n  kafka:\n    bootstrap-servers: a:1\n    producer:\n      acks: all\n", "YAML");
    assertRejected(
        "spring.kafka.consumer.bootstrap-servers=a:1", "use spring.kafka.bootstrap-servers");
  }

  @Test
  void springNamesAreApplied() throws Exception {
    String file =
        """
        spring.kafka.bootstrap-servers=a:1
        spring.kafka.clientId=shop
        spring.kafka.properties[security.protocol]=SSL
        spring.kafka.properties.schema.registry.url=http://registry
        spring.kafka.ssl.trust-store-location=file:/ca.p12
        spring.kafka.consumer.group-id=billing
        """;

    Map<String, String> settings = read(file.getBytes(StandardCharsets.UTF_8));

    assertThat(settings)
        .containsEntry("bootstrap.servers", "a:1")
        .containsEntry("client.id", "shop")
        .containsEntry("security.protocol", "SSL")
        .containsEntry("ssl.truststore.location", "/ca.p12");
    assertThat(ClientKeys.unknown(settings.keySet())).contains("spring.kafka.consumer.group-id");
    assertRejected("spring.kafka.bootstrap-servers=${BROKERS:a:1}", "only Spring can resolve");
  }

  @Test
  void librdkafkaNamesAreApplied() throws Exception {
    Path ca = Files.createFile(directory.resolve("ca.pem"));
    String file =
        """
        metadata.broker.list=a:1
        security.protocol=sasl_ssl
        sasl.mechanisms=PLAIN
        sasl.username=ann
        sasl.password=a"b
        ssl.endpoint.identification.algorithm=none
        ssl.ca.location=\
        """
            + ca;

    assertThat(read(file.getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(
            Map.of(
                "bootstrap.servers", "a:1",
                "security.protocol", "SASL_SSL",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required password=\"a\\\"b\" username=\"ann\";",
                "ssl.endpoint.identification.algorithm", "",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", ca.toString()));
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
