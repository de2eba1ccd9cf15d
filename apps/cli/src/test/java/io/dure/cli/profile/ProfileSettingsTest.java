package io.dure.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProfileSettingsTest {
  @Test
  void optionsOverrideTheFileAndLocationsBecomeAbsolute() throws Exception {
    Map<String, String> file =
        Map.of("bootstrap.servers", "a:1", "client.id", "x", "ssl.truststore.location", "ca.pem");

    assertThat(ProfileSettings.of(file, Map.of("client.id", "y"), Optional.of("b")))
        .containsEntry("bootstrap.servers", "b:9092")
        .containsEntry("client.id", "y")
        .containsEntry("ssl.truststore.location", Path.of("ca.pem").toAbsolutePath().toString());
  }

  @Test
  void relativePathOfFileProviderBecomesAbsolute() throws Exception {
    Map<String, String> file =
        Map.of(
            "config.providers", "f",
            "config.providers.f.class",
                "org.apache.kafka.common.config.provider.FileConfigProvider",
            "client.id", "${f:none.properties:id}-${other:a:b}");

    Map<String, String> settings = ProfileSettings.of(file, Map.of(), Optional.of("b"));

    assertThat(settings)
        .containsEntry(
            "client.id",
            "${f:" + Path.of("none.properties").toAbsolutePath() + ":id}-${other:a:b}");
    assertThat(ProfileSettings.check(settings, Map.of()))
        .singleElement()
        .asString()
        .contains("cannot be used yet");
  }

  @Test
  void wrongValueIsNamed() {
    Map.of("security.protocol", "TLS", "request.timeout.ms", "5s", "bootstrap.servers", "\"a:1\"")
        .forEach((key, value) ->
            assertThatThrownBy(() ->
                    ProfileSettings.check(
                        ProfileSettings.of(
                            Map.of("bootstrap.servers", "a:1"),
                            Map.of(key, value),
                            Optional.empty()),
                        Map.of()))
                .hasMessageContaining(key));
  }

  @Test
  void profileWithoutAddressIsRejected() {
    assertThatThrownBy(() -> ProfileSettings.of(Map.of(), Map.of(), Optional.empty()))
        .hasMessageContaining("-b HOST:PORT");
  }

  @Test
  void secretsAreHidden() {
    Map<String, String> settings =
        Map.of(
            "security.protocol", "SASL_SSL",
            "sasl.jaas.config", "secret",
            "ssl.keystore.key", "secret",
            "ssl.key.password", "secret",
            "schema.registry.url", "https://user:secret@registry");

    assertThat(ProfileSettings.withoutSecrets(settings).toString())
        .contains("SASL_SSL")
        .doesNotContain("secret");
  }
}
