package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.TlsKeys;
import io.dure.net.login.LoginSettings;
import io.dure.net.login.Mechanism;
import io.dure.net.tls.TlsSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests Kafka's listener, TLS and SASL settings, and the rejection of security settings that would
 * have no effect.
 */
class SecuritySettingsTest {
  private static final Path FILES = Path.of("src/test/resources/kafka-config");

  private static Config file(String name) throws ConfigException {
    String path = FILES.resolve(name + ".properties").toString();
    return Config.of(Arguments.settings(List.of("--config", path), Map.of()));
  }

  /** Builds a configuration from alternating keys and values. */
  private static Config config(String... given) throws ConfigException {
    var settings = new HashMap<String, String>();
    for (int i = 0; i < given.length; i += 2) {
      settings.put(given[i], given[i + 1]);
    }
    return Config.of(settings);
  }

  // ---- Kafka configuration files

  @Test
  void singleSslListenerIsConfiguredFromFile() throws ConfigException {
    Config config = file("secured");

    assertThat(config.get(NodeKeys.LISTENERS)).isEqualTo(new Endpoint("0.0.0.0", 9092));
    assertThat(config.textOf(NodeKeys.LISTENERS)).isEqualTo("SSL://:9092");
    assertThat(config.textOf(TlsKeys.KEYSTORE_PASSWORD)).isEmpty();
    assertThat(config.listeners()).hasSize(1);
    assertThat(config.listeners().getFirst().tls())
        .contains(
            new TlsSettings(
                Map.of(
                    "ssl.keystore.location", "/etc/kafka/own.jks",
                    "ssl.keystore.password", "secret",
                    "ssl.truststore.location", "/etc/kafka/trust.jks",
                    "ssl.truststore.password", "secret",
                    "ssl.endpoint.identification.algorithm", "",
                    "ssl.client.auth", "required"),
                false));
    assertThat(IgnoredKeys.of(config)).noneMatch(key -> key.contains("ssl"));
  }

  @Test
  void saslSettingsAreAppliedPerListener() throws ConfigException {
    Config config = file("logins");

    assertThat(config.listeners())
        .extracting(ListenerConfig::name)
        .containsExactly("INTERNAL", "EXTERNAL");
    ListenerConfig internal = config.listeners().get(0);
    assertThat(internal.advertised()).contains(new Endpoint("broker-1.internal", 9092));
    assertThat(internal.tls().orElseThrow().ssl())
        .containsEntry("ssl.keystore.location", "/etc/kafka/own.jks");
    LoginSettings brokers = internal.logins().orElseThrow();
    assertThat(brokers.mechanisms()).containsExactly(Mechanism.SCRAM_SHA_512, Mechanism.PLAIN);
    assertThat(brokers.interBrokerMechanism()).contains(Mechanism.PLAIN);
    assertThat(brokers.jaas()).containsOnlyKeys(Mechanism.PLAIN);
    assertThat(brokers.maxSessionMs()).isZero();

    ListenerConfig external = config.listeners().get(1);
    assertThat(external.advertised()).contains(new Endpoint("kafka.example", 9094));
    assertThat(external.tls().orElseThrow().ssl())
        .containsEntry("ssl.keystore.location", "/etc/kafka/public.jks")
        .containsEntry("ssl.keystore.password", "secret");
    LoginSettings clients = external.logins().orElseThrow();
    assertThat(clients.mechanisms()).containsExactly(Mechanism.SCRAM_SHA_512);
    assertThat(clients.maxSessionMs()).isEqualTo(3_600_000);

    assertThat(IgnoredKeys.of(config)).noneMatch(key -> key.matches(".*(sasl|ssl|reauth).*"));
    assertThat(config.voters().orElseThrow().listener())
        .hasToString("Optional[CONTROLLER:SASL_SSL]");
    assertThat(config.toString() + config.listeners()).doesNotContain("secret", "between-us");
  }

  // ---- settings without effect

  @ParameterizedTest
  @ValueSource(
      strings = {
        "super.users=User:admin",
        "ssl.keystore.location=/etc/kafka/broker.jks",
        "ssl.client.auth=required",
        "ssl.principal.mapping.rules=RULE:x/y/",
        "ssl.allow.plaintext=true",
        "sasl.enabled.mechanisms=PLAIN",
        "sasl.jaas.config=a",
        "listener.name.plaintext.plain.sasl.jaas.config=a",
        "listener.name.internal.ssl.keystore.location=/a",
        "connections.max.reauth.ms=1000",
        "principal.builder.class=com.example.Mine",
        "create.topic.policy.class.name=com.example.Mine"
      })
  void ineffectiveSecuritySettingIsRejected(String setting) {
    String key = setting.substring(0, setting.indexOf('='));
    String value = setting.substring(setting.indexOf('=') + 1);

    assertThatThrownBy(() -> config(key, value))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("no effect: " + key);
  }

