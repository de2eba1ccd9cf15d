package io.dure.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.time.Instant;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Verifies that renewing the certificates in a client file preserves its other content. */
class ClientTrustTest {
  private static final Instant NOW = Instant.parse("2026-12-24T00:00:00Z");

  private String before;
  private String after;

  @BeforeEach
  void create() throws Exception {
    before = ClusterCa.create(NOW).certificatePem();
    after = ClusterCa.create(NOW).certificatePem();
  }

  private static Properties read(String text) throws Exception {
    var properties = new Properties();
    properties.load(new StringReader(text));
    return properties;
  }

  @Test
  void renewalPreservesOtherSettings() throws Exception {
    String file =
        new ClientLogin(
                    "127.0.0.1:9092",
                    "SASL_SSL",
                    "SCRAM-SHA-512",
                    "billing",
                    "it's \\ \"new\"",
                    Optional.of(before),
                    false,
                    false,
                    Optional.of("https://127.0.0.1:8081"))
                .properties()
            + "client.id=mine\n";

    Properties changed = read(ClientTrust.renew(file, after).orElseThrow());

    Properties expected = read(file);
    expected.setProperty(ClientTrust.KEY, after.strip());
    expected.setProperty("schema.registry.ssl.truststore.certificates", after.strip());
    assertThat(changed).isEqualTo(expected);
  }

  @Test
  void renewalPreservesCertificatesOfOtherCas() throws Exception {
    String foreign =
        Pem.write(
            Pem.CERTIFICATE,
            Certificates.ofCa(Certificates.newKeys(), "CN=Our Kafka CA", NOW, NOW.plusSeconds(60))
                .getEncoded());

    assertThat(ClientTrust.renew(before + foreign, after)).contains(after + foreign);
  }

  @Test
  void certificatesOfAnotherRegistryAreNotChanged() {
    String other = "schema.registry.ssl.truststore.certificates=${file:ca.properties:pem}\n";

    assertThat(ClientTrust.renew(ClientTrust.KEY + "=\n" + other, after).orElseThrow())
        .endsWith(other);
  }

  @Test
  void fileWithoutCertificatesIsNotChanged() {
    assertThat(ClientTrust.renew("ssl.truststore.location=/etc/ca.pem\n", after)).isEmpty();
  }
}
