package io.dure.cli.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.client.TrustedCertificates;
import io.dure.net.tls.CertificateAuthority;
import io.dure.pki.ClientLogin;
import io.dure.security.SaslText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that Kafka clients and shells read the client files correctly. */
class ClientFilesTest {
  /** A password and user name with every character that one of the file formats must escape. */
  private static final String SPECIAL_CHARACTERS = "a\"b'c\\d,=é$x#!:; 안%s ";

  @TempDir private Path directory;

  private static ClientLogin login(String user, String password, Optional<String> trusted) {
    return new ClientLogin(
        "127.0.0.1:9092",
        trusted.isPresent() ? "SASL_SSL" : "SASL_PLAINTEXT",
        "SCRAM-SHA-512",
        user,
        password,
        trusted,
        true,
        false);
  }

  private void write(ClientFiles files, ClientLogin login) throws Exception {
    try (files) {
      files.prepare(login);
      files.publish();
    }
  }

  private static Map<String, String> read(Path file) throws Exception {
    var properties = new Properties();
    try (var in = Files.newBufferedReader(file, ISO_8859_1)) {
      properties.load(in);
    }
    Map<String, String> settings = new HashMap<>();
    properties.forEach((key, value) -> settings.put(key.toString(), value.toString()));
    return settings;
  }

  @Test
  void kafkaClientReadsUserAndPasswordUnchanged() throws Exception {
    var files = new ClientFiles(true, directory, SPECIAL_CHARACTERS);

    write(files, login(SPECIAL_CHARACTERS, SPECIAL_CHARACTERS, Optional.empty()));

    var jaas = new Password(read(files.properties()).get("sasl.jaas.config"));
    Map<String, ?> options =
        JaasContext.loadClientContext(Map.of("sasl.jaas.config", jaas))
            .configurationEntries()
            .getFirst()
            .getOptions();
    assertThat(options.get("username")).isEqualTo(SPECIAL_CHARACTERS);
    assertThat(options.get("password")).isEqualTo(SPECIAL_CHARACTERS);
  }

  @Test
  void shellReadsUserAndPasswordUnchanged() throws Exception {
    var files = new ClientFiles(true, directory, "billing");
    write(files, login(SPECIAL_CHARACTERS, SPECIAL_CHARACTERS, Optional.empty()));

    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                ". \"$0\"; printf '%s%s' \"$KAFKA_SASL_USERNAME\" \"$KAFKA_SASL_PASSWORD\"",
                files.environment().toString())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo(SPECIAL_CHARACTERS + SPECIAL_CHARACTERS);
  }

  @Test
  void caCertificatesAreEmbeddedRegardlessOfTrustStoreType() throws Exception {
    CertificateAuthority ca = CertificateAuthority.create(directory, "ours");
    Map<String, String> administrators = new HashMap<>(ca.trusting());
    var files = new ClientFiles(true, directory, "billing");

    write(files, login("billing", "secret", TrustedCertificates.pem(administrators)));

    Map<String, String> written = read(files.properties());
    assertThat(written.get("ssl.truststore.certificates"))
        .isEqualTo(Files.readString(ca.certificate()).strip());
    assertThat(TrustedCertificates.pem(written)).isEqualTo(TrustedCertificates.pem(administrators));
    assertThat(Files.readString(files.environment()))
        .contains("KAFKA_SSL_CA_LOCATION=" + directory.resolve("billing-ca.pem"));
    assertThat(directory.resolve("billing-ca.pem")).hasSameTextualContentAs(ca.certificate());
  }

  @Test
  void filesAreReadableOnlyByOwner() throws Exception {
    var files = new ClientFiles(true, directory.resolve("new/folder"), "billing");

    write(files, login("billing", "secret", Optional.of("PEM")));

    try (var written = Files.list(directory.resolve("new/folder"))) {
      assertThat(written.toList())
          .hasSize(4)
          .allSatisfy(file ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                  .isEqualTo("rw-------"));
    }
  }

  @Test
  void unpublishedUpdateLeavesExistingFilesUnchanged() throws Exception {
    var files = new ClientFiles(true, directory, "billing");
    write(files, login("billing", "first", Optional.empty()));

    try (var again = new ClientFiles(true, directory, "billing")) {
      again.prepare(login("billing", "second", Optional.empty()));
    }

    assertThat(Files.readString(files.properties())).contains("first");
    try (var left = Files.list(directory)) {
      assertThat(left.toList())
          .containsExactlyInAnyOrder(files.properties(), files.environment(), files.kcat());
    }
    assertThatThrownBy(files::requireAbsent)
        .hasMessageContaining("billing.properties already exists");
  }

  @Test
  void userNameCannotEscapeDirectory() {
    for (String name : List.of("../../etc/passwd", "/etc/passwd", "..", ".ssh", "CN=a/O=b")) {
      Path file = new ClientFiles(true, directory, name).properties();
      assertThat(file.normalize().getParent()).isEqualTo(directory);
      assertThat(file.getFileName().toString()).doesNotStartWith(".");
    }
  }

  @Test
  void nonPortableSaslTextIsDetected() {
    assertThat(List.of("billing", "안녕", "a b", "é", "$%&/\"\\")).allMatch(SaslText::isPortable);
    assertThat(List.of("e\u0301", "a\u00a0b", "a\tb", "ﬁ", "Ⅸ", "a\u200db", "\ue000"))
        .noneMatch(SaslText::isPortable);
  }
}
