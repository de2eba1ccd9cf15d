package io.dure.registry.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.dure.http.ConsoleSettings;
import io.dure.http.HttpListener;
import io.dure.http.HttpLogin;
import io.dure.http.HttpLogin.Admission;
import io.dure.http.HttpReply;
import io.dure.http.OriginCheck;
import io.dure.http.Query;
import io.dure.http.RecordPosts;
import io.dure.http.RequestThreads;
import io.dure.http.Response;
import io.dure.http.login.Accounts;
import io.dure.http.login.ConsoleUser;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.rpc.RegistrySchema;
import io.dure.text.Json;
import io.dure.text.PrintableText;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of the schema registry. It has the console's TLS and logins, but its clients are
 * programs: they use any host name, and a whole fleet of them may start at once. So requests wait
 * for their turn instead of being rejected, and requests of browsers are not served.
 */
public final class RegistryGateway implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RegistryGateway.class);

  private static final String TYPE = "application/vnd.schemaregistry.v1+json";

  /** The requests that may hold a schema in memory. A large body counts as several. */
  private static final int MAX_CONCURRENT_REQUESTS = 16;

  private static final int LARGE_BODY_PERMITS = 4;
  private static final int SMALL_BODY_BYTES = 32 << 10;

  /** JSON's escape sequences can triple the size of a schema. */
  private static final int MAX_BODY_BYTES = 4 * RegistrySchema.MAX_BYTES;

  private static final long MAX_WAIT_MS = 20_000;
  private static final Pattern TOPIC_PATH = Pattern.compile("/topics/([^/]+)/?");

  private final HttpListener listener;
  private final OriginCheck names;
  private final Optional<HttpLogin> login;
  private final Function<ConsoleUser, RegistryBroker> brokers;
  private final Optional<RecordPosts> posts;
  private final Optional<Accounts> accounts;
  private final RequestThreads threads = new RequestThreads();
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT_REQUESTS, true);
  private final KeptConnections connections = new KeptConnections();

  /** Posts wait for their commit, and must not keep serializers from their schemas meanwhile. */
  private final Semaphore postPermits = new Semaphore(MAX_CONCURRENT_REQUESTS, true);

  /**
   * Binds the port and starts to serve.
   *
   * @param settings of which the write policy and the public URLs do not apply
   * @param posts empty if the port does not write records
   */
  public RegistryGateway(
      ConsoleSettings settings,
      Function<ConsoleUser, RegistryBroker> brokers,
      Optional<RecordPosts> posts)
      throws IOException {
    this.posts = posts;
    this.accounts = settings.login().map(ConsoleSettings.Login::accounts);
    this.brokers = brokers;
    this.listener = HttpListener.bind(settings.address(), settings.fallbackPorts(), settings.tls());
    this.names = new OriginCheck(settings.address().host(), settings.hosts(), List.of());
    int port = listener.address().port();
    this.login =
        settings
            .login()
            .map(it ->
                new HttpLogin("registry", it.accounts(), RegistryGateway::nowMs, port, false));
    listener.start(this::serve, threads::executeInTurn);
  }

  public HttpListener listener() {
    return listener;
  }

  private void serve(HttpExchange exchange) throws IOException {
    threads.endWaiting();
    try {
      handle(exchange, admit(exchange));
    } catch (RuntimeException e) {
      if (!(e instanceof RegistryError)) {
        String path = PrintableText.escape(exchange.getRequestURI().getRawPath());
        log.error("the registry request {} failed", path, e);
      }
      if (exchange.getResponseCode() > 0) {
        throw new IOException("a list is incomplete, so its connection is closed", e);
      }
      Failure failure =
          e instanceof RegistryError error
              ? error.failure()
              : new Failure(500, "internal error; see the broker's log");
      int status = failure.code() < 1_000 ? failure.code() : failure.status();
      send(
          exchange,
          status,
          Json.object("error_code", failure.code(), "message", failure.message()));
    }
    HttpReply.discardBody(exchange);
    exchange.close();
  }

  private ConsoleUser admit(HttpExchange exchange) {
    if (listener.lacksCertificate(exchange)) {
      throw new RegistryError(
          Failure.FORBIDDEN,
          "the registry requires a client certificate that the broker trusts"
              + " (ssl.client.auth=required)");
    }
    if (exchange.getRequestHeaders().containsKey("Origin")) {
      throw new RegistryError(
          Failure.FORBIDDEN, "the registry does not serve web pages, which send the header Origin");
    }
    if (names.rebindingRejection(exchange.getRequestHeaders(), listener.isLoopback()).isPresent()) {
      throw new RegistryError(
          421,
          "on loopback, or with a browser's header Accept-Language, the registry accepts only"
              + " localhost, an IP address or the broker's advertised host in the header Host");
    }
    return switch (login.map(it -> it.admit(exchange)).orElse(null)) {
      case null -> new ConsoleUser("", HttpLogin.host(exchange), false);
      case Admission.Known(ConsoleUser user) -> user;
      case Admission.Rejected(Response response) -> {
        response.headers().forEach(exchange.getResponseHeaders()::set);
        throw new RegistryError(response.status() * 100 + 1, response.reason());
      }
    };
  }

  private void handle(HttpExchange exchange, ConsoleUser user) throws IOException {
    byte[] start = read(exchange, SMALL_BODY_BYTES + 1);
    boolean isLarge = start.length > SMALL_BODY_BYTES;
    int count = isLarge ? LARGE_BODY_PERMITS : 1;
    Matcher topic =
        TOPIC_PATH.matcher(Objects.requireNonNullElse(exchange.getRequestURI().getPath(), ""));
    Semaphore slots = topic.matches() ? postPermits : permits;
    if (!threads.acquire(slots, count, MAX_WAIT_MS)) {
      throw new RegistryError(50301, "too many concurrent requests; try again in a moment");
    }
    try {
      byte[] body = isLarge ? withRest(start, exchange) : start;
      if (topic.matches()) {
        Response response = post(exchange, topic.group(1), user, body);
        beginResponse(exchange);
        HttpReply.send(exchange, response);
        return;
      }
      Object result =
          RegistryRoutes.handle(
              exchange.getRequestMethod(), exchange.getRequestURI(), body, brokers.apply(user));
      if (result instanceof Stream<?> items) {
        sendList(exchange, items.iterator());
      } else {
        send(exchange, 200, result);
      }
    } finally {
      slots.release(count);
    }
  }

  private Response post(HttpExchange exchange, String topic, ConsoleUser user, byte[] body) {
    if (!exchange.getRequestMethod().equals("POST")) {
      throw new RegistryError(405, "a topic supports only POST; read it with a Kafka client");
    }
    RecordPosts writer =
        posts.orElseThrow(() ->
            new RegistryError(
                Failure.FORBIDDEN,
                "this port does not write records; start the broker with registry.produce.enable=true"));
    String type =
        Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Content-Type"), "");
    String parameters = Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "");
    try {
      return writer.post(
          topic, type, Query.of("POST", "", parameters, "").withUser(user), body, accounts);
    } catch (Query.InvalidQueryException e) {
      throw new RegistryError(400, String.valueOf(e.getMessage()));
    }
  }

  private byte[] read(HttpExchange exchange, int maxBytes) throws IOException {
    threads.beginWaiting();
    byte[] bytes = exchange.getRequestBody().readNBytes(maxBytes);
    threads.endWaiting();
    return bytes;
  }

  private byte[] withRest(byte[] start, HttpExchange exchange) throws IOException {
    byte[] rest = read(exchange, MAX_BODY_BYTES + 1 - start.length);
    if (start.length + rest.length > MAX_BODY_BYTES) {
      throw new RegistryError(
          Failure.TOO_LARGE,
          "the request exceeds %d bytes; a schema may have up to %d bytes"
              .formatted(MAX_BODY_BYTES, RegistrySchema.MAX_BYTES));
    }
    byte[] body = Arrays.copyOf(start, start.length + rest.length);
    System.arraycopy(rest, 0, body, start.length, rest.length);
    return body;
  }

  /** Sends a schema's bare text, or any other value as JSON. */
  private void send(HttpExchange exchange, int status, Object value) throws IOException {
    String text = value instanceof String bare ? bare : Json.write(value);
    beginResponse(exchange);
    HttpReply.send(exchange, new Response(status, TYPE, text.getBytes(UTF_8)));
  }

  /** Sends a list while its pages arrive, so that its length does not affect memory. */
  private void sendList(HttpExchange exchange, Iterator<?> items) throws IOException {
    if (!items.hasNext() || exchange.getRequestMethod().equals("HEAD")) {
      send(exchange, 200, List.of());
      return;
    }
    beginResponse(exchange);
    OutputStream out = HttpReply.begin(exchange, TYPE);
    boolean hasNext = true;
    for (String separator = "["; hasNext; separator = ",") {
      out.write((separator + Json.write(items.next())).getBytes(UTF_8));
      threads.endWaiting();
      hasNext = items.hasNext();
      threads.beginWaiting();
    }
    out.write(']');
  }

  private void beginResponse(HttpExchange exchange) {
    if (!connections.keep(exchange.getRemoteAddress(), nowMs())) {
      exchange.getResponseHeaders().set("Connection", "close");
    }
    threads.beginWaiting();
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  @Override
  public void close() {
    listener.stop();
    threads.close();
  }
}
