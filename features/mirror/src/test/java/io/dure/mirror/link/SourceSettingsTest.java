package io.dure.mirror.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.model.MirrorSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SourceSettingsTest {
  private static final String SECRET = "hunter2";
  private static final String SCRAM =
      "org.apache.kafka.common.security.scram.ScramLoginModule required ";
  private static final String OAUTH =
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ";

  private static MirrorSource sasl(String mechanism, String jaas, Map<String, String> more) {
    var settings = new HashMap<>(more);
    settings.putAll(
        Map.of(
            "security.protocol",
            "SASL_SSL",
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            jaas));
    return new MirrorSource("127.0.0.1:1", settings);
  }

  private static void assertRejected(MirrorSource source, String reason) {
    assertThat(SourceSettings.rejection(source).orElseThrow())
        .contains(reason)
        .doesNotContain(SECRET);
  }

  @Test
  void bootstrapAcceptsNamesAndAddresses() {
    var source = new MirrorSource("localhost:1, 127.0.0.1:65535,[::1]:2", Map.of());
    assertThat(SourceSettings.rejection(source)).isEmpty();
    assertThat(SourceSettings.bootstrap(source))
        .containsExactly(
            new Endpoint("localhost", 1),
            new Endpoint("127.0.0.1", 65_535),
            new Endpoint("::1", 2));
  }

  @Test
  void malformedBootstrapIsRejected() {
    for (String text :
        List.of(
            "",
            "localhost",
            "localhost:0",
            "localhost:65536",
            "localhost:1,",
            "a b:1",
            "a\n:1",
            "::1:2",
            "localhost:1,".repeat(32) + "localhost:1")) {
      assertRejected(new MirrorSource(text, Map.of()), "HOST:PORT");
    }
  }

  @Test
  void settingsThatNameFilesOrClassesAreRejected() {
    for (String key :
        List.of(
            "ssl.truststore.location",
            "ssl.engine.factory.class",
            "sasl.login.callback.handler.class",
            "config.providers")) {
      assertRejected(
          new MirrorSource("localhost:1", Map.of(key, SECRET)), key + " is not supported");
    }
    assertRejected(new MirrorSource("localhost:1", Map.of(SECRET, "")), "One of the settings");
  }

  @Test
  void invalidValuesAreRejectedWithoutBeingQuoted() {
    for (String key :
        List.of(
            "security.protocol",
            "ssl.keystore.type",
            "ssl.truststore.certificates",
            "ssl.endpoint.identification.algorithm")) {
      assertRejected(new MirrorSource("localhost:1", Map.of(key, SECRET)), key + " must be");
    }
    assertRejected(
        new MirrorSource("localhost:1", Map.of("ssl.keystore.key", "-----BEGIN " + SECRET)),
        "both");
    assertRejected(
        new MirrorSource("localhost:1", Map.of("ssl.key.password", SECRET.repeat(50_000))),
        "256 KiB");
  }

  @Test
  void onlyKafkasLoginModulesForTheMechanismAreAccepted() {
    String valid = SCRAM + "username=u password=\"" + SECRET + "\";";
    assertRejected(sasl("GSSAPI", valid, Map.of()), "sasl.mechanism must be");
    assertRejected(sasl("OAUTHBEARER", valid, Map.of()), "OAuthBearerLoginModule");
    for (String jaas :
        List.of(
            "com.sun.security.auth.module.JndiLoginModule required;",
            valid + valid,
            valid.replace(";", ""),
            SECRET)) {
      assertRejected(sasl("SCRAM-SHA-256", jaas, Map.of()), "use the format");
    }
    assertRejected(sasl("SCRAM-SHA-256", SCRAM + "username=u;", Map.of()), "a password");
  }

  @Test
  void unusedOptionsAreIgnoredAndPlaceholdersAreNotResolved() {
    String jaas = SCRAM + "serviceName=kafka username=\"${java.home}\" password=\"${env:PATH}\";";
    MirrorSource source = sasl("PLAIN", jaas, Map.of());

    assertThat(SourceSettings.rejection(source)).isEmpty();
    assertThat(SourceSettings.login(source))
        .contains(new SourceLogin.Password("PLAIN", "${java.home}", "${env:PATH}", false));
  }

  /** Kafka's parser rejects these, but existing mirrors may have stored them. */
  @Test
  void unquotedValuesMayResembleNumbers() {
    assertThat(
            SourceSettings.login(sasl("PLAIN", SCRAM + "username='a=1' password=0.1x;", Map.of())))
        .contains(new SourceLogin.Password("PLAIN", "a=1", "0.1x", false));
  }

  @Test
  void passwordIsUnescapedAndNeverPrinted() {
    MirrorSource source =
        sasl(
            "scram-sha-512",
            SCRAM + "\n username='a b' password = \"$1\\\"; \\\\\\101\" ; ",
            Map.of());
    assertThat(SourceSettings.rejection(source)).isEmpty();
    assertThat(SourceSettings.login(source).orElseThrow())
        .isEqualTo(new SourceLogin.Password("SCRAM-SHA-512", "a b", "$1\"; \\A", false))
        .hasToString("Password");
  }

  @Test
  void longPasswordDoesNotOverflowTheStack() {
    String jaas = SCRAM + "username=u password=\"" + "a\\\\".repeat(60_000) + "\";";
    assertThat(SourceSettings.rejection(sasl("SCRAM-SHA-256", jaas, Map.of()))).isEmpty();
  }

  @Test
  void tokenEndpointMustUseHttp() {
    String key = "sasl.oauthbearer.token.endpoint.url";
    String jaas = OAUTH + "clientId=id clientSecret=" + SECRET + " extension_pool=\"p\";";
    for (String url :
        List.of(
            "file:///" + SECRET,
            "jar:http://localhost/!/",
            "http://u:" + SECRET + "@localhost/",
            "")) {
      assertRejected(sasl("OAUTHBEARER", jaas, Map.of(key, url)), key);
    }
    MirrorSource source = sasl("OAUTHBEARER", jaas, Map.of(key, "https://localhost:1/token"));
    assertThat(SourceSettings.rejection(source)).isEmpty();
    assertThat(SourceSettings.login(source))
        .contains(
            new SourceLogin.OAuth(
                "https://localhost:1/token", "id", SECRET, "", false, Map.of("pool", "p")));
  }
}
