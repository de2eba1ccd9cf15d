package io.dure.http;

import com.sun.net.httpserver.HttpExchange;
import io.dure.config.PublicUrl;
import io.dure.http.HttpLogin.HttpPage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of the console. It limits the number and size of requests, and rejects
 * cross-origin requests ({@link OriginCheck}). Every page is also served below the path of each
 * public URL, so a proxy may forward that prefix or remove it.
 */
public final class HttpGateway implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HttpGateway.class);

  private static final int MAX_CONCURRENT_REQUESTS = 16;

  /**
   * A separate limit each for {@code /metrics} and {@code /health}, so that other requests cannot
   * delay them.
   */
  private static final int MAX_CONCURRENT_PROBES = 8;

  /** A separate limit, so that password guessing does not delay users who are logged in. */
  private static final int MAX_CONCURRENT_LOGINS = 4;

  private static final int MAX_BODY_BYTES = 1 << 20;

  private final HttpListener listener;
  private final ConsoleSettings settings;
  private final OriginCheck origins;
  private final RequestThreads threads = new RequestThreads();
  private final RequestClass pages = new RequestClass(new Semaphore(MAX_CONCURRENT_REQUESTS), true);
  private final RequestClass logins = new RequestClass(new Semaphore(MAX_CONCURRENT_LOGINS), true);
  private final RequestClass scrapes =
      new RequestClass(new Semaphore(MAX_CONCURRENT_PROBES), false);
  private final RequestClass probes = new RequestClass(new Semaphore(MAX_CONCURRENT_PROBES), false);

  /** Filled before the server starts. */
  private final List<Route> routes = new ArrayList<>();

  /** A page that serves all paths that begin with {@code path}, unless a longer route matches. */
  private record Route(
      String path,
      HttpPage page,
      RequestClass kind,
      Function<HttpExchange, Optional<Response>> check) {}

  /**
   * A class of requests with its own concurrency limit.
   *
   * @param readsBody false if its pages accept no body, so that a slowly sent body does not hold a
   *     permit
   */
  private record RequestClass(Semaphore permits, boolean readsBody) {}

  private HttpGateway(HttpListener listener, ConsoleSettings settings) {
    this.listener = listener;
    this.settings = settings;
    this.origins =
        new OriginCheck(settings.address().host(), settings.hosts(), settings.publicUrls());
  }

  /** Binds the port, or one of the following ports if the settings allow it. */
  public static HttpGateway open(ConsoleSettings settings) throws IOException {
    return new HttpGateway(
        HttpListener.bind(settings.address(), settings.fallbackPorts(), settings.tls()), settings);
  }

  public HttpListener listener() {
    return listener;
  }

  public boolean mayWrite() {
    return switch (settings.write()) {
      case ALWAYS -> true;
      case NEVER -> false;
      case LOCAL ->
          listener.isLoopback() || (settings.login().isPresent() && listener.isEncrypted());
    };
  }

  /** Adds a page for browsers, which must use one of this console's host names. */
  public void on(String path, HttpPage page) {
    routes.add(new Route(path, page, pages, exchange -> browserRejection(exchange, mayWrite())));
  }

  /** Adds a login or logout page. Such a page is also allowed on a read-only console. */
  public void onLogin(String path, HttpPage page) {
    routes.add(new Route(path, page, logins, exchange -> browserRejection(exchange, true)));
  }

  /** Adds a read-only page for programs; see {@link #rebindingRejection}. */
  public void onScrape(String path, HttpPage page) {
    routes.add(
        new Route(
            path, page, scrapes, it -> certificateRejection(it).or(() -> rebindingRejection(it))));
  }

  /** See {@link OriginCheck#rebindingRejection}. */
  public Optional<Response> rebindingRejection(HttpExchange exchange) {
    return origins.rebindingRejection(exchange.getRequestHeaders(), listener.isLoopback());
  }

  /** Adds a read-only page for health probes, which use any name and have no certificate. */
  public void onProbe(String path, HttpPage page) {
    routes.add(new Route(path, page, probes, _ -> Optional.empty()));
  }

  private Optional<Response> certificateRejection(HttpExchange exchange) {
    return listener.lacksCertificate(exchange)
        ? Optional.of(
            Response.rejected(
                403,
                "this console requires a client certificate that the broker trusts"
                    + " (ssl.client.auth=required); only /health is served without one"))
        : Optional.empty();
  }

  private Optional<Response> browserRejection(HttpExchange exchange, boolean mayWrite) {
    return certificateRejection(exchange).or(() -> origins.rejection(exchange, mayWrite));
  }

  /** Starts the server. A page for {@code /} must have been added. */
  public void start() {
    listener.start(this::serve, threads);
  }

  private void serve(HttpExchange exchange) throws IOException {
    threads.endWaiting();
    String path = withoutPrefix(exchange.getRequestURI().getPath());
    Route route =
        routes.stream()
            .filter(each -> path.startsWith(each.path()))
            .max(Comparator.comparingInt(each -> each.path().length()))
            .orElseThrow();
    Optional<Response> rejection = route.check().apply(exchange);
    if (rejection.isPresent()) {
      HttpReply.send(exchange, rejection.get());
    } else if (route.kind().permits().tryAcquire()) {
      try {
        HttpReply.send(exchange, handle(exchange, path, route));
      } finally {
        route.kind().permits().release();
      }
    } else {
      HttpReply.send(
          exchange, Response.rejected(503, "too many concurrent requests; try again in a moment"));
    }
    threads.beginWaiting();
    HttpReply.discardBody(exchange);
    exchange.close();
  }

  /** Removes the longest prefix of a public URL with which the path begins. */
  private String withoutPrefix(String path) {
    int length =
        settings.publicUrls().stream()
            .map(PublicUrl::prefix)
            .filter(prefix -> (path + "/").startsWith(prefix + "/"))
            .mapToInt(String::length)
            .max()
            .orElse(0);
    return length == path.length() ? "/" : path.substring(length);
  }

  private static Response handle(HttpExchange exchange, String path, Route route)
      throws IOException {
    byte[] body =
        route.kind().readsBody()
            ? exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1)
            : new byte[0];
    if (body.length > MAX_BODY_BYTES) {
      return Response.rejected(
              413, "the request body exceeds the limit of " + MAX_BODY_BYTES + " bytes")
          .with("Connection", "close");
    }
    try {
      String query = exchange.getRequestURI().getRawQuery();
      return route
          .page()
          .handle(
              exchange,
              Query.of(
                  exchange.getRequestMethod(),
                  path,
                  query == null ? "" : query,
                  new String(body, StandardCharsets.UTF_8)));
    } catch (Query.InvalidQueryException e) {
      return Response.rejected(400, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      log.error("{} failed", path, e);
      return Response.rejected(500, "internal error; see the broker log for details");
    }
  }

  @Override
  public void close() {
    listener.stop();
    threads.close();
  }
}
