package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.dure.text.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** A schema registry on the loopback interface that serves the schemas of the fixtures. */
public final class FakeRegistry implements AutoCloseable {
  final List<String> requests = new CopyOnWriteArrayList<>();
  final Map<String, HttpHandler> handlers = new ConcurrentHashMap<>();

  private final HttpServer server;
  private final JsonNode fixtures;
  private volatile String authorization = "";

  public FakeRegistry() throws IOException {
    this(HttpServer.create());
  }

  /** Serves HTTPS, and requires a client certificate. */
  public FakeRegistry(SSLContext tls) throws IOException {
    this(https(tls));
  }

  private static HttpServer https(SSLContext tls) throws IOException {
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = tls.getDefaultSSLParameters();
            parameters.setNeedClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    return server;
  }

  private FakeRegistry(HttpServer server) throws IOException {
    this.server = server;
    try (InputStream input = FakeRegistry.class.getResourceAsStream("/schema/fixtures.json")) {
      fixtures = new ObjectMapper().readTree(input);
    }
    for (Map.Entry<String, JsonNode> response : fixtures.path("responses").properties()) {
      boolean protobuf = response.getValue().path("schemaType").asText().equals("PROTOBUF");
      handlers.put(
          response.getKey(),
          exchange ->
              respond(
                  exchange,
                  200,
                  protobuf && !exchange.getRequestURI().toString().contains("format=serialized")
                      ? "{\"schemaType\":\"PROTOBUF\",\"schema\":\"syntax = 'proto3';\"}"
                      : response.getValue().toString()));
    }
    server.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  public String url() {
    return (server instanceof HttpsServer ? "https" : "http")
        + "://127.0.0.1:"
        + server.getAddress().getPort();
  }

  /** Returns a value that a real serializer wrote. */
  public byte[] record(String name) {
    return Base64.getDecoder().decode(fixtures.path("records").required(name).asText());
  }

  public void requireLogin(String userInfo) {
    authorization = "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8));
  }

  void register(int id, String format, String schema) {
    serve("/schemas/ids/" + id, Json.write(Json.object("schemaType", format, "schema", schema)));
  }

  void serve(String path, String body) {
    handlers.put(path, exchange -> respond(exchange, 200, body));
  }

  private void handle(HttpExchange exchange) throws IOException {
    requests.add(exchange.getRequestURI().toString());
    if (!authorization.isEmpty()
        && !authorization.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"registry\"");
      respond(exchange, 401, "{\"error_code\":401}");
      return;
    }
    handlers
        .getOrDefault(
            exchange.getRequestURI().getRawPath(),
            unknown -> respond(unknown, 404, "{\"error_code\":40403}"))
        .handle(exchange);
  }

  static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(UTF_8);
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
