package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** Converts a client's key store and trust store of any type to settings in PEM format. */
public final class PemStores {
  private static final int LINE_LENGTH = 64;

  private PemStores() {}

  /**
   * Returns settings that contain the certificates and the unencrypted key, and refer to no file.
   *
   * @param client the Kafka client settings
   * @param origin the option that specified the settings, for error messages
   */
  public static Map<String, String> inline(Map<String, String> client, String origin) {
    DefaultSslEngineFactory stores = ClientSockets.loadTls(client, origin).factory();
    Map<String, String> settings = new TreeMap<>();
    try {
      if (stores.truststore() != null) {
        addTrustStore(stores.truststore(), origin, settings);
      }
      if (stores.keystore() != null) {
        String password =
            client.getOrDefault(
                SslConfigs.SSL_KEY_PASSWORD_CONFIG,
                client.getOrDefault(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG, ""));
        addKeyStore(stores.keystore(), password, origin, settings);
      }
    } catch (GeneralSecurityException e) {
      throw new CommandException(
          "cannot read the certificates specified in %s: %s".formatted(origin, e.getMessage()));
    }
    return settings;
  }

  /** Java trusts the certificates of key entries as well as those of certificate entries. */
  private static void addTrustStore(KeyStore store, String origin, Map<String, String> settings)
      throws GeneralSecurityException {
    List<Certificate> trusted = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      Optional.ofNullable(store.getCertificate(alias)).ifPresent(trusted::add);
    }
    if (trusted.isEmpty()) {
      throw new CommandException(
          "the trust store specified in %s has no readable certificate; check the file and ssl.truststore.password"
              .formatted(origin));
    }
    settings.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM");
    settings.put(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, certificates(trusted));
  }

  private static void addKeyStore(
      KeyStore store, String password, String origin, Map<String, String> settings)
      throws GeneralSecurityException {
    List<String> aliases = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
        aliases.add(alias);
      }
    }
    if (aliases.size() != 1) {
      throw new CommandException(
          "the key store specified in %s has %s; use one with only the client's key, or remove the ssl.keystore settings"
              .formatted(origin, Plural.count(aliases.size(), "private key")));
    }
    Key key = store.getKey(aliases.getFirst(), password.isEmpty() ? null : password.toCharArray());
    settings.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, "PEM");
    settings.put(SslConfigs.SSL_KEYSTORE_KEY_CONFIG, block("PRIVATE KEY", key.getEncoded()));
    settings.put(
        SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
        certificates(List.of(store.getCertificateChain(aliases.getFirst()))));
  }

  static String certificates(List<Certificate> certificates) throws GeneralSecurityException {
    var text = new StringBuilder();
    for (Certificate certificate : certificates) {
      text.append(block("CERTIFICATE", certificate.getEncoded()));
    }
    return text.toString();
  }

  private static String block(String label, byte[] content) {
    String lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
