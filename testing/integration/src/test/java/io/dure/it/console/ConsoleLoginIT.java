package io.dure.it.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.net.login.TokenIssuer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the consoles of a cluster authenticate the cluster's users and enforce its ACLs. */
class ConsoleLoginIT {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\""
          + " password=\"secret\"";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final HttpClient client = HttpClient.newHttpClient();

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.timeout(Duration.ofSeconds(10)).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> get(BrokerFork broker, String path, String user) throws Exception {
    return send(request(broker, path, user));
  }

  private static HttpRequest.Builder request(BrokerFork broker, String path, String user) {
    String login =
        Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
    return HttpRequest.newBuilder(URI.create(broker.console() + path))
        .header("Authorization", "Basic " + login);
  }

  @Test
  void consoleAcceptsTheTokensOfTheBrokersIssuer(
      @TempDir Path directory, @TempDir Path own, @TempDir Path foreign) throws Exception {
    var issuer = TokenIssuer.create(own);
    var settings =
        new ArrayList<>(
            List.of(
                "console=127.0.0.1:0",
                "listeners=SASL_PLAINTEXT://127.0.0.1:{port}",
                "sasl.enabled.mechanisms=PLAIN,OAUTHBEARER",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config="
                    + LOGIN
                    + " user_admin=secret;",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:admin"));
    issuer.settings().forEach((key, value) -> settings.add(key + "=" + value));
    try (ClusterFork cluster = ClusterFork.start(1, directory, settings.toArray(String[]::new))) {
      BrokerFork broker = cluster.broker(1);

      await().atMost(TIMEOUT).until(() -> metricsStatus(broker, issuer.token("admin")) == 200);
      assertThat(metricsStatus(broker, issuer.token("ann"))).isEqualTo(403);
      assertThat(metricsStatus(broker, TokenIssuer.create(foreign).token("admin"))).isEqualTo(401);
      assertThat(metricsStatus(broker, "not.a.token")).isEqualTo(401);
    }
  }

  private int metricsStatus(BrokerFork broker, String token) throws Exception {
    return send(HttpRequest.newBuilder(URI.create(broker.console() + "/metrics"))
            .header("Authorization", "Bearer " + token))
        .statusCode();
  }

  @Test
  void consolesUseClusterCredentialsAndAcls(@TempDir Path directory) throws Exception {
    try (ClusterFork cluster =
            ClusterFork.start(
                2,
                directory,
                "console=127.0.0.1:0",
                "listeners=SASL_PLAINTEXT://127.0.0.1:{port}",
                "sasl.enabled.mechanisms=PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config="
                    + LOGIN
                    + " user_admin=secret;",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:admin");
        Admin admin =
            Admin.create(
                Map.of(
                    "bootstrap.servers",
                    cluster.bootstrap(),
                    "security.protocol",
                    "SASL_PLAINTEXT",
                    "sasl.mechanism",
                    "PLAIN",
                    "sasl.jaas.config",
                    LOGIN + ";"))) {
      BrokerFork one = cluster.broker(1);
      BrokerFork other = cluster.broker(2);
      admin
          .createTopics(
              List.of(
                  new NewTopic("orders", Optional.of(2), Optional.empty()),
                  new NewTopic("secrets", Optional.of(2), Optional.empty())))
          .all()
          .get();
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      "ann",
                      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096),
                      "secret")))
          .all()
          .get();
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW))))
          .all()
          .get();

      await()
          .atMost(TIMEOUT)
          .until(() -> get(other, "/api/topics", "ann").body().contains("\"orders\""));
      assertThat(get(other, "/api/topics", "ann").body()).doesNotContain("secrets");
      assertThat(get(other, "/api/records?topic=orders", "ann").statusCode()).isEqualTo(200);
      assertThat(get(other, "/api/records?topic=secrets", "ann").statusCode()).isEqualTo(404);
      assertThat(get(other, "/metrics", "ann").body())
          .contains("./dure acl add ann describe cluster");
      assertThat(get(other, "/metrics", "admin").body()).contains("dure_ready 1");
      assertThat(get(one, "/api/denials", "admin").body())
          .contains("\"principal\":\"User:ann\"", "./dure acl add ann describe cluster");

      assertActsAsUser(admin, other);

      HttpResponse<String> login =
          send(
              HttpRequest.newBuilder(URI.create(one.console() + "/api/login"))
                  .header("X-Dure-Console", "1")
                  .POST(BodyPublishers.ofString("user=ann&password=secret")));
      String cookie = login.headers().firstValue("Set-Cookie").orElseThrow().replaceAll(";.*", "");
      assertThat(pulse(one, cookie)).isEqualTo(200);
      assertThat(pulse(other, cookie)).isEqualTo(401); // a session is valid on one broker only

      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialDeletion("ann", ScramMechanism.SCRAM_SHA_512)))
          .all()
          .get();
      await().atMost(TIMEOUT).until(() -> pulse(one, cookie) == 401);
    }
  }

  /** Writes to both partitions of {@code orders}, one of which the other broker leads. */
  private void assertActsAsUser(Admin admin, BrokerFork broker) throws Exception {
    for (int partition = 0; partition < 2; partition++) {
      HttpResponse<String> denied = write(broker, partition);
      assertThat(denied.statusCode()).isEqualTo(403);
      assertThat(denied.body()).contains("./dure acl add ann write topic orders");
    }
    var entry =
        new AccessControlEntry(
            "User:ann", "127.0.0.1", AclOperation.WRITE, AclPermissionType.ALLOW);
    var orders = new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL);
    admin.createAcls(List.of(new AclBinding(orders, entry))).all().get();
    await().atMost(TIMEOUT).until(() -> write(broker, 0).statusCode() == 200);
    await().atMost(TIMEOUT).until(() -> write(broker, 1).statusCode() == 200);
    assertThat(get(broker, "/api/topic/producers?topic=orders", "admin").body())
        .contains(
            "[{\"clientId\":\"dure-console\",\"principal\":\"User:ann\",\"host\":\"127.0.0.1\",\"records\":2");
  }

  private HttpResponse<String> write(BrokerFork broker, int partition) throws Exception {
    return send(
        request(broker, "/api/messages", "ann")
            .header("X-Dure-Console", "1")
            .POST(BodyPublishers.ofString("topic=orders&value=1&partition=" + partition)));
  }

  private int pulse(BrokerFork broker, String cookie) throws Exception {
    return send(HttpRequest.newBuilder(URI.create(broker.console() + "/api/pulse"))
            .header("Cookie", cookie))
        .statusCode();
  }
}
