package io.dure.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.mirror.link.SourceSettings;
import io.dure.model.MirrorSource;
import io.dure.pki.TestCertificates;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceConfigTest {
  private static final String SECRET = "s3cr3t";
  private static final String MODULE =
      "org.apache.kafka.common.security.scram.ScramLoginModule required";
  private static final String SCRAM =
      "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n";
  private static final String LOGIN =
      SCRAM + "sasl.jaas.config=" + MODULE + " username=\"u\" password=\"" + SECRET + "\";\n";

  @TempDir Path directory;

  private SourceConfig read(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("client.properties"), text);
    return SourceConfig.read(file, Map.of("PASSWORD", SECRET));
  }

  @Test
  void fileFromAWindowsEditorIsRead() throws Exception {
    SourceConfig config =
        read(
            "\ufeffbootstrap.servers = a:1\r\nsecurity.protocol=sasl_plaintext \r\n"
                + "sasl.mechanism=SCRAM-SHA-512\r\nconfig.providers=env\r\n"
                + "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\r\n"
                + "sasl.jaas.config="
                + MODULE
                + " \\\r\n  username=\"u\" \\\r\n  password=\"${env:PASSWORD}\";\r\n");

    assertThat(config.bootstrap()).contains("a:1");
    assertThat(config.settings()).isEqualTo(read(LOGIN).settings());
    assertThat(config.note()).isEmpty();
    assertThat(config.hasCredentials()).isTrue();
    assertThat(config.toString()).doesNotContain(SECRET);
  }

  /** Kafka's client, and therefore {@code topic list}, accepts each of these. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        MODULE + " serviceName=\"kafka\" username=\"u\" password=\"s3cr3t\" debug=true;",
        MODULE + " /* don't share */ username='u' password='s3cr3t'; // a comment",
        MODULE + " \"username\"=u \"password\"=s3cr3t;",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=u password=s3cr3t;"
      })
  void loginThatKafkaAcceptsIsSentInAFormThatEveryReleaseAccepts(String jaas) throws Exception {
    JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(jaas)));

    SourceConfig config = read(SCRAM + "sasl.jaas.config=" + jaas);

    assertThat(config.settings())
        .containsEntry("sasl.jaas.config", MODULE + " password=\"s3cr3t\" username=\"u\";");
    assertThat(SourceSettings.rejection(new MirrorSource("127.0.0.1:1", config.settings())))
        .isEmpty();
  }

  @Test
  void tlsOptionsOfTheLoginModuleAreNamedAsIgnored() throws Exception {
    assertThat(read(LOGIN.replace(";", " ssl.truststore.location=\"/a\";")).note().orElseThrow())
        .endsWith(": ssl.truststore.location in sasl.jaas.config");
  }

  @Test
  void noteNamesIgnoredSettingsButNoStrayText() throws Exception {
    SourceConfig config =
        read(LOGIN + "acks=all\ngroup.id=g\nssl.key.password=" + SECRET + "\n" + SECRET + " x\n");

    assertThat(config.settings()).isEqualTo(read(LOGIN).settings());
    assertThat(config.note().orElseThrow())
        .endsWith("acks, group.id, ssl.key.password, 1 unrecognized line")
        .doesNotContain(SECRET);
  }

  @Test
  void unusableLoginIsRejectedWithoutItsValues() {
    Map.of(
            LOGIN + "sasl.mechanism=GSSAPI",
            "Kerberos",
            LOGIN + "sasl.login.callback.handler.class=a.B",
            "load no classes",
            LOGIN.replace(" password", "\n password"),
            "backslash",
            LOGIN + "security.protocol=" + SECRET,
            "must be one of")
        .forEach((file, reason) ->
            assertThatThrownBy(() -> read(file))
                .hasMessageContaining(reason)
                .hasMessageNotContaining(SECRET));
  }

  @Test
  void oauthFileForKafkaIsAcceptedByBrokers() throws Exception {
    SourceConfig config =
        read(
            """
            security.protocol=SASL_SSL
            sasl.mechanism=OAUTHBEARER
            sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
            sasl.oauthbearer.token.endpoint.url=https://127.0.0.1:1/token
            sasl.oauthbearer.client.credentials.client.id=mirror
            sasl.oauthbearer.client.credentials.client.secret=s3cr3t
            """);

    assertThat(config.note()).isEmpty();
    assertThat(config.hasCredentials()).isTrue();
    assertThat(SourceSettings.rejection(new MirrorSource("127.0.0.1:1", config.settings())))
        .isEmpty();
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"JKS", "PKCS12"})
  void storesAreInlinedAsPemThatIsReadAgain(String type) throws Exception {
    PrivateKeyEntry ca = TestCertificates.newCa("CN=ca");
    PrivateKeyEntry client = TestCertificates.issue(ca, "CN=client", Duration.ofDays(1));
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    store.setKeyEntry(
        "client", client.getPrivateKey(), SECRET.toCharArray(), client.getCertificateChain());
    store.setCertificateEntry("ca", ca.getCertificate());
    Path file = directory.resolve("store");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, SECRET.toCharArray());
    }
    String keys =
        "ssl.keystore.type=%s\nssl.keystore.location=%s\nssl.keystore.password=%s\n"
            .formatted(type, file, SECRET);
    String text = "security.protocol=SSL\n" + keys + keys.replace("keystore", "truststore");

    Map<String, String> settings = read(text).settings();

    assertThat(settings.toString()).doesNotContain(SECRET, file.toString());
    assertThat(settings.get("ssl.keystore.key").replace("\n", ""))
        .contains(base64(client.getPrivateKey().getEncoded()));
    assertThat(settings.get("ssl.truststore.certificates").replace("\n", ""))
        .contains(base64(ca.getCertificate().getEncoded()));
    assertThat(SourceSettings.rejection(new MirrorSource("127.0.0.1:1", settings))).isEmpty();
    Path pem =
        Files.writeString(
            directory.resolve("client.pem"),
            settings.get("ssl.keystore.key") + settings.get("ssl.keystore.certificate.chain"));
    assertThat(settings)
        .containsAllEntriesOf(
            read("security.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location=" + pem)
                .settings());
    assertThatThrownBy(() -> read(text.replace(SECRET, "wrong-" + SECRET)))
        .hasMessageContainingAll("--source-config", "password")
        .hasMessageNotContaining(SECRET);
  }

  @Test
  void trustStoreThatExceedsARequestIsRejected() throws Exception {
    String certificate =
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
            .formatted(base64(TestCertificates.newCa("CN=ca").getCertificate().getEncoded()));
    Path pem = Files.writeString(directory.resolve("all.pem"), certificate.repeat(200));

    assertThatThrownBy(() ->
            read("security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=" + pem))
        .hasMessageContaining("only the source's CA");
  }

  @Test
  void onlyLoopbackAddressesAreLocal() {
    assertThat(SourceOptions.isLocal("127.0.0.2:9092,localhost:1,[::1]:2")).isTrue();
    assertThat(SourceOptions.isLocal("127.0.0.1:9092,127.broker:9092")).isFalse();
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
