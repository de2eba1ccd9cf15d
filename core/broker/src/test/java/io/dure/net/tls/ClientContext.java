package io.dure.net.tls;

import java.net.Socket;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * The TLS context of a client that presents its certificate even if the server trusts a different
 * CA. Ordinary clients present no certificate in that case.
 */
public final class ClientContext {
  private ClientContext() {}

  /**
   * Creates the context.
   *
   * @param ssl the client's Kafka settings; without a key store, no certificate is presented
   */
  public static SSLContext of(Map<String, String> ssl) throws Exception {
    var keys = new ConfigDef();
    SslConfigs.addClientSslSupport(keys);
    Map<String, Object> parsed = new HashMap<>(keys.parse(ssl));
    parsed.put("ssl.client.auth", "none");
    try (var stores = new DefaultSslEngineFactory()) {
      stores.configure(parsed);
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(stores.truststore());
      SSLContext context = SSLContext.getInstance("TLS");
      KeyManager[] managers =
          Optional.ofNullable(stores.keystore()).isPresent()
              ? new KeyManager[] {alwaysPresenting(stores.keystore())}
              : new KeyManager[0];
      context.init(managers, trust.getTrustManagers(), null);
      return context;
    }
  }

  private static KeyManager alwaysPresenting(KeyStore store) throws Exception {
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, null);
    return new FixedAliasKeyManager(
        (X509ExtendedKeyManager) keys.getKeyManagers()[0], store.aliases().nextElement());
  }

  private static final class FixedAliasKeyManager extends X509ExtendedKeyManager {
    private final X509ExtendedKeyManager keys;
    private final String alias;

    FixedAliasKeyManager(X509ExtendedKeyManager keys, String storeAlias) {
      this.keys = keys;
      String[] known = keys.getClientAliases("EC", new Principal[0]);
      this.alias = known == null ? storeAlias : known[0];
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return alias;
    }

    @Override
    public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
      return alias;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return new String[] {alias};
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return new String[0];
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return alias;
    }

    @Override
    public X509Certificate[] getCertificateChain(String keyAlias) {
      return keys.getCertificateChain(keyAlias);
    }

    @Override
    public PrivateKey getPrivateKey(String keyAlias) {
      return keys.getPrivateKey(keyAlias);
    }
  }
}
