package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.model.MirrorSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/** Prepares connections to a source from its settings, which must be valid. Thread-safe. */
final class SourceSecurity {
  /**
   * The requirements of one connection.
   *
   * @param addresses the addresses to try, in order
   * @param tls creates the TLS engine, if the source uses TLS
   */
  record Prepared(
      List<InetSocketAddress> addresses,
      Optional<Supplier<SSLEngine>> tls,
      Optional<SaslLogin> login) {}

  private final MirrorSource source;
  private final OAuthTokens tokens;

  // Guarded by this.
  private @Nullable DefaultSslEngineFactory engines;

  SourceSecurity(MirrorSource source) {
    this.source = source;
    this.tokens =
        new OAuthTokens(
            Optional.ofNullable(source.settings().get(SourceSettings.TRUSTED_CERTIFICATES)));
  }

  /**
   * Resolves the host and obtains the credentials. Blocks.
   *
   * @param attempt selects the first address, so that one silent address cannot hide the others
   */
  Prepared prepare(Endpoint broker, int attempt) throws IOException, GeneralSecurityException {
    Optional<Supplier<SSLEngine>> tls = Optional.empty();
    if (SourceSettings.usesTls(source)) {
      DefaultSslEngineFactory factory = engines();
      String identification =
          source
              .settings()
              .getOrDefault(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG, "https")
              .strip();
      tls =
          Optional.of(
              () -> factory.createClientSslEngine(broker.host(), broker.port(), identification));
    }
    var addresses = new ArrayList<InetSocketAddress>();
    for (InetAddress address : InetAddress.getAllByName(broker.host())) {
      addresses.add(new InetSocketAddress(address, broker.port()));
    }
    Collections.rotate(addresses, -attempt);
    return new Prepared(addresses, tls, login());
  }

  private Optional<SaslLogin> login() throws IOException, GeneralSecurityException {
    Optional<SourceLogin> login = SourceSettings.login(source);
    if (login.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        switch (login.get()) {
          case SourceLogin.Password password -> SaslLogin.of(password);
          case SourceLogin.OAuth oauth -> SaslLogin.of(oauth, tokens.get(oauth));
        });
  }

  @SuppressWarnings("UnusedException") // it may quote a value
  private synchronized DefaultSslEngineFactory engines() throws LinkFailure {
    if (engines == null) {
      var settings = new HashMap<>(source.settings());
      settings.remove(SourceSettings.TRUSTSTORE_TYPE);
      settings.remove(SourceSettings.KEYSTORE_TYPE);
      if (settings.containsKey(SourceSettings.TRUSTED_CERTIFICATES)) {
        settings.put(SourceSettings.TRUSTSTORE_TYPE, "PEM");
      }
      if (settings.containsKey(SourceSettings.KEY)) {
        settings.put(SourceSettings.KEYSTORE_TYPE, "PEM");
      }
      try {
        var factory = new DefaultSslEngineFactory();
        factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
        // Protocols and cipher suites are validated only when an engine is created.
        factory.createClientSslEngine("localhost", 0, "");
        engines = factory;
      } catch (RuntimeException e) {
        throw new LinkFailure(
            "the source's TLS settings are invalid; check the certificates, the key (PKCS #8), its"
                + " password, and the names of protocols and cipher suites");
      }
    }
    return engines;
  }
}