  @Test
  void rejectionExplainsPrerequisiteOfSetting() {
    assertThatThrownBy(() ->
            config("listeners", "127.0.0.1:9092", "ssl.keystore.location", "/etc/dure/broker.pem"))
        .hasMessageContaining("listeners=SSL://HOST:PORT")
        .hasMessageContaining("--listen SSL://HOST:PORT");
    assertThatThrownBy(() -> config("listeners", "SSL://:9092", "sasl.enabled.mechanisms", "PLAIN"))
        .hasMessageContaining("SASL_SSL://HOST:PORT");
    assertThatThrownBy(() -> config("listeners", "SASL_SSL://:9092", "ssl.client.auth", "required"))
        .hasMessageContaining("listener.name.NAME.ssl.client.auth");
    assertThatThrownBy(() -> config("listeners", "SASL_SSL://:9092", "sasl.jaas.config", "x"))
        .hasMessageContaining("listener.name.NAME.MECHANISM.sasl.jaas.config");
  }

  @Test
  void jaasConfigForDisabledMechanismIsRejected() {
    assertThatThrownBy(() ->
            config(
                "listeners", "SASL_SSL://:9092",
                "sasl.enabled.mechanisms", "SCRAM-SHA-256",
                "listener.name.sasl_ssl.plain.sasl.jaas.config", "x"))
        .hasMessageContaining("sasl.enabled.mechanisms");
  }

  @Test
  void unknownMechanismsAreRejected() {
    assertThatThrownBy(
            () -> config("listeners", "SASL_SSL://:9092", "sasl.enabled.mechanisms", "GSSAPI"))
        .hasMessageContaining("Kerberos is not supported")
        .hasMessageContaining("SCRAM-SHA-512");
  }

  @Test
  void disabledSecuritySettingsAreAccepted() throws ConfigException {
    Config config =
        config(
            "security.inter.broker.protocol", "PLAINTEXT",
            "authorizer.class.name", "",
            "ssl.client.auth", "none",
            "ssl.endpoint.identification.algorithm", "",
            "listeners", "OUTSIDE://:9092",
            "listener.security.protocol.map", "OUTSIDE:PLAINTEXT,OTHER:SSL");

    assertThat(config.notices()).isEmpty();
    assertThat(config.get(NodeKeys.LISTENERS)).isEqualTo(new Endpoint("0.0.0.0", 9092));
  }

  // ---- listener names

  @Test
  void interBrokerListenerIsSelectedByNameOrProtocol() throws ConfigException {
    assertThat(interBrokerListener("PLAINTEXT://:1,SSL://:2", "x", "")).isEqualTo("PLAINTEXT");
    assertThat(interBrokerListener("SSL://:2,PLAINTEXT://:1", "x", "")).isEqualTo("PLAINTEXT");
    assertThat(interBrokerListener("IN://:1,OUT://:2", "x", "")).isEqualTo("IN");
    assertThat(interBrokerListener("IN://:1,OUT://:2", "inter.broker.listener.name", "OUT"))
        .isEqualTo("OUT");
    assertThat(interBrokerListener("IN://:1,OUT://:2", "security.inter.broker.protocol", "SSL"))
        .isEqualTo("OUT");
  }

  private static String interBrokerListener(String listeners, String key, String value)
      throws ConfigException {
    return config(
            "listeners",
            listeners,
            "listener.security.protocol.map",
            "IN:PLAINTEXT,OUT:SSL",
            key,
            value)
        .listeners()
        .getFirst()
        .name();
  }

  @Test
  void advertisedAddressMayOmitListenerName() throws ConfigException {
    Config config = config("listeners", "SSL://:1,SASL_SSL://:2", "advertised.listeners", "h:3");

    assertThat(config.get(NodeKeys.ADVERTISED_LISTENERS)).isEqualTo(new Endpoint("h", 3));
    assertThat(config.listeners())
        .extracting(ListenerConfig::advertised)
        .containsExactly(Optional.of(new Endpoint("h", 3)), Optional.empty());
  }

  @Test
  void inconsistentListenerNamesAreRejected() {
    assertThatThrownBy(() -> config("listeners", "HOME://:9092"))
        .hasMessageContaining(
            "listener.security.protocol.map has no security protocol for listener HOME");
    assertThatThrownBy(() -> config("listeners", "SSL://:1,SSL://:2"))
        .hasMessageContaining("two addresses have the same listener name");
    assertThatThrownBy(
            () -> config("listeners", "SSL://:1", "advertised.listeners", "PLAINTEXT://h:1"))
        .hasMessageContaining("no listener is named PLAINTEXT");
    for (String key : List.of("security.inter.broker.protocol", "inter.broker.listener.name")) {
      assertThatThrownBy(() -> config("listeners", "SSL://:1", key, "PLAINTEXT"))
          .hasMessageContaining(key + "=PLAINTEXT is invalid: no listener is named PLAINTEXT");
    }
  }

  @Test
  void secureControllerListenerRequiresSecureInterBrokerListener() {
    assertThatThrownBy(() ->
            config(
                "listeners", "PLAINTEXT://:1,CONTROLLER://:2",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "CONTROLLER:SSL"))
        .hasMessageContaining("the controller listener requires SSL");
  }
}
