package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.RegistryClient;
import io.dure.cli.terminal.CommandException;
import io.dure.config.ConfigException;
import io.dure.pki.TestCertificates;
import io.dure.schema.FakeRegistry;
import io.dure.schema.SchemaDecoder;
import io.dure.server.config.Config;
import io.dure.server.config.IgnoredKeys;
import io.dure.server.console.InProcessRecords;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that {@code consume} and the console apply each registry setting, or name it. */
class RegistrySettingsTest {
  private static final String PREFIX = "schema.registry.";
  private static final String PASSWORD = "store-secret";

  enum Reader {
    CONSUME,
    CONSOLE
  }

  private final Map<String, String> settings = new HashMap<>();

  /** Returns the result of decoding a record, or the command's error. */
  private String decode(Reader reader, FakeRegistry registry) throws ConfigException {
    settings.put(PREFIX + "url", registry.url());
    try {
      SchemaDecoder decoder =
          switch (reader) {
            case CONSUME ->
                new ConsumeFilterOptions()
                    .decoder(
                        settings,
                        new RegistryClient(_ -> {
                          throw new AssertionError("the built-in registry was read");
                        }));
            case CONSOLE -> InProcessRecords.decoderOf(Config.of(settings));
          };
      return decoder.decode(registry.record("json")).toString();
    } catch (CommandException e) {
      return e.getMessage();
    }
  }

  @ParameterizedTest
  @EnumSource
  void prefixedCredentialsAreSent(Reader reader) throws Exception {
    try (var registry = new FakeRegistry()) {
      registry.requireLogin("ann:secret");
      settings.put(PREFIX + "basic.auth.credentials.source", "USER_INFO");
      settings.put(PREFIX + "basic.auth.user.info", "ann:secret");

      assertThat(decode(reader, registry)).startsWith("Decoded");
    }
  }

  @ParameterizedTest
  @EnumSource
  void failureNamesUnsupportedSettingsWithoutTheirValues(Reader reader) throws Exception {
    try (var registry = new FakeRegistry()) {
      settings.put(PREFIX + "bearer.auth.token", "secret");
      settings.put(PREFIX + "basic.auth.credentials.source", "SASL_INHERIT");
      settings.put(PREFIX + "ssl.cipher.suites", "secret");
      assertThat(decode(reader, registry)).startsWith("Decoded");

      registry.requireLogin("ann:other");
      assertThat(decode(reader, registry))
          .contains("HTTP 401", "not supported", "bearer.auth.token", "credentials.source")
          .contains("ssl.cipher.suites")
          .doesNotContain("secret");
    }
  }

  @Test
  void clientFileMayOmitThePrefix() throws Exception {
    try (var registry = new FakeRegistry()) {
      registry.requireLogin("ann:secret");
      settings.putAll(Map.of("bearer.auth.token", "t", "proxy.host", "p", "ssl.protocol", "TLS"));

      assertThat(decode(Reader.CONSUME, registry))
          .contains("bearer.auth.token", "proxy.host")
          .doesNotContain("ssl.protocol");
    }
  }

  @Test
  @Tag("slow")
  void consumeAppliesTlsSettings() throws Exception {
    assertAppliesTlsSettings(Reader.CONSUME);
  }

  @Test
  @Tag("slow")
  void consoleAppliesTlsSettings() throws Exception {
    assertAppliesTlsSettings(Reader.CONSOLE);
  }

  private void assertAppliesTlsSettings(Reader reader) throws Exception {
    KeyStore.PrivateKeyEntry ca = TestCertificates.newCa("CN=ca");
    KeyStore.PrivateKeyEntry own =
        TestCertificates.issue(ca, "CN=own", Duration.ofDays(1), List.of("other.example"));
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "own", own.getPrivateKey(), PASSWORD.toCharArray(), own.getCertificateChain());
    store.setCertificateEntry("ca", ca.getCertificate());
    Path file = Files.createTempFile("store", ".p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
    try (var registry = new FakeRegistry(context(store))) {
      assertThat(decode(reader, registry)).contains("PKIX");
      setStore("truststore", file);
      setStore("keystore", file);
      assertThat(decode(reader, registry)).containsPattern("(?i)subject alternative name|hostname");
      settings.put(PREFIX + "ssl.endpoint.identification.algorithm", "");
      assertThat(decode(reader, registry)).startsWith("Decoded");
      assertThat(IgnoredKeys.of(Config.of(settings))).isEmpty();

      setStore("truststore", file.resolveSibling("missing.p12"));
      assertThat(decode(reader, registry))
          .contains("schema.registry.ssl", "missing.p12")
          .doesNotContain(PASSWORD);
    } finally {
      Files.delete(file);
    }
  }

  private void setStore(String store, Path file) {
    settings.put(PREFIX + "ssl." + store + ".location", file.toString());
    settings.put(PREFIX + "ssl." + store + ".type", "pkcs12");
    settings.put(PREFIX + "ssl." + store + ".password", PASSWORD);
  }

  private static SSLContext context(KeyStore store) throws Exception {
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, PASSWORD.toCharArray());
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }
}
