package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.client.ClientTls;
import io.dure.client.SaslLogin;
import io.dure.model.MirrorSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Prepares connections to a source from its settings, which must be valid. Thread-safe. */
final class SourceSecurity {
  /**
   * The requirements of one connection.
   *
   * @param addresses the addresses to try, in order
   * @param tls present if the source uses TLS
   */
  record Prepared(
      List<InetSocketAddress> addresses, Optional<Tls> tls, Optional<SaslLogin> login) {}

  /** The TLS settings for one broker. */
  record Tls(ClientTls settings, Endpoint broker) {
    /** Performs the TLS handshake on a connected socket. */
    Socket secure(Socket tcp) throws IOException {
      var factory = settings.factory();
      var socket =
          (SSLSocket)
              factory
                  .sslContext()
                  .getSocketFactory()
                  .createSocket(tcp, broker.host(), broker.port(), true);
      // Kafka applies the protocols, the cipher suites and the host name check only to engines.
      socket.setSSLParameters(
          factory
              .createClientSslEngine(broker.host(), broker.port(), settings.identification())
              .getSSLParameters());
      socket.startHandshake();
      return socket;
    }
  }

  private static final int LOOKUP_THREADS = 8;

  /** A name lookup would block the carrier of a virtual thread, which the whole broker shares. */
  private final ThreadPoolExecutor lookups =
      new ThreadPoolExecutor(
          LOOKUP_THREADS,
          LOOKUP_THREADS,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("mirror-lookup").factory());

  private final MirrorSource source;
  private final OAuthTokens tokens;

  // Guarded by this.
  private @Nullable ClientTls tls;

  SourceSecurity(MirrorSource source) {
    lookups.allowCoreThreadTimeOut(true);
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
  @SuppressWarnings("UnusedException") // it may quote a value
  Prepared prepare(Endpoint broker, int attempt) throws LinkFailure, InterruptedException {
    Future<Prepared> lookup = lookups.submit(() -> lookUp(broker, attempt));
    try {
      return lookup.get();
    } catch (ExecutionException e) {
      throw new LinkFailure(FailureReasons.of(lookup.exceptionNow(), ConnectionStage.LOOKUP));
    } finally {
      lookup.cancel(true);
    }
  }

  private Prepared lookUp(Endpoint broker, int attempt) throws IOException {
    Optional<Tls> secure =
        SourceSettings.usesTls(source) ? Optional.of(new Tls(tls(), broker)) : Optional.empty();
    var addresses = new ArrayList<InetSocketAddress>();
    for (InetAddress address : InetAddress.getAllByName(broker.host())) {
      addresses.add(new InetSocketAddress(address, broker.port()));
    }
    Collections.rotate(addresses, -attempt);
    return new Prepared(addresses, secure, login());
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
