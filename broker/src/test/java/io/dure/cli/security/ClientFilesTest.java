package io.dure.cli.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.client.SaslText;
import io.dure.cli.client.TrustedAuthorities;
import io.dure.net.tls.CertificateAuthority;
import io.dure.pki.ClientLogin;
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

/** Tests what the client files say to who reads them: Kafka's clients, and shells. */
class ClientFilesTest {
  /** A password, and a user, of all letters that one of the formats writes in another way. */
  private static final String NASTY = "a\"b'c\\d,=é$x#!:; 안%s ";

  @TempDir private Path folder;

  private static ClientLogin login(String user, String password, Optional<String> trusted) {
    return new ClientLogin(
        "127.0.0.1:9092",
        trusted.isPresent() ? "SASL_SSL" : "SASL_PLAINTEXT",
        "SCRAM-SHA-512",
        user,
        password,
        trusted,
        true);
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
  void kafkasClientsReadNameAndPasswordAsTheyAre() throws Exception {
    var files = new ClientFiles(true, folder, NASTY);

    write(files, login(NASTY, NASTY, Optional.empty()));

    var jaas = new Password(read(files.properties()).get("sasl.jaas.config"));
    Map<String, ?> options =
        JaasContext.loadClientContext(Map.of("sasl.jaas.config", jaas))
            .configurationEntries()
            .getFirst()
            .getOptions();
    assertThat(options.get("username")).isEqualTo(NASTY);
    assertThat(options.get("password")).isEqualTo(NASTY);
  }

  @Test
  void aShellReadsNameAndPasswordAsTheyAre() throws Exception {
    var files = new ClientFiles(true, folder, "billing");
    write(files, login(NASTY, NASTY, Optional.empty()));

    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                ". \"$0\"; printf '%s%s' \"$KAFKA_SASL_USERNAME\" \"$KAFKA_SASL_PASSWORD\"",
                files.environment().toString())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).isEqualTo(NASTY + NASTY);
  }

  @Test
  void theAuthoritiesAreInTheFileWhateverStoreTheAdministratorHas() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create(folder, "ours");
    Map<String, String> administrators = new HashMap<>(authority.trusting());
    var files = new ClientFiles(true, folder, "billing");

    write(files, login("billing", "secret", TrustedAuthorities.pem(administrators)));

    Map<String, String> written = read(files.properties());
    assertThat(written.get("ssl.truststore.certificates"))
        .isEqualTo(Files.readString(authority.certificate()).strip());
    assertThat(TrustedAuthorities.pem(written)).isEqualTo(TrustedAuthorities.pem(administrators));
    assertThat(Files.readString(files.environment()))
        .contains("KAFKA_SSL_CA_LOCATION=" + folder.resolve("billing-ca.pem"));
    assertThat(folder.resolve("billing-ca.pem")).hasSameTextualContentAs(authority.certificate());
  }

  @Test
  void nobodyButTheOwnerReadsThem() throws Exception {
    var files = new ClientFiles(true, folder.resolve("new/folder"), "billing");

    write(files, login("billing", "secret", Optional.of("PEM")));

    try (var written = Files.list(folder.resolve("new/folder"))) {
      assertThat(written.toList())
          .hasSize(3)
          .allSatisfy(file ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                  .isEqualTo("rw-------"));
    }
  }

  @Test
  void whatFailsLeavesTheEarlierFilesAsTheyWere() throws Exception {
    var files = new ClientFiles(true, folder, "billing");
    write(files, login("billing", "first", Optional.empty()));

    try (var again = new ClientFiles(true, folder, "billing")) {
      again.prepare(login("billing", "second", Optional.empty()));
    }

    assertThat(Files.readString(files.properties())).contains("first");
    try (var left = Files.list(folder)) {
      assertThat(left.toList()).containsExactlyInAnyOrder(files.properties(), files.environment());
    }
    assertThatThrownBy(files::requireAbsent).hasMessageContaining("billing.properties is there");
  }

  @Test
  void aNameNeverLeadsOutOfTheFolder() {
    for (String name : List.of("../../etc/passwd", "/etc/passwd", "..", ".ssh", "CN=a/O=b")) {
      Path file = new ClientFiles(true, folder, name).properties();
      assertThat(file.normalize().getParent()).isEqualTo(folder);
      assertThat(file.getFileName().toString()).doesNotStartWith(".");
    }
  }

  @Test
  void namesAndPasswordsThatClientsWouldPrepareDifferentlyAreFound() {
    assertThat(List.of("billing", "안녕", "a b", "é", "$%&/\"\\")).allMatch(SaslText::isPortable);
    assertThat(List.of("e\u0301", "a\u00a0b", "a\tb", "ﬁ", "Ⅸ", "a\u200db", "\ue000"))
        .noneMatch(SaslText::isPortable);
  }
}
