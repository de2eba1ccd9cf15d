package io.dure.it.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import io.dure.it.fixture.SecureFork;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the console's suggested ACL commands and its quota enforcement, with a real broker and real
 * clients.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleGuardsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final HttpClient http = HttpClient.newHttpClient();

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @SuppressWarnings("NullAway.Init")
  private Admin admin;

  @SuppressWarnings("NullAway.Init")
  private Path adminFile;

  private static String jaas(String user) {
    return "org.apache.kafka.common.security.plain.PlainLoginModule required"
        + " username=\"%s\" password=\"secret\"".formatted(user);
  }

  private Map<String, Object> settings(String user) {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrap(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            jaas(user) + ";"));
  }

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster =
        ClusterFork.start(
            1,
            directory,
            "console=127.0.0.1:0",
            "listeners=SASL_PLAINTEXT://127.0.0.1:{port}",
            "sasl.enabled.mechanisms=PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config="
                + jaas("admin")
                + " user_admin=secret user_writer=secret user_reader=secret user_heavy=secret;",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:admin;User:heavy",
            "group.initial.rebalance.delay.ms=0");
    admin = Admin.create(settings("admin"));
    admin
        .createTopics(
            List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("large", 1, (short) 1)))
        .all()
        .get();
    adminFile =
        Files.write(
            directory.resolve("admin.properties"),
            settings("admin").entrySet().stream().map(Object::toString).toList());
  }

  @AfterAll
  void stop() {
    admin.close();
    cluster.close();
  }

  @Test
  void deniedProducerSucceedsAfterTheSuggestedCommand() throws Exception {
    assertThatThrownBy(() -> produce("writer"))
        .hasRootCauseInstanceOf(AuthorizationException.class);

    assertThat(applySuggestions("writer")).containsExactly("./dure acl add writer --write orders");

    produce("writer");
  }

  @Test
  void deniedConsumerSucceedsAfterTheSuggestedCommands() throws Exception {
    produce("admin");
    try (var consumer = consumer()) {
      assertThatThrownBy(() -> consumer.poll(TIMEOUT)).isInstanceOf(AuthorizationException.class);
      // The FindCoordinator request may still be in flight when the request for the topic fails.
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .until(() -> {
            Throwable _ = catchThrowable(() -> consumer.poll(Duration.ofMillis(100)));
            return suggestions("reader").size() == 2;
          });
    }

    assertThat(applySuggestions("reader"))
        .containsExactlyInAnyOrder(
            "./dure acl add reader --read orders", "./dure acl add reader --group '@my $group'");

    try (var consumer = consumer()) {
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
      consumer.commitSync();
    }
  }

  @Test
  void userQuotasApplyToConsoleRequests() throws Exception {
    var user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "heavy"));
    var limits = List.of(new Op("producer_byte_rate", 100.0), new Op("consumer_byte_rate", 100.0));
    admin.alterClientQuotas(List.of(new ClientQuotaAlteration(user, limits))).all().get();
    var write = BodyPublishers.ofString("topic=large&value=" + "x".repeat(100_000));
    String read = "/api/record?topic=large&partition=0&offset=0";

    assertThat(send(request("/api/messages", "heavy").POST(write)).statusCode()).isEqualTo(200);
    assertThat(send(request("/api/messages", "heavy").POST(write)).statusCode()).isEqualTo(429);
    assertThat(send(request(read, "heavy")).statusCode()).isEqualTo(200);
    assertThat(send(request(read, "heavy")).body())
        .contains("consumer_byte_rate quota of User:heavy");
    assertThat(send(request(read, "admin")).statusCode()).isEqualTo(200);
    assertThat(send(request("/metrics", "admin")).body())
        .contains(
            "dure_throttled_seconds_total{client=\"user heavy\",quota=\"producer_byte_rate\"}");
  }

  private void produce(String user) throws Exception {
    try (var producer =
        new KafkaProducer<>(settings(user), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "value")).get();
    }
  }

  private KafkaConsumer<String, String> consumer() {
    Map<String, Object> settings = settings("reader");
    settings.put("group.id", "@my $group");
    settings.put("auto.offset.reset", "earliest");
    var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    return consumer;
  }

  /** Returns the first command of each of the user's denials. */
  private List<String> suggestions(String user) throws Exception {
    return Pattern.compile("\"command\":\"(./dure acl add " + user + " [^\"]*)\",\"times\"")
        .matcher(send(request("/api/denials", "admin")).body())
        .results()
        .map(each -> each.group(1))
        .distinct()
        .toList();
  }

  /** Runs the suggested commands in a shell, as an administrator, and returns them. */
  private List<String> applySuggestions(String user) throws Exception {
    List<String> commands = suggestions(user);
    for (String command : commands) {
      String script =
          "\"$@\"%s -b %s --command-config \"$0\" --timeout 60000"
              .formatted(command.substring("./dure".length()), cluster.bootstrap());
      List<String> shell = new ArrayList<>(List.of("sh", "-c", script, adminFile.toString()));
      shell.addAll(Launcher.command());
      SecureFork.assertSuccess(
          DureProcess.awaitResult(new ProcessBuilder(shell).start(), command, 90));
    }
    return commands;
  }

  private HttpRequest.Builder request(String path, String user) {
    byte[] login = (user + ":secret").getBytes(StandardCharsets.UTF_8);
    return HttpRequest.newBuilder(URI.create(cluster.broker(1).console() + path))
        .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
        .header("X-Dure-Console", "1");
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.timeout(TIMEOUT).build(), BodyHandlers.ofString());
  }
}
