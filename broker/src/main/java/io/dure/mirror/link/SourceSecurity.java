package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.client.ClientTls;
import io.dure.client.SaslLogin;
import io.dure.model.MirrorSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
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
  private @Nullable ClientTls tls;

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
  Prepared prepare(Endpoint broker, int attempt) throws IOException {
    Optional<Supplier<SSLEngine>> engine = Optional.empty();
    if (SourceSettings.usesTls(source)) {
      ClientTls loaded = tls();
      engine =
          Optional.of(() ->
              loaded
                  .factory()
                  .createClientSslEngine(broker.host(), broker.port(), loaded.identification()));
    }
    var addresses = new ArrayList<InetSocketAddress>();
    for (InetAddress address : InetAddress.getAllByName(broker.host())) {
      addresses.add(new InetSocketAddress(address, broker.port()));
    }
    Collections.rotate(addresses, -attempt);
    return new Prepared(addresses, engine, login());
  }

  private Optional<SaslLogin> login() throws LinkFailure {
    Optional<SourceLogin> login = SourceSettings.login(source);
    if (login.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        switch (login.get()) {
          case SourceLogin.Password it ->
              SaslLogin.password(it.mechanism(), it.user(), it.password(), it.delegationToken());
          case SourceLogin.OAuth oauth -> SaslLogin.bearer(tokens.get(oauth), oauth.extensions());
        });
  }

  @SuppressWarnings("UnusedException") // it may quote a value
  private synchronized ClientTls tls() throws LinkFailure {
    if (tls == null) {
      try {
        var settings = new HashMap<>(source.settings());
        // Keys and certificates imply PEM, which without them would require a file.
        settings.remove(SourceSettings.TRUSTSTORE_TYPE);
        settings.remove(SourceSettings.KEYSTORE_TYPE);
        ClientTls loaded = ClientTls.load(settings);
        // Protocols and cipher suites are validated only when an engine is created.
        loaded.factory().createClientSslEngine("localhost", 0, "");
        tls = loaded;
      } catch (RuntimeException e) {
        throw new LinkFailure(
            "the source's TLS settings are invalid; check the certificates, the key (PKCS #8), its"
                + " password, and the names of protocols and cipher suites");
      }
    }
    return tls;
  }
}
