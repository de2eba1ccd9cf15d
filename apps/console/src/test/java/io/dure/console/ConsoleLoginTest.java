package io.dure.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.http.ConsoleSettings;
import io.dure.http.ConsoleSettings.Write;
import io.dure.http.OriginCheck;
import io.dure.http.login.FakeAccounts;
import io.dure.operations.GroupReader;
import io.dure.rpc.Denial;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.security.TokenCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the console of a cluster with users and ACLs over HTTP. */
class ConsoleLoginTest {
  private final FakeNode node = new FakeNode();
  private final FakeAccounts accounts = new FakeAccounts();
  private final HttpClient client = HttpClient.newHttpClient();
  private Console console = new Console(node, node, node);
  private Endpoint at = open(true);

  private Endpoint open(boolean forMetrics) {
    try {
      return console.open(
          new ConsoleSettings(
              new Endpoint("127.0.0.1", 0),
              0,
              Write.LOCAL,
              List.of(),
              List.of(),
              Optional.empty(),
              Optional.of(new ConsoleSettings.Login(accounts, forMetrics))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds a user whose only permission is to read one of two topics. */
  @BeforeEach
  void addReader() {
    node.brokers(1);
    node.topic("shown", 1, 1);
    node.topic("hidden", 1, 1);
    accounts.passwords.put("ann", "secret");
    accounts.allow("ann", AclOperation.READ, ResourceType.TOPIC, "shown");
  }

  @AfterEach
  void close() {
    console.close();
  }

  private HttpResponse<String> send(HttpRequest.Builder request, String... headers)
      throws Exception {
    return client.send(
        (headers.length > 0 ? request.headers(headers) : request).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> get(String path, String... headers) throws Exception {
    return send(HttpRequest.newBuilder(URI.create("http://" + at + path)), headers);
  }

  private HttpResponse<String> post(String path, String form, String... headers) throws Exception {
    List<String> all = new ArrayList<>(List.of(headers));
    all.addAll(List.of(OriginCheck.OUR_HEADER, "1"));
    return send(
        HttpRequest.newBuilder(URI.create("http://" + at + path))
            .POST(BodyPublishers.ofString(form)),
        all.toArray(String[]::new));
  }

  private static String[] basic(String user, String password) {
    byte[] text = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return new String[] {"Authorization", "Basic " + Base64.getEncoder().encodeToString(text)};
  }

  /**
   * Logs in and returns the session cookie header that a browser would send with later requests.
   */
  private String[] session(String user, String password) throws Exception {
    HttpResponse<String> response =
        post("/api/login", "user=%s&password=%s".formatted(user, password));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    String cookie = response.headers().firstValue("Set-Cookie").orElseThrow();
    assertThat(cookie).contains("; HttpOnly", "; SameSite=Strict").doesNotContain("Secure");
    return new String[] {"Cookie", "other=1; " + cookie.substring(0, cookie.indexOf(';'))};
  }

  @Test
  void bearerTokenNeedsOneListenerThatAcceptsIt() throws Exception {
    String[] bearer = {"Authorization", "bearer token"};
    var expired = new TokenCheck.Invalid("the token has expired");
    assertThat(get("/api/topics", bearer).body()).contains("login required");

    accounts.tokenChecks = List.of(expired, new TokenCheck.Undecided());
    assertThat(get("/api/topics", bearer).statusCode()).isEqualTo(503);

    accounts.tokenChecks = List.of(expired, new TokenCheck.Valid("ann"));
    assertThat(get("/api/topics", bearer).body())
        .contains("\"shown\"")
        .doesNotContain("\"hidden\"");

    accounts.tokenChecks = List.of(expired);
    assertThat(get("/api/topics", bearer).body()).contains(expired.reason());
  }

  @Test
  void onlyStaticPagesAndHealthAreServedWithoutLogin() throws Exception {
    assertThat(get("/").statusCode()).isEqualTo(200);
    assertThat(get("/app.js").statusCode()).isEqualTo(200);
    for (String path : List.of("/api/pulse", "/api/topics", "/api/nothing", "/metrics")) {
      HttpResponse<String> response = get(path);
      assertThat(response.statusCode()).as(path).isEqualTo(401);
      assertThat(response.headers().firstValue("WWW-Authenticate")).as(path).isPresent();
      assertThat(response.body()).doesNotContain("shown");
    }
    // With this header, the browser would show its own login dialog on top of the page's form.
    assertThat(get("/api/pulse", OriginCheck.OUR_HEADER, "1").headers().map())
        .doesNotContainKey("www-authenticate");
    assertThat(post("/api/topics", "topic=new").statusCode()).isEqualTo(401);
    assertThat(node.operations).isEmpty();

    node.waitsFor = List.of("no leader is known");
    assertThat(get("/health/ready").statusCode()).isEqualTo(503);
    assertThat(get("/health/ready").body()).isEqualTo("not ready\n");
  }

  @Test
  void sessionLastsFromLoginToLogout() throws Exception {
    String[] session = session("ann", "secret");
    assertThat(get("/api/pulse", session).body()).contains("\"user\":\"ann\"", "\"session\":true");

    assertThat(post("/api/logout", "", session).headers().firstValue("Set-Cookie").orElseThrow())
        .contains("Max-Age=0");
    assertThat(get("/api/pulse", session).statusCode()).isEqualTo(401);
  }

  @Test
  void deletedUserLosesSessionImmediately() throws Exception {
    String[] session = session("ann", "secret");
    assertThat(get("/api/pulse", session).statusCode()).isEqualTo(200);
    accounts.passwords.remove("ann");
    assertThat(get("/api/pulse", session).statusCode()).isEqualTo(401);
  }

  @Test
  void failedLoginsAreThrottled() throws Exception {
    for (int i = 0; i < 5; i++) {
      assertThat(post("/api/login", "user=ann&password=x").statusCode()).isEqualTo(401);
    }
    HttpResponse<String> response = get("/api/pulse", basic("ann", "secret"));
    assertThat(response.statusCode()).isEqualTo(429);
    assertThat(response.headers().firstValue("Retry-After")).contains("1");
    assertThat(get("/api/pulse", basic("root", "r:oot")).statusCode()).isEqualTo(200);
  }

  @Test
  void crossOriginLoginsAndWritesAreRejected() throws Exception {
    String[] session = session("root", "r:oot");
    var login = URI.create("http://" + at + "/api/login");
    assertThat(
            send(HttpRequest.newBuilder(login)
                    .POST(BodyPublishers.ofString("user=ann&password=secret")))
                .statusCode())
        .isEqualTo(403);
    var topics = URI.create("http://" + at + "/api/topics");
    assertThat(
            send(HttpRequest.newBuilder(topics).POST(BodyPublishers.ofString("topic=a")), session)
                .statusCode())
        .isEqualTo(403);
    assertThat(
            post("/api/topics", "topic=a", session[0], session[1], "Origin", "http://evil.example")
                .statusCode())
        .isEqualTo(403);
    assertThat(node.operations).isEmpty();
    assertThat(post("/api/topics", "topic=a", session).statusCode()).isEqualTo(200);
    assertThat(node.operations).hasSize(1);
  }

  @Test
  void topicsWithoutDescribePermissionAreHidden() throws Exception {
    node.committed =
        List.of(
            new GroupReader.Committed("shown", 0, 9), new GroupReader.Committed("hidden", 0, 9));
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.GROUP, "billing");
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    console.onImage(node.image);
    console.onImage(node.topic("hidden-too", 1, 1));
    console.onImage(node.topic("shown-too", 1, 1));
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.TOPIC, "shown-too");
    for (String path :
        List.of(
            "pulse",
            "map",
            "topics",
            "group?group=billing",
            "moves",
            "findings",
            "numbers",
            "topic?topic=shown",
            "records?topic=shown",
            "rights?topic=shown")) {
      HttpResponse<String> response = get("/api/" + path, basic("ann", "secret"));
      assertThat(response.statusCode()).as(path + response.body()).isEqualTo(200);
      assertThat(response.body()).as(path).doesNotContainPattern("hidden(?!\":\\d|_topics)");
    }
    assertThat(get("/api/pulse", basic("ann", "secret")).body())
        .as("the totals of the cluster include the hidden topics")
        .contains("\"topics\":4", "\"partitions\":4", "shown-too");
    assertThat(get("/api/topics", basic("ann", "secret")).body())
        .contains("\"total\":2", "\"partial\":{\"total\":\"hidden_topics\"}");
    assertThat(get("/api/group?group=billing", basic("ann", "secret")).body()).contains("shown");
    for (String path : List.of("topic", "records", "record", "messages", "rights")) {
      for (String topic : List.of("hidden", "nowhere")) {
        HttpResponse<String> response =
            get(
                "/api/%s?topic=%s&partition=0&offset=0".formatted(path, topic),
                basic("ann", "secret"));
        assertThat(response.statusCode()).as(path).isIn(404, 409);
        assertThat(response.body()).as(path).contains("topic " + topic + " does not exist");
      }
    }
    assertThat(get("/api/topics", basic("root", "r:oot")).body()).contains("hidden");
  }

  @Test
  void denialIncludesPermissionAndAclCommand() throws Exception {
    for (String path :
        List.of(
            "/api/moves",
            "/api/numbers",
            "/api/findings",
            "/api/clients",
            "/api/denials",
            "/metrics")) {
      HttpResponse<String> response = get(path, basic("ann", "secret"));
      assertThat(response.statusCode()).as(path).isEqualTo(403);
      assertThat(response.body()).as(path).contains("./dure acl add ann describe cluster");
    }
    assertThat(node.operations).isEmpty();
    assertThat(accounts.denied).hasSize(6).containsOnly("User:ann DESCRIBE CLUSTER kafka-cluster");
  }

  @Test
  void permissionQueriesAreNotLoggedAsDenials() throws Exception {
    assertThat(get("/api/pulse", basic("ann", "secret")).body())
        .contains(
            "\"may\":{\"cluster\":false,\"create\":false,\"denials\":false,\"mirrors\":false,\"security\":false,\"configure\":false,\"audit\":false}");
    assertThat(get("/api/pulse", basic("root", "r:oot")).body())
        .contains(
            "\"may\":{\"cluster\":true,\"create\":true,\"denials\":true,\"mirrors\":false,\"security\":true,\"configure\":true,\"audit\":true}");
    assertThat(get("/api/rights?topic=shown", basic("ann", "secret")).body())
        .contains("\"read\":true,\"write\":false,\"delete\":false,\"settings\":false,");
    assertThat(get("/api/topic?topic=shown", basic("ann", "secret")).body())
        .contains("\"settings\":[]");
    assertThat(get("/api/groups", basic("ann", "secret")).body()).contains("\"groups\":[]");
    assertThat(accounts.denied).isEmpty();
  }

  @Test
  void metricsCanBeServedWithoutLogin() throws Exception {
    assertThat(get("/metrics", basic("root", "r:oot")).body()).contains("dure_ready");
    console.close();
    console = new Console(node, node, node);
    at = open(false);
    assertThat(get("/metrics").body()).contains("dure_ready");
    assertThat(get("/api/pulse").statusCode()).isEqualTo(401);
  }

  @Test
  void requestsReturn503UntilAclsAreLoaded() throws Exception {
    String[] session = session("ann", "secret");
    accounts.hasCaughtUp = false;
    assertThat(get("/api/topics", session).statusCode()).isEqualTo(503);
    assertThat(get("/metrics", session).statusCode()).isEqualTo(503);
    assertThat(get("/api/pulse", basic("bob", "x")).statusCode()).isEqualTo(503);
  }

  @Test
  void userWithClusterDescribeSeesDenials() throws Exception {
    node.denials =
        List.of(
            new Denial(
                "User:<b>bob</b>",
                "10.0.0.7",
                AclOperation.READ,
                ResourceType.TOPIC,
                "shown",
                Optional.empty(),
                3,
                1,
                2));
    assertThat(get("/api/denials", basic("root", "r:oot")).body())
        .contains(
            "\"node\":1",
            "10.0.0.7",
            "\"times\":3",
            "./dure acl add 'User:<b>bob</b>' read topic shown");
  }
}
