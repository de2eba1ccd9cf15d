package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SecurityKeys;
import io.dure.config.Setting;
import io.dure.pki.ClusterCa;
import io.dure.pki.JoinToken;
import io.dure.pki.SecurityDirectory;
import io.dure.pki.TrustedCas;
import io.dure.runtime.loop.SystemClock;
import io.dure.runtime.storage.FileDisk;
import io.dure.server.ServerSecurity;
import io.dure.server.directory.DirectoryRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the settings that are derived from {@code --secure}, a join token or a secure data
 * directory.
 */
class SecureSettingsTest {
  @TempDir private Path data;

  private Map<String, String> complete(Map<String, String> variables, String... flags)
      throws ConfigException {
    var all = new ArrayList<>(List.of("--data", data.toString()));
    all.addAll(List.of(flags));
    return SecureSettings.complete(Arguments.settings(all, Map.of()), variables);
  }

  private Config config(String... flags) throws ConfigException {
    return Config.of(complete(Map.of(), flags));
  }

  private void makeSecure() throws Exception {
    SecurityDirectory.in(data).store(TrustedCas.only(ClusterCa.create(Instant.now())));
  }

  private static String token() throws Exception {
    Instant now = Instant.now();
    return JoinToken.create(
            ClusterCa.create(now), now, JoinToken.DEFAULT_LIFETIME, OptionalInt.empty())
        .text();
  }

  @Test
  void unsecuredBrokerKeepsItsSettings() throws Exception {
    assertThat(complete(Map.of())).isEqualTo(Map.of("log.dirs", data.toString()));
    assertThat(config().get(SecurityKeys.SECURE)).isFalse();
    assertThat(config().listeners().getFirst().tls()).isEmpty();
  }

  @Test
  void secureBrokerUsesGeneratedCertificatesWithOrWithoutOption() throws Exception {
    Config first = config("--secure", "--listen", "10.0.0.1:9092");
    makeSecure();
    Config later = config("--listen=10.0.0.1:9092");

    for (Config config : List.of(first, later)) {
      assertThat(config.get(SecurityKeys.SECURE)).isTrue();
      assertThat(config.get(NodeKeys.LISTENERS)).isEqualTo(new Endpoint("10.0.0.1", 9092));
      ListenerConfig listener = config.listeners().getFirst();
      assertThat(listener.protocol()).isEqualTo("SASL_SSL");
      assertThat(listener.logins()).isPresent();
      assertThat(config.authorizer()).isPresent();
      assertThat(listener.tls().orElseThrow().ssl())
          .containsEntry("ssl.keystore.location", data + "/security/node.pem")
          .containsEntry("ssl.truststore.location", data + "/security/ca.pem");
    }
  }

  @Test
  void anonymousIsSuperUserWhilePlaintextIsAllowed() throws Exception {
    Setting<Set<String>> superUsers = SecurityKeys.SUPER_USERS;
    Config both = config("--secure", "-c", "ssl.allow.plaintext=true");
    Config secure = config("--secure", "-c", "super.users=User:eve");

    assertThat(both.get(superUsers))
        .containsExactlyInAnyOrder("User:admin", "User:CN=dure-node", "User:ANONYMOUS");
    assertThat(secure.get(superUsers))
        .containsExactlyInAnyOrder("User:admin", "User:CN=dure-node", "User:eve");
  }

  @Test
  void tokenIsReadFromOptionFileOrEnvironment() throws Exception {
    String token = token();
    Path file = Files.writeString(data.resolve("token"), token + "\n");
    List<Map<String, String>> ways =
        List.of(
            complete(Map.of(), "--token", token),
            complete(Map.of(), "--token", file.toString()),
            complete(Map.of("DURE_JOIN_TOKEN", token)));
    for (Map<String, String> settings : ways) {
      Config config = Config.of(settings);
      assertThat(config.get(SecurityKeys.SECURE)).isTrue();
      assertThat(SecureSettings.token(config).orElseThrow().text()).isEqualTo(token);
      assertThat(config.textOf(SecurityKeys.JOIN_TOKEN)).isEmpty();
    }
    Config broken = config("--token", token.substring(3));
    assertThatThrownBy(() -> SecureSettings.token(broken))
        .hasMessageContaining("./dure token")
        .hasMessageNotContaining(token.substring(20));
  }

  @Test
  void conflictingSettingsAreRejected() throws Exception {
    assertRejected("--secure creates a new cluster", "--secure", "--join", "10.0.0.1:9092");
    assertRejected(
        "accepts only encrypted connections", "--secure", "--listen", "PLAINTEXT://10.0.0.1:9092");
    assertRejected(
        "generates its own certificates", "--secure", "-c", "ssl.keystore.location=a.pem");
    assertRejected("has a join token", "--token", token(), "-c", "secure=false");
    makeSecure();
    assertRejected("has a data directory that was created in secure mode", "-c", "secure=false");
    assertThat(config("--join", "10.0.0.1:9092").get(SecurityKeys.SECURE)).isTrue();
  }

  @Test
  void namedListenerWithoutTlsIsRejectedBeforeACaIsCreated() throws Exception {
    for (String protocol : List.of("SASL_PLAINTEXT", "PLAINTEXT")) {
      Config config =
          config(
              "--secure",
              "-c",
              "listeners=IN://127.0.0.1:9092,OUT://127.0.0.1:9094",
              "-c",
              "inter.broker.listener.name=IN",
              "-c",
              "listener.security.protocol.map=IN:SASL_SSL,OUT:" + protocol);
      try (FileDisk disk = FileDisk.open(data)) {
        var record = DirectoryRecord.open(Path.of(disk.path()), Map.of(), false);
        assertThatThrownBy(() -> ServerSecurity.open(config, disk, record, new SystemClock()))
            .isInstanceOf(ConfigException.class)
            .hasMessageContaining("listener OUT uses " + protocol);
      }
    }
    assertThat(SecurityDirectory.in(data).exists()).isFalse();
  }

  private void assertRejected(String reason, String... flags) {
    assertThatThrownBy(() -> config(flags))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }
}
