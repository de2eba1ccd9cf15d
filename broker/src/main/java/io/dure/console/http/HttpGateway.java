package io.dure.console.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.dure.base.Endpoint;
import io.dure.console.http.HttpLogin.HttpPage;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of the console. It limits the number and size of requests, and refuses those that
 * do not come from its own pages ({@link OriginCheck}).
 */
public final class HttpGateway implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HttpGateway.class);

  private static final int CONNECTIONS = 512;

  /** Beyond these, a connection is closed after its response: idle ones never take all places. */
  private static final int IDLE_CONNECTIONS = 128;

  /** The request line is included; that of a page of 1,000 partitions has some 50 KB. */
  private static final int MAX_HEADER_BYTES = 128 << 10;

  private static final int REQUESTS_AT_A_TIME = 16;

  /** For {@code /metrics}, and as many for {@code /health}: other requests must not delay them. */
  private static final int PROBES_AT_A_TIME = 8;

  /** So that who tries passwords does not hold up those who have logged in. */
  private static final int LOGINS_AT_A_TIME = 4;

  private static final int MAX_BODY_BYTES = 1 << 20;

  private final HttpServer server;
  private final ConsoleSettings settings;
  private final boolean loopback;
  private final OriginCheck origins;
  private final RequestThreads threads = new RequestThreads();
  private final RequestClass pages = new RequestClass(new Semaphore(REQUESTS_AT_A_TIME), true);
  private final RequestClass logins = new RequestClass(new Semaphore(LOGINS_AT_A_TIME), true);
  private final RequestClass scrapes = new RequestClass(new Semaphore(PROBES_AT_A_TIME), false);
  private final RequestClass probes = new RequestClass(new Semaphore(PROBES_AT_A_TIME), false);

  /**
   * A class of requests with its own limit.
   *
   * @param readsBody false if its pages take no body, so that a slow one holds no permit
   */
  private record RequestClass(Semaphore permits, boolean readsBody) {}

  private HttpGateway(HttpServer server, ConsoleSettings settings, boolean loopback) {
    this.server = server;
    this.settings = settings;
    this.loopback = loopback;
    this.origins = new OriginCheck(settings.address().host(), settings.hosts());
  }

  /** Binds the port, or one of the following ports if the settings allow it. */
  public static HttpGateway open(ConsoleSettings settings) throws IOException {
    // The JDK's HTTP server reads these limits once, when its classes are loaded.
    System.setProperty("jdk.httpserver.maxConnections", String.valueOf(CONNECTIONS));
    System.setProperty("sun.net.httpserver.maxReqTime", "10");
    System.setProperty("sun.net.httpserver.maxRspTime", "60");
    System.setProperty("sun.net.httpserver.maxReqHeaders", "64");
    System.setProperty("sun.net.httpserver.idleInterval", "30");
    System.setProperty("sun.net.httpserver.clockTick", "1000");
    System.setProperty("sun.net.httpserver.maxIdleConnections", String.valueOf(IDLE_CONNECTIONS));
    System.setProperty("sun.net.httpserver.maxReqHeaderSize", String.valueOf(MAX_HEADER_BYTES));
    System.setProperty("sun.net.httpserver.nodelay", "true");
    Endpoint wanted = settings.address();
    InetAddress address = InetAddress.getByName(wanted.host());
    HttpServer server =
        settings.tls().isPresent() && !address.isLoopbackAddress()
            ? HttpsServer.create()
            : HttpServer.create();
    for (int i = 0; ; i++) {
      try {
        server.bind(new InetSocketAddress(address, wanted.port() + i), CONNECTIONS);
        break;
      } catch (BindException e) {
        if (i >= settings.elsewhere()) {
          throw e;
        }
      }
    }
    var gateway = new HttpGateway(server, settings, address.isLoopbackAddress());
    gateway.refresh();
    return gateway;
  }

  /** Uses the certificates that are in use now for new connections. */
  public void refresh() {
    if (server instanceof HttpsServer secure && settings.tls().isPresent()) {
      secure.setHttpsConfigurator(new HttpsPolicy(settings.tls().get()));
    }
  }

  public boolean isEncrypted() {
    return server instanceof HttpsServer;
  }

  public boolean isLoopback() {
    return loopback;
  }

  public boolean isWildcard() {
    return server.getAddress().getAddress().isAnyLocalAddress();
  }

  public Endpoint address() {
    return new Endpoint(settings.address().host(), server.getAddress().getPort());
  }

  public boolean mayWrite() {
    return switch (settings.write()) {
      case ALWAYS -> true;
      case NEVER -> false;
      case LOCAL -> loopback || (settings.login().isPresent() && isEncrypted());
    };
  }

  /** Adds a page for browsers, which have to use one of this console's names. */
  public void on(String path, HttpPage page) {
    serve(path, page, pages, exchange -> browserRejection(exchange, mayWrite()));
  }

  /** Adds a page that begins or ends sessions, which is no change of the cluster. */
  public void onLogin(String path, HttpPage page) {
    serve(path, page, logins, exchange -> browserRejection(exchange, true));
  }

  /** Adds a page for programs, which may use any name. Such a page must not change anything. */
  public void onAnyName(String path, HttpPage page) {
    serve(path, page, scrapes, this::certificateRejection);
  }

  /** As {@link #onAnyName}, for health probes, which have no client certificate. */
  public void onProbe(String path, HttpPage page) {
    serve(path, page, probes, _ -> Optional.empty());
  }

  /** Whether every page but those for probes needs a client certificate. */
  public boolean needsCertificate() {
    return isEncrypted()
        && settings.tls().filter(ConsoleSettings.Tls::needsCertificate).isPresent();
  }

  private Optional<Answer> certificateRejection(HttpExchange exchange) {
    return settings
        .tls()
        .filter(_ -> isEncrypted())
        .flatMap(tls -> HttpsPolicy.rejection(tls, exchange));
  }

  private Optional<Answer> browserRejection(HttpExchange exchange, boolean mayWrite) {
    return certificateRejection(exchange).or(() -> origins.refusal(exchange, mayWrite));
  }

  public void start() {
    server.setExecutor(threads);
    server.start();
  }

  /**
   * An IOException is left to the server, which then closes the connection and frees its place at
   * once. Closing the exchange instead would keep the place until a timeout.
   */
  private void serve(
      String path,
      HttpPage page,
      RequestClass kind,
      Function<HttpExchange, Optional<Answer>> check) {
    server.createContext(
        path,
        exchange -> {
          threads.endWaiting();
          Optional<Answer> rejection = check.apply(exchange);
          if (rejection.isPresent()) {
            HttpReply.send(exchange, rejection.get());
          } else if (kind.permits().tryAcquire()) {
            try {
              HttpReply.send(exchange, answer(exchange, page, kind.readsBody()));
            } finally {
              kind.permits().release();
            }
          } else {
            HttpReply.send(
                exchange,
                Answer.refused(503, "too many requests at a time; try again in a moment"));
          }
          threads.beginWaiting();
          HttpReply.discardBody(exchange);
          exchange.close();
        });
  }

  private static Answer answer(HttpExchange exchange, HttpPage page, boolean readsBody)
      throws IOException {
    byte[] body =
        readsBody ? exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1) : new byte[0];
    if (body.length > MAX_BODY_BYTES) {
      return Answer.refused(413, "a request may have at most " + MAX_BODY_BYTES + " bytes")
          .with("Connection", "close");
    }
    try {
      String query = exchange.getRequestURI().getRawQuery();
      return page.answer(
          exchange,
          Query.of(
              exchange.getRequestMethod(),
              exchange.getRequestURI().getPath(),
              query == null ? "" : query,
              new String(body, StandardCharsets.UTF_8)));
    } catch (Query.Wrong e) {
      return Answer.refused(400, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      log.error("{} failed", exchange.getRequestURI().getPath(), e);
      return Answer.refused(500, "this is a mistake of Dure's own; its log tells more: " + e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.close();
  }
}
