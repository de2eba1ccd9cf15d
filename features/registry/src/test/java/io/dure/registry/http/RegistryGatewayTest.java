package io.dure.registry.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.http.ConsoleSettings;
import io.dure.http.HttpListener;
import io.dure.http.RequestThreads;
import io.dure.http.login.FakeAccounts;
import io.dure.rpc.RegistryQuery.GetById;
import io.dure.rpc.RegistryQuery.ListSchemas;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryRequest.ReadRegistry;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.rpc.RegistryResponse.Page;
import io.dure.rpc.RegistryResponse.SubjectVersion;
import io.dure.rpc.RegistrySchema;
import io.dure.security.TokenCheck;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the admission of requests, and the limits of the registry's server, with a fake broker. */
@Timeout(60)
class RegistryGatewayTest {
  private static final String LOOKUP = "GET /schemas/ids/1/schema";
  private static final String ROOT =
      "Authorization: Basic " + Base64.getEncoder().encodeToString("root:r:oot".getBytes(UTF_8));

  private final FakeAccounts accounts = new FakeAccounts();
  private final List<String> senders = new CopyOnWriteArrayList<>();
  private final List<AutoCloseable> resources = new ArrayList<>();
  private volatile Function<RegistryRequest<?>, RegistryResponse> broker = _ -> entry("s");
  private int port;

  private static Entry entry(String subject) {
    return new Entry(subject, 1, 1, "g", false, new RegistrySchema("AVRO", "\"int\"", List.of()));
  }

  private void open(boolean hasLogin) throws IOException {
    open("127.0.0.1", hasLogin);
  }

