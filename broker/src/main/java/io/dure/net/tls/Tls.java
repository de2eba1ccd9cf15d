package io.dure.net.tls;

import io.dure.base.Endpoint;
import io.dure.net.tls.TlsSettings.ClientAuth;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS side of the broker's port: the certificates in use, and the connections made with them.
 * Safe for all threads.
 */
public final class Tls {
  private static final Logger log = LoggerFactory.getLogger(Tls.class);

  /** Settings that name files. */
  private static final List<String> FILES =
      List.of("ssl.keystore.location", "ssl.truststore.location");

  /** The setting with the rules that make names of users out of those in certificates. */
  private static final String NAMES = "ssl.principal.mapping.rules";

  private static final int MAX_BROKER_SUBJECTS = 10_000;

  private final TlsSettings settings;
  private final boolean forBrokers;

  /** Threads that compute handshakes; their queue is bounded by the number of connections. */
  private final Executor workers =
      Executors.newFixedThreadPool(
          Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
          Thread.ofPlatform().daemon().name("tls-", 0).factory());

  private final SslPrincipalMapper names;
  private volatile Credentials credentials;
  private final AtomicInteger withdrawals = new AtomicInteger();

  /** Subjects of the certificates that were presented at the addresses of other brokers. */
  private final Set<X500Principal> brokerSubjects = ConcurrentHashMap.newKeySet();

  /** Contents of the files at the last load, successful or not. Guarded by this. */
  private List<ByteBuffer> loaded;

  /** Contents of the files at the last look. Guarded by this. */
  private List<ByteBuffer> seen;

  private Tls(TlsSettings settings, boolean forBrokers) throws GeneralSecurityException {
    this.forBrokers = forBrokers;
    this.settings = settings;
    this.loaded = contents();
    this.seen = loaded;
    this.credentials = Credentials.load(settings.ssl(), forBrokers);
    this.names = names(settings.ssl().getOrDefault(NAMES, "DEFAULT"));
  }

