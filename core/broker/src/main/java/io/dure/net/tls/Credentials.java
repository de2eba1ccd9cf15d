package io.dure.net.tls;

import io.dure.net.tls.TlsSettings.ClientAuth;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the broker's certificate and the certificates that it trusts. */
final class Credentials {
  private static final String CLIENT_AUTH = "ssl.client.auth";

  private final Map<String, Object> ssl;
  private final ClientAuth clientAuth;
  private final boolean forBrokers;
  private final SSLContext context;
  private final X509ExtendedTrustManager trust;
  private final List<List<X509Certificate>> ownChains;

  private Credentials(
      Map<String, Object> ssl,
      ClientAuth clientAuth,
      boolean forBrokers,
      KeyStore own,
      @Nullable KeyStore trusted)
      throws GeneralSecurityException {
    this.forBrokers = forBrokers;
    this.ssl = ssl;
    this.clientAuth = clientAuth;
    this.trust = trustManager(trusted);
    this.ownChains = chains(own);
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own, keyPassword().orElse(null));
    this.context = SSLContext.getInstance(text(SslConfigs.SSL_PROTOCOL_CONFIG));
    TrustManager checks =
        clientAuth == ClientAuth.NONE ? new DeferredClientTrustManager(trust) : trust;
    context.init(keys.getKeyManagers(), new TrustManager[] {checks}, null);
  }

  /**
   * Loads the keystore and truststore.
   *
   * @param forBrokers whether they are used for inter-broker connections, in which case they are
   *     checked to allow two brokers to connect to each other
   * @throws GeneralSecurityException with a message for the operator
   */
  static Credentials load(Map<String, String> settings, boolean forBrokers)
      throws GeneralSecurityException {
    require(settings, SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, SslConfigs.SSL_KEYSTORE_KEY_CONFIG);
    String auth = settings.getOrDefault(CLIENT_AUTH, "none").toLowerCase(Locale.ROOT);
    if (forBrokers || !auth.equals("none")) {
      // Without a truststore, Java trusts all public CAs and would accept a certificate from any of
      // them.
      require(
          settings,
          SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
          SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG);
    }
    var keys = new ConfigDef();
    SslConfigs.addClientSslSupport(keys);
    var factory = new SslFactory(ConnectionMode.SERVER, null, forBrokers);
    try {
      var ssl = new HashMap<String, Object>(keys.parse(settings));
      ssl.put(CLIENT_AUTH, auth);
      factory.configure(ssl);
      SslEngineFactory stores = factory.sslEngineFactory();
      return new Credentials(
          ssl,
          ClientAuth.valueOf(auth.toUpperCase(Locale.ROOT)),
          forBrokers,
          stores.keystore(),
          stores.truststore());
    } catch (KafkaException e) {
      throw new GeneralSecurityException(CredentialsError.explain(settings, e), e);
    } finally {
      factory.close();
    }
  }

  private static void require(Map<String, String> settings, String file, String inline)
      throws GeneralSecurityException {
    if ((settings.getOrDefault(file, "") + settings.getOrDefault(inline, "")).isBlank()) {
      throw new GeneralSecurityException(file + " must be set");
    }
  }

  private static X509ExtendedTrustManager trustManager(@Nullable KeyStore trusted)
      throws GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    for (TrustManager each : trust.getTrustManagers()) {
      if (each instanceof X509ExtendedTrustManager certificates) {
        return certificates;
      }
    }
    throw new GeneralSecurityException("no X.509 trust manager is available in this JVM");
  }

  private static List<List<X509Certificate>> chains(KeyStore own) throws GeneralSecurityException {
    List<List<X509Certificate>> chains = new ArrayList<>();
    for (String alias : Collections.list(own.aliases())) {
      Certificate[] chain = own.getCertificateChain(alias);
      if (chain != null && chain.length > 0 && chain[0] instanceof X509Certificate) {
        chains.add(Arrays.stream(chain).map(X509Certificate.class::cast).toList());
      }
    }
    return List.copyOf(chains);
  }

  /** Returns whether one of the broker's own certificates has this subject. */
  boolean isOwn(X500Principal subject) {
    return ownChains.stream()
        .anyMatch(chain -> chain.getFirst().getSubjectX500Principal().equals(subject));
  }

  /** Returns the certificates in the truststore. */
  List<X509Certificate> trusted() {
    return List.of(trust.getAcceptedIssuers());
  }

  private Optional<char[]> keyPassword() {
    Object password = ssl.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
    Object ofStore = ssl.get(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG);
    return (password != null ? password : ofStore) instanceof Password given
        ? Optional.of(given.value().toCharArray())
        : Optional.empty();
  }

  private String text(String key) {
    return Optional.ofNullable(ssl.get(key)).map(Object::toString).orElse("");
  }

  ClientAuth clientAuth() {
    return clientAuth;
  }

  SSLContext context() {
    return context;
  }

  /**
   * Returns the earliest expiration time of the certificates in the broker's chain, in wall-clock
   * milliseconds.
   */
  long expiresMs() {
    return ownChains.stream()
        .flatMap(List::stream)
        .mapToLong(certificate -> certificate.getNotAfter().toInstant().toEpochMilli())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Returns the certificate chain of each private key, starting with the broker's own certificate.
   */
  List<List<X509Certificate>> ownChains() {
    return ownChains;
  }

  /** Returns an engine for an incoming connection. */
  SSLEngine serverEngine() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    restrict(engine);
    if (clientAuth == ClientAuth.REQUIRED) {
      engine.setNeedClientAuth(true);
    } else {
      // also with NONE on an inter-broker listener, because brokers must present a certificate
      engine.setWantClientAuth(forBrokers || clientAuth == ClientAuth.REQUESTED);
    }
    return engine;
  }

  /** Returns an engine for an outgoing connection. */
  SSLEngine clientEngine(String host, int port) {
    SSLEngine engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    restrict(engine);
    SSLParameters parameters = engine.getSSLParameters();
    configureHostnameVerification(parameters);
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** Enables host name verification of the peer's certificate, unless it is disabled. */
  void configureHostnameVerification(SSLParameters parameters) {
    parameters.setEndpointIdentificationAlgorithm(
        text(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG));
  }

  private void restrict(SSLEngine engine) {
    texts(SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG).ifPresent(engine::setEnabledProtocols);
    texts(SslConfigs.SSL_CIPHER_SUITES_CONFIG).ifPresent(engine::setEnabledCipherSuites);
  }

  private Optional<String[]> texts(String key) {
    return ssl.get(key) instanceof List<?> list && !list.isEmpty()
        ? Optional.of(list.stream().map(Object::toString).toArray(String[]::new))
        : Optional.empty();
  }

  /** Returns whether a client's certificate, given with its chain, is trusted now. */
  boolean trusts(X509Certificate[] chain) {
    if (chain.length == 0) {
      return false;
    }
    try {
      trust.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      return true;
    } catch (CertificateException | IllegalArgumentException e) {
      return false;
    }
  }
}
