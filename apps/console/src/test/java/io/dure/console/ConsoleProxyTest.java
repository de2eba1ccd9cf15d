package io.dure.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.PublicUrl;
import io.dure.http.ConsoleSettings;
import io.dure.http.ConsoleSettings.Login;
import io.dure.http.ConsoleSettings.Write;
import io.dure.http.login.FakeAccounts;
import java.io.IOException;
import java.net.Socket;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the console with the requests that different proxies send. */
class ConsoleProxyTest {
  private static final String ORIGIN = "https://kafka.example.com:8443";
  private static final String URL = ORIGIN + "/kafka/";
  private static final String SETTING = "console.public.urls";
  private static final String PUBLIC_HOST = "Host: kafka.example.com:8443";
  private static final String DIRECT_HOST = "Host: 127.0.0.1:9080";
  private static final String OK = "HTTP/1.1 200";

  private final FakeNode node = new FakeNode();
  private final Console console = new Console(node, node, node);
  private int port;

  @AfterEach
  void close() {
    console.close();
  }

  private static int open(Console console, String urls, Optional<Login> login) throws Exception {
    var address = new Endpoint("127.0.0.1", 0);
    return console
        .open(
            new ConsoleSettings(
                address,
                0,
                Write.LOCAL,
                List.of(),
                PublicUrl.readAll(urls),
                Optional.empty(),
                login))
        .port();
  }

  private void open(String urls) throws Exception {
    node.brokers(2);
    port = open(console, urls, Optional.empty());
  }

  /** Returns the whole response. The JDK's client does not allow an arbitrary Host header. */
  private String send(String request, String body, String... headers) throws IOException {
    try (var socket = new Socket("127.0.0.1", port)) {
      String text =
          "%s HTTP/1.1\r\n%s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
              .formatted(request, String.join("\r\n", headers), body.length(), body);
      socket.getOutputStream().write(text.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private String get(String path, String... headers) throws IOException {
    return send("GET " + path, "", headers);
  }

  private String post(String path, String form, String host, String origin) throws IOException {
    return send("POST " + path, form, host, "Origin: " + origin, "X-Dure-Console: 1");
  }

  @ParameterizedTest
  @CsvSource({
    "kafka.example.com:8443, /kafka",
    "KAFKA.example.com, ''",
    "127.0.0.1:9080, /kafka",
    "127.0.0.1:9080, ''"
  })
  void proxyMayRewriteHostAndRemovePrefix(String name, String prefix) throws Exception {
    open(URL);
    String host = "Host: " + name;

    for (String path : List.of("/", "/views/lag.js", "/api/pulse", "/metrics", "/health/ready")) {
      assertThat(get(prefix + path, host)).as(path).startsWith(OK);
    }
    assertThat(post(prefix + "/api/topics", "topic=a", host, ORIGIN)).startsWith(OK);
    assertThat(node.operations).containsExactly("create a -1 -1 {}");
  }

  @Test
  void longestPrefixOfWholeSegmentsIsRemoved() throws Exception {
    open("%s,%s1/,%s/a".formatted(URL, URL, ORIGIN));

    for (String path : List.of("/kafka/1/api/pulse", "/kafka/api/pulse", "/app.js", "/kafka")) {
      assertThat(get(path, PUBLIC_HOST)).as(path).startsWith(OK);
    }
  }

  @Test
  void unknownPrefixIsRejectedWithNameOfSetting() throws Exception {
    open(URL);

    assertThat(
            List.of(
                get("/dure/", PUBLIC_HOST),
                get("/kafka2/app.js", PUBLIC_HOST),
                post("/dure/api/topics", "topic=a", PUBLIC_HOST, ORIGIN)))
        .allSatisfy(response -> assertThat(response).startsWith("HTTP/1.1 404").contains(SETTING));
  }

  @Test
  void unknownNameIsRejectedEvenIfProxyRewritesHost() throws Exception {
    open(URL);
    String forwarded = "X-Forwarded-Host: kafka.example.com:8443";

    assertThat(get("/api/pulse", DIRECT_HOST, forwarded)).startsWith(OK);
    assertThat(
            List.of(
                get("/kafka/api/pulse", "Host: other.example"),
                get("/api/pulse", "Host: kafka.example.com.other.example"),
                get("/api/pulse", "Host: other.example", forwarded),
                get("/api/pulse", DIRECT_HOST, "X-Forwarded-Host: other.example"),
                get("/api/pulse", DIRECT_HOST, forwarded + ", other.example")))
        .allSatisfy(response ->
            assertThat(response).startsWith("HTTP/1.1 421").contains("other.example", SETTING));
  }

  @Test
  void changeFromAnotherOriginIsRejected() throws Exception {
    open(URL);

    for (String host : List.of(PUBLIC_HOST, DIRECT_HOST)) {
      for (String origin :
          List.of(
              "https://other.example",
              "https://kafka.example.com",
              "http://kafka.example.com:8443",
              "null")) {
        assertThat(post("/kafka/api/topics", "topic=a", host, origin))
            .startsWith("HTTP/1.1 403")
            .contains(origin, SETTING);
      }
    }
    assertThat(send("POST /api/topics", "topic=a", PUBLIC_HOST, "Origin: " + ORIGIN))
        .startsWith("HTTP/1.1 403");
    assertThat(node.operations).isEmpty();
  }

  @Test
  void cookieIsSecureAndNotSharedWithOtherPaths() throws Exception {
    var accounts = new FakeAccounts();
    accounts.passwords.put("ann", "secret");
    port = open(console, URL, Optional.of(new Login(accounts, true)));

    assertThat(post("/kafka/api/login", "user=ann&password=secret", DIRECT_HOST, ORIGIN))
        .startsWith(OK)
        .contains("; HttpOnly; SameSite=Strict; Secure")
        .doesNotContain("Path=");
    assertThat(get("/kafka/api/pulse", PUBLIC_HOST)).startsWith("HTTP/1.1 401");
    assertThat(get("/kafka/metrics", PUBLIC_HOST)).startsWith("HTTP/1.1 401");
  }

  @Test
  void otherConsoleIsLinkedByUrlThatSelectsIt() throws Exception {
    open(URL);
    node.responsiveNodes = Set.of(new NodeId(2));
    node.ownConsole = Optional.of(console);
    try (var other = new Console(node, node, node)) {
      open(other, "%s,%s2/".formatted(URL, URL), Optional.empty());
      node.otherConsole = Optional.of(other);

      assertThat(get("/api/consoles", PUBLIC_HOST))
          .contains("{\"node\":2,\"url\":\"" + URL + "2\",\"loopback\":false,\"public\":true}")
          .contains("\"publicUrls\":[\"" + ORIGIN + "/kafka\"]");
    }
  }

  @Test
  void contentSecurityPolicyAllowsInlineScript() throws Exception {
    open(URL);
    String page = get("/kafka", PUBLIC_HOST);

    String script = page.substring(page.indexOf("<script>") + 8, page.indexOf("</script>"));
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(script.getBytes(UTF_8));
    assertThat(page).contains("'sha256-" + Base64.getEncoder().encodeToString(hash) + "'");
  }
}
