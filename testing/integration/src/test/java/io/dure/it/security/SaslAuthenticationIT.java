package io.dure.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.client.DureAdmin;
import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.net.login.TokenIssuer;
import io.dure.net.tls.CertificateAuthority;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.test.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a cluster whose clients and brokers authenticate with SASL, configured with Kafka's
 * settings.
 */
@Tag("soak")
class SaslAuthenticationIT {
  private static final String KAFKA = "org.apache.kafka.common.security.";
  private static final String PLAIN = KAFKA + "plain.PlainLoginModule required ";
  private static final String SCRAM = KAFKA + "scram.ScramLoginModule required ";

  private static List<String> brokers(CertificateAuthority ca) {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "listeners=SASL_SSL://127.0.0.1:{port},OUTSIDE://127.0.0.2:{port}",
                "listener.security.protocol.map=OUTSIDE:SASL_PLAINTEXT",
                "inter.broker.listener.name=SASL_SSL",
                "listener.name.outside.sasl.enabled.mechanisms=PLAIN",
                "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
                "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512",
                "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config="
                    + SCRAM
                    + "username=\"broker\" password=\"between us\";",
                "listener.name.sasl_ssl.plain.sasl.jaas.config=" + PLAIN + "user_admin=\"secret\";",
                "listener.name.outside.plain.sasl.jaas.config=" + PLAIN + "user_admin=\"public\";",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:admin;User:broker"));
    ca.settings("broker").forEach((key, value) -> settings.add(key + "=" + value));
    return settings;
  }

  private static Map<String, String> client(
      CertificateAuthority ca, String mechanism, String user, String password) {
    Map<String, String> client = new HashMap<>(ca.trusting());
    client.put("security.protocol", "SASL_SSL");
    client.put("sasl.mechanism", mechanism);
    client.put(
        "sasl.jaas.config",
        (mechanism.equals("PLAIN") ? PLAIN : SCRAM)
            + "username=\"%s\" password=\"%s\";".formatted(user, password));
    return client;
  }

  private static Admin admin(ClusterFork cluster, Map<String, String> security) {
    Map<String, Object> settings = new HashMap<>(security);
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("enable.metrics.push", false);
    return Admin.create(settings);
  }

  private static List<Integer> ids(Admin admin) throws Exception {
    return admin.describeCluster().nodes().get(20, TimeUnit.SECONDS).stream()
        .map(Node::id)
        .sorted()
        .toList();
  }