  private static SslPrincipalMapper names(String rules) throws GeneralSecurityException {
    try {
      return SslPrincipalMapper.fromRules(rules);
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException(NAMES + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Reads the certificates of a listener.
   *
   * @param forBrokers whether other brokers connect to it, too, and not only clients
   * @throws GeneralSecurityException with a text for the operator
   */
  public static Tls of(TlsSettings settings, boolean forBrokers) throws GeneralSecurityException {
    return new Tls(settings, forBrokers);
  }

  /** Reads the certificates of the listener to which brokers connect, too. */
  public static Tls of(TlsSettings settings) throws GeneralSecurityException {
    return new Tls(settings, true);
  }

  /** Whether connections that are not encrypted are allowed as well. */
  public boolean allowsPlaintext() {
    return settings.allowPlaintext();
  }

  public ClientAuth clientAuth() {
    return credentials.clientAuth();
  }

  /** When the first certificate of this broker's chain ends, in wall clock time. */
  public long expiresMs() {
    return credentials.expiresMs();
  }

  /** The certificate chain of each private key, beginning with this broker's own certificate. */
  public List<List<X509Certificate>> ownChains() {
    return credentials.ownChains();
  }

  /** Returns the certificates in use, for further servers of this process. */
  public SSLContext context() {
    return credentials.context();
  }

  /** Returns the enabled protocols and cipher suites, for further servers of this process. */
  public SSLParameters serverParameters() {
    return credentials.accepting().getSSLParameters();
  }

  /** Whether this broker trusts a client's certificate chain now; false for an empty one. */
  public boolean trusts(List<X509Certificate> chain) {
    return credentials.trusts(chain.toArray(X509Certificate[]::new));
  }

  // ---- connections

  /**
   * Begins the handshake of a connection that was accepted.
   *
   * @param first bytes that were already read from the socket
   * @param whenComputed calls {@link TlsTransport#handshake} again
   */
  public TlsTransport accept(
      SelectionKey key, ByteBuffer first, TlsBuffers buffers, Executor loop, Runnable whenComputed)
      throws IOException {
    Credentials now = credentials;
    boolean checked = now.clientAuth() != ClientAuth.NONE;
    return new TlsTransport(
        key, now.accepting(), checked, first, buffers, workers, loop, whenComputed);
  }

  /**
   * Begins the handshake of a connection to another broker.
   *
   * @param whenComputed calls {@link TlsTransport#handshake} again
   */
  public TlsTransport connect(
      SelectionKey key, Endpoint to, TlsBuffers buffers, Executor loop, Runnable whenComputed)
      throws IOException {
    return new TlsTransport(
        key,
        credentials.connecting(to.host(), to.port()),
        true,
        ByteBuffer.allocate(0),
        buffers,
        workers,
        loop,
        whenComputed);
  }

  /** Encrypts a connection to another broker. Blocks until the handshake is complete. */
  public Socket connect(Socket plain, Endpoint to) throws IOException {
    Credentials now = credentials;
    var socket =
        (SSLSocket)
            now.context().getSocketFactory().createSocket(plain, to.host(), to.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    now.identify(parameters);
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /**
   * Who the other side is by the certificate that it has shown, in Kafka's notation; empty if the
   * rules of the settings have no name for it.
   */
  public Optional<String> principal(TlsTransport connection) {
    return principal(connection.certificates()[0]);
  }

  private Optional<String> principal(X509Certificate certificate) {
    try {
      String name = certificate.getSubjectX500Principal().getName();
      return Optional.of("User:" + names.getName(name));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** As {@link #principal}; empty unless this broker trusts the certificate now. */
  public Optional<String> trusted(TlsTransport connection) {
    return credentials.trusts(connection.certificates()) ? principal(connection) : Optional.empty();
  }

  /** As {@link #trusted(TlsTransport)}, for a client of another server of this process. */
  public Optional<String> trusted(List<X509Certificate> chain) {
    return trusts(chain) ? principal(chain.getFirst()) : Optional.empty();
  }

  /** Records the certificate of a broker to which this broker has connected. */
  public void onConnectedToBroker(TlsTransport connection) {
    if (!connection.isAnonymous() && brokerSubjects.size() < MAX_BROKER_SUBJECTS) {
      brokerSubjects.add(connection.certificates()[0].getSubjectX500Principal());
    }
  }

  /**
   * Whether the other side's certificate has the subject of this broker's own, or of one that was
   * presented at the address of another broker. Does not check whether it is trusted.
   */
  public boolean hasBrokerSubject(TlsTransport connection) {
    X500Principal subject = connection.certificates()[0].getSubjectX500Principal();
    return credentials.isOwn(subject) || brokerSubjects.contains(subject);
  }

  // ---- changed files

  /**
   * Has changed files taken up for new connections, soon and on another thread.
   *
   * @param then runs on that thread when other certificates are in use
   */
  public void refresh(Runnable then) {
    workers.execute(() -> {
      if (reload()) {
        then.run();
      }
    });
  }

  /**
   * Loads the files if they have changed and did not change since the last look: they may be
   * written just now. If they cannot be used, the earlier certificates stay. Returns whether other
   * certificates are in use.
   */
  synchronized boolean reload() {
    List<ByteBuffer> now = contents();
    boolean settled = now.equals(seen);
    seen = now;
    if (!settled || now.equals(loaded)) {
      return false;
    }
    loaded = now;
    try {
      use(Credentials.load(settings.ssl(), forBrokers));
      log.info("new certificates are in use for new connections");
      return true;
    } catch (GeneralSecurityException e) {
      log.error(
          "the new certificates cannot be used, so the earlier ones stay: {}", e.getMessage());
      return false;
    }
  }

  /**
   * Has the files taken up at once, for a caller that has just written them whole. On return they
   * are in use for new connections. Reads files, and takes some milliseconds.
   *
   * @throws GeneralSecurityException if they cannot be used; then the earlier certificates stay
   */
  public synchronized void takeUp() throws GeneralSecurityException {
    List<ByteBuffer> now = contents();
    use(Credentials.load(settings.ssl(), forBrokers));
    loaded = now;
  }

  private void use(Credentials next) {
    boolean withdraws = !next.trusted().containsAll(credentials.trusted());
    credentials = next;
    if (withdraws) {
      withdrawals.incrementAndGet();
    }
  }

  /** How often certificates were removed from the trust store since the start. */
  int withdrawals() {
    return withdrawals.get();
  }

  boolean trusts(TlsTransport connection) {
    return credentials.trusts(connection.certificates());
  }

  private List<ByteBuffer> contents() {
    var contents = new ArrayList<ByteBuffer>();
    for (String file : FILES) {
      String name = settings.ssl().getOrDefault(file, "");
      contents.add(name.isEmpty() ? ByteBuffer.allocate(0) : read(Path.of(name)));
    }
    return contents;
  }

  private static ByteBuffer read(Path file) {
    try {
      return ByteBuffer.wrap(Files.readAllBytes(file));
    } catch (IOException e) {
      return ByteBuffer.allocate(0); // loading it tells why
    }
  }
}
