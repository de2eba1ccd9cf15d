package io.dure.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code dure user} and {@code dure acl} as processes, against brokers that enforce ACLs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
class UsersIT {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required"
          + " username=\"admin\" password=\"secret\"";

  @SuppressWarnings("NullAway.Init")
  private Path directory;

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startBrokersWithOneAdministrator(@TempDir Path shared) throws Exception {
    directory = shared;
    cluster =
        ClusterFork.start(
            3,
            directory,
            "listeners=SASL_PLAINTEXT://127.0.0.1:{port}",
            "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512",
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=" + LOGIN + " user_admin=secret;",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:admin");
    Files.writeString(
        directory.resolve("admin.properties"),
        """
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=PLAIN
        sasl.jaas.config=%s;
        """
            .formatted(LOGIN));
    assertThat(as("admin", "topic", "create", "orders").status()).isZero();
    assertThat(input("1\n2\n3\n", "admin", "produce", "orders", "-p", "0").status()).isZero();
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private Result as(String user, String... command) throws Exception {
    return input("", user, command);
  }

  /** Runs a command with the given standard input and a user's client file. */
  private Result input(String input, String user, String... command) throws Exception {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--command-config", directory.resolve(user + ".properties").toString()));
    return DureProcess.run(cluster.bootstrap(), input, words.toArray(String[]::new));
  }

  private Result create(String name, String... permissions) throws Exception {
    List<String> words = new ArrayList<>(List.of("user", "create", name));
    words.addAll(List.of(permissions));
    words.addAll(List.of("--files", directory.toString()));
    return as("admin", words.toArray(String[]::new));
  }

  @Test
  @Tag("check")
  void createdUserHasOnlyGrantedPermissions() throws Exception {
    Result created = create("billing", "--read", "orders", "pay-*", "--group", "billing");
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
    assertThat(as("billing", "acl", "list").errors())
        .contains("This operation requires an administrator");
    assertThat(as("billing", "doctor").out()).contains("Only connectivity was checked");

    assertThat(as("admin", "acl", "list", "--topic", "pay-1").out())
        .containsPattern("billing +read +topic pay-\\* +any\\b")
        .contains("super users (all permissions): admin")
        .doesNotContain("group");
    assertThat(create("billing").errors()).contains("already exists", "./dure user password");
  }

  @Test
  void kafkaConsumerAcceptsClientFile() throws Exception {
    create("reports", "--read", "orders", "--group", "reports-*");
    var settings = new Properties();
    try (Reader file = Files.newBufferedReader(directory.resolve("reports.properties"))) {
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
  void aclCheckReportsDecidingAcl() throws Exception {
    as("admin", "acl", "add", "audit", "--read", "orders");
    String[] request = {"acl", "check", "audit", "read", "topic", "orders"};
    assertThat(as("admin", request).out()).startsWith("allowed by ACL: audit may read topic");

    assertThat(as("admin", "acl", "add", "*", "--deny", "all", "topic", "orders", "--from", "::1"))
        .satisfies(said ->
            assertThat(said.out()).startsWith("all users may not perform any operation on"));
    assertThat(as("admin", request).out()).contains("from 0:0:0:0:0:0:0:1: denied by ACL");

    assertThat(as("admin", "acl", "add", "audit", "--read", "orders").out())
        .contains("audit may read topic orders (unchanged)");
    assertThat(as("admin", "acl", "remove", "audit", "--read", "orders").status()).isZero();
    Result denied = as("admin", request);
    assertThat(denied.status()).isOne();
    assertThat(denied.out())
        .contains("denied: no ACL allows this operation", "./dure acl add audit read topic orders");
    assertThat(as("admin", "acl", "remove", "audit", "--read", "orders").errors())
        .contains("no such ACL");
  }

  @Test
  void passwordChangeInvalidatesOldPasswordAndUserDeletionRemovesAcls() throws Exception {
    create("ledger", "--write", "orders");
    Path file = directory.resolve("ledger.properties");
    String before = Files.readString(file);
    Files.writeString(directory.resolve("old.properties"), before);
    String[] change = {
      "user", "password", "ledger", "--password-file", "-", "--files", directory.toString()
    };

    Result changed = input("it's \"new\"\n", "admin", change);

    assertThat(changed.status()).isZero();
    assertThat(changed.errors()).contains("ledger may be in use", "./dure user rotate ledger");
    assertThat(Files.readString(file)).isNotEqualTo(before);
    assertThat(as("ledger", "topic", "list").out()).contains("orders");
    assertThat(as("old", "topic", "list").errors()).contains("./dure user password NAME");

    assertThat(as("ledger", "user", "delete", "ledger").errors())
        .contains("cannot delete ledger, because you are authenticated as that user");
    assertThat(as("admin", "user", "delete", "ledger").out()).contains("deleted ledger and 1 ACL");
    assertThat(as("ledger", "topic", "list").errors()).contains("Authentication failed");
    assertThat(as("admin", "user", "show", "ledger").errors()).contains("no such user: ledger");
    assertThat(as("admin", "acl", "list").out()).doesNotContain("ledger");
  }

  @Test
  void commandWithoutCredentialsExplainsHowToAuthenticate() throws Exception {
    assertThat(DureProcess.run(cluster.bootstrap(), "", "status").errors())
        .contains("requires authentication", "--command-config FILE");
    assertThat(DureProcess.run(cluster.bootstrap(), "", "doctor").out())
        .contains("failed: authentication is required");
  }
}