  /** Stores the credentials of user bob and grants write permission. */
  private static void addBob(Admin admin) throws Exception {
    for (ScramMechanism mechanism :
        List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
      var password =
          new UserScramCredentialUpsertion(
              "bob", new ScramCredentialInfo(mechanism, 16_384), "builder");
      admin.alterUserScramCredentials(List.of(password)).all().get(20, TimeUnit.SECONDS);
    }
    var allowed =
        new AccessControlEntry("User:bob", "*", AclOperation.WRITE, AclPermissionType.ALLOW);
    var topic = new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL);
    admin.createAcls(List.of(new AclBinding(topic, allowed))).all().get(20, TimeUnit.SECONDS);
  }

  private static boolean authenticatesWithAllBrokers(
      ClusterFork cluster, Map<String, String> client) throws Exception {
    for (int node = 1; node <= 3; node++) {
      Map<String, Object> settings = new HashMap<>(client);
      settings.put("bootstrap.servers", cluster.address(node));
      try (Admin admin = Admin.create(settings)) {
        ids(admin);
      }
    }
    return true;
  }

  /**
   * Verifies that clients of the external listener, which has a different password, are given only
   * its addresses.
   */
  private static void assertExternalClientsUseExternalListener(ClusterFork cluster)
      throws Exception {
    String bootstrap = cluster.bootstrap().replace("127.0.0.1", "127.0.0.2");
    Map<String, String> client = new HashMap<>();
    client.put("security.protocol", "SASL_PLAINTEXT");
    client.put("sasl.mechanism", "PLAIN");
    client.put("sasl.jaas.config", PLAIN + "username=\"admin\" password=\"public\";");
    client.put("bootstrap.servers", bootstrap);
    try (Admin admin = Admin.create(new HashMap<>(client));
        var records = new AcknowledgedRecords(bootstrap, client)) {
      assertThat(admin.describeCluster().nodes().get(20, TimeUnit.SECONDS))
          .hasSize(3)
          .allMatch(node -> node.host().equals("127.0.0.2"));
      admin.createTopics(List.of(new NewTopic("o", 1, (short) 3))).all().get(20, TimeUnit.SECONDS);
      records.write("o", 50);
      records.assertEachIsReadOnce();
    }
  }

  @Test
  void clientsAndBrokersAuthenticateWithPlainAndScram(@TempDir Path directory) throws Exception {
    var ca = CertificateAuthority.create(directory, "ours");
    ca.issue("broker", 30);
    String[] settings = brokers(ca).toArray(String[]::new);
    Map<String, String> plain = client(ca, "PLAIN", "admin", "secret");
    try (var cluster = ClusterFork.start(3, directory, settings);
        Admin admin = admin(cluster, plain)) {
      admin.createTopics(List.of(new NewTopic("t", 1, (short) 3))).all().get(20, TimeUnit.SECONDS);
      addBob(admin);
      Awaitility.await()
          .ignoreExceptions()
          .until(() -> authenticatesWithAllBrokers(cluster, client(ca, "PLAIN", "bob", "builder")));
      for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512")) {
        Map<String, String> bob = client(ca, mechanism, "bob", "builder");
        try (var records = new AcknowledgedRecords(cluster.bootstrap(), bob)) {
          records.write("t", 50);
        }
      }
      assertExternalClientsUseExternalListener(cluster);
      try (Admin wrong = admin(cluster, client(ca, "PLAIN", "admin", "wrong"))) {
        assertThatThrownBy(() -> ids(wrong)).hasCauseInstanceOf(SaslAuthenticationException.class);
      }

      List<String> joining = new ArrayList<>(List.of("--join", cluster.bootstrap()));
      int port = FreePorts.next();
      for (String setting : settings) {
        joining.addAll(List.of("-c", setting.replace("{port}", Integer.toString(port))));
      }
      BrokerFork fourth = BrokerFork.start("fourth", port, directory, joining);
      try {
        assertThat(fourth.brokerId()).isEqualTo(4);
        Awaitility.await().until(() -> ids(admin).equals(List.of(1, 2, 3, 4)));
      } finally {
        fourth.kill();
      }
    }
  }

  @Test
  @Tag("check")
  void clientsAuthenticateWithOAuthBearerTokens(@TempDir Path directory) throws Exception {
    var issuer = TokenIssuer.create(directory);
    Path token = Files.writeString(directory.resolve("token"), issuer.token("alice"));
    List<String> settings =
        new ArrayList<>(
            List.of(
                "listeners=SASL_PLAINTEXT://127.0.0.1:{port}",
                "sasl.enabled.mechanisms=OAUTHBEARER"));
    issuer.settings().forEach((key, value) -> settings.add(key + "=" + value));
    // The client library requires these allow lists.
    System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", token.toUri().toString());
    System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.files", token.toString());
    Map<String, String> client =
        Map.of(
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "OAUTHBEARER",
            "sasl.jaas.config",
            KAFKA + "oauthbearer.OAuthBearerLoginModule required;",
            "sasl.login.callback.handler.class",
            KAFKA + "oauthbearer.OAuthBearerLoginCallbackHandler",
            "sasl.oauthbearer.token.endpoint.url",
            token.toUri().toString());

    try (var cluster = ClusterFork.start(1, directory, settings.toArray(String[]::new));
        Admin admin = admin(cluster, client)) {
      assertThat(ids(admin)).containsExactly(1);
      var connection = new HashMap<>(client);
      connection.put("bootstrap.servers", cluster.bootstrap());
      assertThat(DureAdmin.of(connection, 10_000).call(new DescribeBalance()).brokers())
          .containsOnlyKeys(1);
    }
  }
}
