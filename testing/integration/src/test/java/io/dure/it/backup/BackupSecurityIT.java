package io.dure.it.backup;

import static io.dure.it.fixture.BackupClient.topicAs;
import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.RawStreamThread;
import io.dure.it.fixture.SecureFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.InflaterInputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the metadata and the groups of a secure cluster. */
@Tag("soak")
class BackupSecurityIT {
  private static final String SECRET = "backup.secret=correct-horse-battery";
  private static final String SALT = "the-salt-of-the-auditor";
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final ClientQuotaEntity BILLING =
      new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "billing"));

  private final BackupDirectory directory;

  BackupSecurityIT(@TempDir Path root) {
    directory = new BackupDirectory(root);
  }

  private SecureFork start(String name, String... settings) throws Exception {
    return SecureFork.start(
        1, directory.directory(name), directory.options(settings).toArray(String[]::new));
  }

  private static BackupClient client(SecureFork cluster, String user) throws IOException {
    return new BackupClient(cluster.bootstrap(1), cluster.settings(user));
  }

  private static ShareQueue queue(SecureFork cluster) throws IOException {
    Map<String, String> settings = new HashMap<>(cluster.settings("admin"));
    settings.put("bootstrap.servers", cluster.bootstrap(1));
    return new ShareQueue(settings, "jobs");
  }

  /** Logs in with the source's credentials, and trusts the target's certificate. */
  private static BackupClient client(SecureFork target, String jaas, String mechanism)
      throws IOException {
    Map<String, String> settings = new HashMap<>(target.settings("admin"));
    settings.putAll(Map.of("sasl.jaas.config", jaas, "sasl.mechanism", mechanism));
    return new BackupClient(target.bootstrap(1), settings);
  }

  @Test
  void settingsAclsUsersQuotasAndGroupsAreRestored() throws Exception {
    PointRef point;
    Map<String, String> billing;
    Collection<AclBinding> acls;
    try (SecureFork source = start("source", SECRET);
        var client = client(source, "admin");
        var queue = queue(source)) {
      Admin admin = client.admin();
      client.create("orders", 1, Map.of("max.message.bytes", "12345"));
      client.produce("orders", 0, 10);
      client.set(ConfigResource.Type.BROKER, "", "log.retention.ms", "999999999");
      source.create("billing", "--read", "orders", "--group", "billing");
      billing = source.settings("billing");
      createAuditor(admin);
      var quota = new ClientQuotaAlteration.Op("consumer_byte_rate", 1e7);
      admin
          .alterClientQuotas(List.of(new ClientQuotaAlteration(BILLING, List.of(quota))))
          .all()
          .get();
      admin
          .alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(4)))
          .all()
          .get();
      queue.create();
      queue.send("a", "b");
      try (var worker = queue.consumer()) {
        ShareQueue.accept(worker, 2);
      }
      queue.send("c");
      acls = admin.describeAcls(AclBindingFilter.ANY).values().get();
      point = client.takePoint();
      assertNoSecretInStore(source, billing);
    }

    try (SecureFork target = start("wrong", "backup.secret=another");
        var client = client(target, "admin")) {
      assertThatThrownBy(() -> client.beginRestore(point, RestoreOptions.CLUSTER))
          .hasMessageContaining("--without-users");
      assertThat(client.call(new BackupAdminRequest.DescribeRestorePoint(point)).notices())
          .anyMatch(it -> it.contains("cannot decrypt"));
      var withoutUsers = RestoreOptions.CLUSTER.omittingUsers();
      assertThat(client.restore(point, withoutUsers)).anyMatch(it -> it.contains("users"));
      assertThat(client.admin().describeUserScramCredentials().all().get())
          .containsOnlyKeys("admin");
    }

    try (SecureFork target = start("target", SECRET)) {
      try (var client = client(target, "admin")) {
        client.restore(point, RestoreOptions.CLUSTER);
      }
      // A new connection shows that the target's administrator has kept its password.
      try (var client = client(target, "admin");
          var queue = queue(target)) {
        Admin admin = client.admin();
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
            .isNotEmpty()
            .containsExactlyInAnyOrderElementsOf(acls);
        assertThat(
                admin.describeUserScramCredentials().all().get().get("auditor").credentialInfos())
            .hasSize(2);
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
            .isEqualTo(Map.of(BILLING, Map.of("consumer_byte_rate", 1e7)));
        assertThat(client.get(ConfigResource.Type.TOPIC, "orders", "max.message.bytes"))
            .isEqualTo("12345");
        assertThat(client.get(ConfigResource.Type.BROKER, "1", "log.retention.ms"))
            .isEqualTo("999999999");
        assertThat(client.get(ConfigResource.Type.GROUP, "jobs", "share.auto.offset.reset"))
            .isEqualTo("earliest");
        assertThat(ShareQueue.accept(queue.consumer(), 1))
            .extracting(ShareQueue.Delivery::value)
            .containsExactly("c");
      }
      try (var user =
          client(target, billing.get("sasl.jaas.config"), billing.get("sasl.mechanism"))) {
        assertThat(user.values("orders")).hasSize(10);
        assertThat(user.offsets("billing")).isEqualTo(Map.of(ORDERS, 4L));
        assertThatThrownBy(() -> user.beginRestore(point, topicAs("jobs", "orders2")))
            .isInstanceOf(AuthorizationException.class);
      }
    }
  }

  /** Creates a user with both mechanisms, whose stored credentials contain {@link #SALT}. */
  private static void createAuditor(Admin admin) throws Exception {
    for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
      var credential =
          new UserScramCredentialUpsertion(
              "auditor",
              new ScramCredentialInfo(mechanism, 4096),
              "auditor-password".getBytes(StandardCharsets.UTF_8),
              SALT.getBytes(StandardCharsets.UTF_8));
      admin.alterUserScramCredentials(List.of(credential)).all().get();
    }
  }

  /** Looks for the passphrase, passwords, credentials and TLS keys, also in compressed points. */
  private void assertNoSecretInStore(SecureFork source, Map<String, String> user)
      throws IOException {
    List<String> secrets = new ArrayList<>(List.of("correct-horse-battery", "PRIVATE KEY", SALT));
    for (Map<String, String> each : List.of(user, source.settings("admin"))) {
      secrets.add(each.get("sasl.jaas.config").replaceFirst("(?s).*password=\"(.+?)\".*", "$1"));
    }
    var text = new StringBuilder();
    for (Path file : BackupDirectory.files(directory.store())) {
      try (InputStream raw = Files.newInputStream(file)) {
        InputStream in = file.getParent().endsWith("points") ? new InflaterInputStream(raw) : raw;
        text.append(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
      }
    }
    assertThat(text.toString()).contains("User:billing").doesNotContain(secrets);
  }

  @Test
  void usersAreOmittedWithNoticeIfThereIsNoSecret() throws Exception {
    PointRef point;
    try (SecureFork source = start("source");
        var client = client(source, "admin")) {
      source.create("billing", "--read", "orders");
      createAuditor(client.admin());
      point = client.takePoint();
      assertNoSecretInStore(source, source.settings("billing"));
    }
    try (SecureFork target = start("target");
        var client = client(target, "admin")) {
      assertThat(client.restore(point, RestoreOptions.CLUSTER))
          .anyMatch(it -> it.contains("3 user(s) are omitted") && it.contains("backup.secret"));
      assertThat(client.admin().describeUserScramCredentials().all().get())
          .containsOnlyKeys("admin");
    }
  }

  @Test
  void onlyAnAdministratorPurgesATopicFromTheBackup() throws Exception {
    try (SecureFork cluster = start("source", SECRET);
        var client = client(cluster, "admin")) {
      for (String topic : List.of("live", "deleted", "erased")) {
        client.create(topic, 1, Map.of());
        client.produce(topic, 0, 10);
      }
      cluster.create("shop", "--read", "live");
      assertSuccess(cluster.dure("admin", "", "acl", "add", "shop", "delete", "topic", "*"));
      PointRef point = client.takePoint();
      List<Path> erased = BackupDirectory.chunks(point.url(), client.id("erased"));
      client.admin().deleteTopics(List.of("deleted")).all().get();

      var denied = cluster.dure("shop", "", "topic", "delete", "live", "deleted", "--purge");
      var allowed = cluster.dure("admin", "", "topic", "delete", "erased", "--purge");

      BackupClient.eventually()
          .untilAsserted(() -> assertThat(erased).isNotEmpty().noneMatch(Files::exists));
      for (String topic : List.of("live", "deleted")) {
        client.restore(point, topicAs(topic, topic));
        assertThat(client.values(topic)).hasSize(10);
      }
      assertThat(assertSuccess(denied).out())
          .contains("erased live, deleted from the cluster", "for up to 7d", "ALTER");
      assertThat(assertSuccess(allowed).out()).contains("and began to purge the backup");
      assertThat(cluster.data(1).resolve("audit.log"))
          .content()
          .contains("topic erased, also from the backup " + point.url() + "\n")
          .contains("topic live, but not from the backup\n");
    }
  }

  @Test
  void onlyAnAdministratorPurgesAnErasedTopicByItsName() throws Exception {
    try (SecureFork cluster = start("source", SECRET);
        var client = client(cluster, "admin")) {
      client.create("orders", 1, Map.of());
      client.produce("orders", 0, 10);
      cluster.create("shop", "--read", "orders");
      assertSuccess(cluster.dure("admin", "", "acl", "add", "shop", "delete", "topic", "*"));
      PointRef point = client.takePoint();
      String id = client.id("orders").toString();
      List<Path> chunks = BackupDirectory.chunks(point.url(), client.id("orders"));

      assertThat(cluster.dure("admin", "", "backup", "purge", "orders", "--yes").errors())
          .contains("still has this topic", "topic delete orders --purge");
      assertThat(cluster.dure("shop", "", "topic", "delete", "orders", "--purge").out())
          .contains("backup purge");
      assertThat(cluster.dure("shop", "", "backup", "purge", "orders", "--yes").status())
          .isNotZero();
      assertThat(cluster.dure("admin", "", "backup", "purge", "orders").errors()).contains("--yes");
      assertThat(cluster.dure("admin", "", "backup", "purge", "other", "--yes").errors())
          .contains("has an erased topic other");
      client.takePoint();
      assertThat(chunks).isNotEmpty().allMatch(Files::exists);

      var purged = cluster.dure("admin", "", "backup", "purge", "orders", "--yes", "-o", "json");

      assertThat(assertSuccess(purged).out()).startsWith("{").contains(id, point.url());
      BackupClient.eventually().untilAsserted(() -> assertThat(chunks).noneMatch(Files::exists));
      assertThat(cluster.data(1).resolve("audit.log"))
          .content()
          .containsOnlyOnce("purged the erased topic")
          .contains("orders (" + id + ") from the backup " + point.url() + "\n");
    }
  }

  @Test
  void streamsGroupKeepsItsOffsetsAndAcceptsMembers() throws Exception {
    PointRef point;
    try (ClusterFork source = directory.start(1, "source");
        var client = new BackupClient(source)) {
      client.create("orders", 1, Map.of());
      client.produce("orders", 0, 10);
      try (var member = new RawStreamThread(source.bootstrap(), "shop", "a", "orders")) {
        RawStreamThread.awaitTasks(1, 0, member);
        member.commit("orders", 4);
        point = client.takePoint();
      }
    }
    try (ClusterFork target = directory.start(1, "target");
        var client = new BackupClient(target)) {
      client.restore(point, RestoreOptions.CLUSTER);
      assertThat(client.admin().listTopics().names().get()).contains("shop-changelog");
      try (var member = new RawStreamThread(target.bootstrap(), "shop", "b", "orders")) {
        RawStreamThread.awaitTasks(1, 0, member);
        assertThat(client.offsets("shop")).isEqualTo(Map.of(ORDERS, 4L));
      }
    }
  }
}
