package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.DureProcess.Said;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code dure user} and {@code dure acl} as processes, with brokers that check rights. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UsersIT {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required"
          + " username=\"admin\" password=\"secret\"";

  @SuppressWarnings("NullAway.Init")
  private Path folder;

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startBrokersWithOneAdministrator(@TempDir Path shared) throws Exception {
    folder = shared;
    cluster =
        ClusterFork.start(
            3,
            folder,
            "listeners=SASL_PLAINTEXT://127.0.0.1:{port}",
            "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512",
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=" + LOGIN + " user_admin=secret;",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:admin");
    Files.writeString(
        folder.resolve("admin.properties"),
        """
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=PLAIN
        sasl.jaas.config=%s;
        """
            .formatted(LOGIN));
    assertThat(as("admin", "topic", "create", "orders").status()).isZero();
    assertThat(input("1\n2\n3\n", "admin", "produce", "orders").status()).isZero();
  }

  @AfterAll
  void stopThem() {
    cluster.close();
  }

  private Said as(String user, String... command) throws Exception {
    return input("", user, command);
  }

  /** Runs a command with an input and the client file of a user. */
  private Said input(String input, String user, String... command) throws Exception {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--command-config", folder.resolve(user + ".properties").toString()));
    return DureProcess.run(cluster.bootstrap(), input, words.toArray(String[]::new));
  }

  private Said create(String name, String... rights) throws Exception {
    List<String> words = new ArrayList<>(List.of("user", "create", name));
    words.addAll(List.of(rights));
    words.addAll(List.of("--files", folder.toString()));
    return as("admin", words.toArray(String[]::new));
  }

  @Test
  void aUserMayDoWhatItWasCreatedForAndNothingElse() throws Exception {
    Said created = create("billing", "--read", "orders", "pay-*", "--group", "billing");
    assertThat(created.errors()).isEmpty();
    assertThat(created.out())
        .contains(
            "created billing", "billing may read topic orders", "billing may read topic pay-*")
        .contains("./dure consume orders --group billing --command-config");

    assertThat(as("billing", "consume", "orders", "--group", "billing", "--to-end").out())
        .isEqualToIgnoringNewLines("123");
    assertThat(as("billing", "consume", "orders", "--group", "other", "--to-end").errors())
        .contains(
            "Not authorized to access group: other",
            "./dure acl add billing --read orders --group other\n");
    assertThat(input("4\n", "billing", "produce", "orders").errors())
        .contains(
            "Not authorized to access topics: [orders]", "./dure acl add billing --write orders\n");
    assertThat(as("billing", "acl", "list").errors()).contains("An administrator may do that");
    assertThat(as("billing", "doctor").out()).contains("Only the connection was checked");

    assertThat(as("admin", "acl", "list", "--topic", "pay-1").out())
        .containsPattern("billing +read +topic pay-\\* +anywhere")
        .contains("super users may do everything: admin")
        .doesNotContain("group");
    assertThat(create("billing").errors()).contains("is there already", "./dure user password");
  }

  @Test
  void kafkasClientsTakeTheClientFile() throws Exception {
    create("reports", "--read", "orders", "--group", "reports-*");
    var settings = new Properties();
    try (Reader file = Files.newBufferedReader(folder.resolve("reports.properties"))) {
      settings.load(file);
    }
    settings.setProperty("group.id", "reports-daily");
    settings.setProperty("auto.offset.reset", "earliest");
    List<String> read = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            return read.size() >= 3;
          });
    }
    assertThat(read).containsExactly("1", "2", "3");
  }

  @Test
  void theRuleThatDecidesIsTold() throws Exception {
    as("admin", "acl", "add", "audit", "--read", "orders");
    String[] question = {"acl", "check", "audit", "read", "topic", "orders"};
    assertThat(as("admin", question).out()).startsWith("yes, by the rule: audit may read topic");

    assertThat(as("admin", "acl", "add", "*", "--deny", "all", "topic", "orders", "--from", "::1"))
        .satisfies(said -> assertThat(said.out()).startsWith("every user may do nothing with"));
    assertThat(as("admin", question).out()).contains("from 0:0:0:0:0:0:0:1: no, by the rule");

    assertThat(as("admin", "acl", "add", "audit", "--read", "orders").out())
        .contains("audit may read topic orders (as before)");
    assertThat(as("admin", "acl", "remove", "audit", "--read", "orders").status()).isZero();
    Said denied = as("admin", question);
    assertThat(denied.status()).isOne();
    assertThat(denied.out())
        .contains("no, as no rule allows it", "./dure acl add audit read topic orders");
    assertThat(as("admin", "acl", "remove", "audit", "--read", "orders").errors())
        .contains("no such rule");
  }

  @Test
  void aNewPasswordReplacesTheOldOneAndADeletedUserLeavesNoRights() throws Exception {
    create("ledger", "--write", "orders");
    Path file = folder.resolve("ledger.properties");
    String before = Files.readString(file);
    Files.writeString(folder.resolve("old.properties"), before);
    String[] change = {
      "user", "password", "ledger", "--password-file", "-", "--files", folder.toString()
    };

    assertThat(input("it's \"new\"\n", "admin", change).errors()).isEmpty();

    assertThat(Files.readString(file)).isNotEqualTo(before);
    assertThat(as("ledger", "topic", "list").out()).contains("orders");
    assertThat(as("old", "topic", "list").errors()).contains("./dure user password NAME");

    assertThat(as("ledger", "user", "delete", "ledger").errors()).contains("logged in as ledger");
    assertThat(as("admin", "user", "delete", "ledger").out()).contains("ledger, with 1 right");
    assertThat(as("ledger", "topic", "list").errors()).contains("Authentication failed");
    assertThat(as("admin", "user", "show", "ledger").errors()).contains("no such user: ledger");
    assertThat(as("admin", "acl", "list").out()).doesNotContain("ledger");
  }

  @Test
  void whoDoesNotLogInIsToldHow() throws Exception {
    assertThat(DureProcess.run(cluster.bootstrap(), "", "status").errors())
        .contains("wants a login", "--command-config FILE");
    assertThat(DureProcess.run(cluster.bootstrap(), "", "doctor").out())
        .contains("does not let this client in: it wants a login");
  }
}