  private void open(String host, boolean hasLogin) throws IOException {
    var settings =
        new ConsoleSettings(
            new Endpoint(host, 0),
            0,
            ConsoleSettings.Write.ALWAYS,
            List.of("broker-1"),
            List.of(),
            Optional.empty(),
            Optional.of(new ConsoleSettings.Login(accounts, true)).filter(_ -> hasLogin));
    var gateway =
        new RegistryGateway(
            settings,
            user ->
                request -> {
                  senders.add(user.kafkaPrincipal() + " " + user.host());
                  return broker.apply(request);
                },
            Optional.empty());
    resources.add(gateway);
    port = gateway.listener().address().port();
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : resources) {
      each.close();
    }
  }

  private Socket connect(String text) throws IOException {
    var socket = new Socket("127.0.0.1", port);
    resources.add(socket);
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  private static String request(String line, String... headers) {
    String all = String.join("\r\n", headers);
    return "%s HTTP/1.1\r\n%s\r\n%s\r\n"
        .formatted(
            line,
            all.startsWith("Host") ? "X: 1" : "Host: localhost",
            all.isEmpty() ? "" : all + "\r\n");
  }

  private String send(String line, String... headers) throws IOException {
    String text = request(line, headers).replaceFirst("\r\n", "\r\nConnection: close\r\n");
    return new String(connect(text).getInputStream().readAllBytes(), UTF_8);
  }

  /** Reads a response to {@link #LOOKUP}, and leaves the connection open. */
  private static String lookupResponse(Socket socket) throws IOException {
    var text = new StringBuilder();
    var buffer = new byte[1024];
    while (!text.toString().endsWith("\"int\"")) {
      int count = socket.getInputStream().read(buffer);
      assertThat(count).as("after %s", text).isPositive();
      text.append(new String(buffer, 0, count, UTF_8));
    }
    return text.toString();
  }

  @Test
  void requestsOfWebPagesAreRejected() throws IOException {
    open(false);

    assertThat(send("DELETE /subjects/s", "Origin: http://localhost:" + port)).contains("40301");
    assertThat(send(LOOKUP, "Host: other.example")).startsWith("HTTP/1.1 421");
    assertThat(senders).isEmpty();
    assertThat(send(LOOKUP, "Host: broker-1:8081"))
        .containsIgnoringCase("Content-Type: application/vnd.schemaregistry.v1+json")
        .endsWith("\r\n\"int\"");
    assertThat(senders).containsExactly("User:ANONYMOUS 127.0.0.1");
  }

  @Test
  void onlyProgramsMayUseAnyNameOfAnOpenAddress() throws IOException {
    open("0.0.0.0", false);

    assertThat(send(LOOKUP, "Host: other.example", "Accept-Language: en"))
        .startsWith("HTTP/1.1 421");
    assertThat(send(LOOKUP, "Host: other.example")).startsWith("HTTP/1.1 200");
  }

  @Test
  void requestIsSentAsTheUserWhoHasLoggedIn() throws IOException {
    open(true);
    accounts.tokenChecks = List.of(new TokenCheck.Valid("ann"));

    assertThat(send(LOOKUP))
        .startsWith("HTTP/1.1 401")
        .containsIgnoringCase("WWW-Authenticate: Basic")
        .contains("{\"error_code\":40101,\"message\":\"login required");
    assertThat(send("GET /", "Authorization: Basic cm9vdDp4")).contains("40101");
    assertThat(send(LOOKUP, ROOT)).startsWith("HTTP/1.1 200");
    assertThat(send(LOOKUP, "Authorization: Bearer t")).startsWith("HTTP/1.1 200");
    assertThat(senders).containsExactly("User:root 127.0.0.1", "User:ann 127.0.0.1");
  }

  @Test
  void subjectIsDecodedByTheRulesForPaths() throws IOException {
    open(false);
    broker = request -> new Failure(Failure.NO_SUBJECT, request.toString());

    assertThat(send("GET /subjects/a%2Fb+c%20é%ED%95%9C/versions//")).contains("=a/b+c é한,");
    assertThat(send("GET /subjects/%FF/versions")).contains("not encoded in UTF-8");
    assertThat(send("DELETE /subjects//versions")).contains("no route");
    assertThat(send("GET /subjects/s/owners")).contains("no route").doesNotContain("root");
    assertThat(send("GET /api/subjects")).contains("its API is at the root");
  }

  @Test
  void oversizedBodyIsRejectedWithoutReachingTheBroker() throws IOException {
    open(false);
    int bytes = 5 * RegistrySchema.MAX_BYTES;
    Socket socket =
        connect(request("POST /subjects/s", "Connection: close", "Content-Length: " + bytes));
    socket.getOutputStream().write(new byte[bytes]);

    assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).contains("42209");
    assertThat(senders).isEmpty();
  }

  @Test
  void listWhoseLaterPageFailsIsNotReturnedAsComplete() throws Exception {
    open(false);
    broker =
        request ->
            request instanceof ReadRegistry(ListSchemas list) && list.after().isEmpty()
                ? new Page(List.of(entry("a"), entry("b")), Optional.of(new SubjectVersion("b", 1)))
                : new Failure(Failure.NO_LEADER, "no leader");
    try (var client = HttpClient.newHttpClient()) {
      Function<String, HttpRequest> get =
          path -> HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();

      assertThat(client.send(get.apply("/subjects?limit=2"), BodyHandlers.ofString()).body())
          .isEqualTo("[\"a\",\"b\"]");
      assertThatThrownBy(() -> client.send(get.apply("/subjects"), BodyHandlers.ofString()))
          .isInstanceOf(IOException.class);
      assertThat(send("GET /subjects?offset=2")).startsWith("HTTP/1.1 500").contains("50004");
    }
  }

  @Test
  void emptySubjectHintIsAbsent() throws IOException {
    open(false);
    broker =
        request ->
            entry("" + request.equals(new ReadRegistry(new GetById(1, Optional.empty(), false))));

    assertThat(send("GET /schemas/ids/1?fetchMaxId=false&subject=")).contains("\"true\"");
  }

  /** Each client is in the middle of its request before the first one continues. */
  @Test
  @Tag("slow")
  void thousandClientsSucceedAndLearnWhetherTheirConnectionsStayOpen() throws IOException {
    open(true);
    String request = request(LOOKUP, ROOT);
    var clients = new ArrayList<Socket>();
    for (int i = 0; i < 1_000; i++) {
      clients.add(connect(request.substring(0, 5)));
    }
    for (Socket client : clients) {
      client.getOutputStream().write(request.substring(5).getBytes(UTF_8));
    }
    var kept = new ArrayList<Socket>();
    for (Socket client : clients) {
      if (!lookupResponse(client).contains("Connection: close")) {
        kept.add(client);
      }
    }

    assertThat(kept).hasSize(HttpListener.IDLE_CONNECTIONS);
    for (Socket client : kept) {
      client.getOutputStream().write(request.getBytes(UTF_8));
      assertThat(lookupResponse(client)).doesNotContain("Connection: close");
    }
  }

  /** The server's own timeout for the stalled requests is 30 s. */
  @Test
  @Tag("slow")
  @Timeout(25)
  void stalledClientsDoNotLockOutOthers() throws IOException {
    open(false);
    for (int i = 0; i < 4; i++) {
      connect(request("POST /subjects/s", "Content-Length: 900000") + " ".repeat(40_000));
    }
    for (int i = 0; i < RequestThreads.MAX_WAITING; i++) {
      connect("GET /sub");
    }

    assertThat(send(LOOKUP)).startsWith("HTTP/1.1 200");
  }

  @Test
  void placeOfAnIdleConnectionIsReusedAfterTheServerHasClosedIt() {
    var connections = new KeptConnections();
    for (int i = 0; i < HttpListener.IDLE_CONNECTIONS; i++) {
      assertThat(connections.keep(new InetSocketAddress(i), 0)).isTrue();
    }
    var late = new InetSocketAddress(9_999);

    assertThat(connections.keep(late, KeptConnections.EXPIRY_MS)).isFalse();
    assertThat(connections.keep(late, KeptConnections.EXPIRY_MS + 1)).isTrue();
  }
}
