package io.dure.it.security;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.SecureFork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A secure broker does for a user only what the user may do, and audits its own changes. */
@Tag("soak")
class AuthorityIT {
  private static final String TARGET =
      "config set group billing errors.deadletterqueue.topic.name=";

  @TempDir Path directory;

  private static Result run(SecureFork cluster, String user, String line) throws Exception {
    return cluster.dure(user, "", line.split(" ", -1));
  }

  private static String ok(SecureFork cluster, String line) throws Exception {
    return assertSuccess(run(cluster, "admin", line)).out();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofMinutes(2)).untilAsserted(assertion);
  }

  private static void awaitAudit(SecureFork cluster, String... entries) {
    eventually(
        () -> assertThat(Files.readString(cluster.data(1).resolve("audit.log"))).contains(entries));
  }

  private static void rejectOne(SecureFork cluster) throws Exception {
    Map<String, Object> settings = new HashMap<>(cluster.settings("admin"));
    settings.put("bootstrap.servers", cluster.address(1));
    settings.put("group.id", "billing");
    settings.put("share.acknowledgement.mode", "explicit");
    try (var worker =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of("orders"));
      List<String> rejected = new ArrayList<>();
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInSameThread()
          .until(() -> {
            for (var record : worker.poll(Duration.ofMillis(200))) {
              worker.acknowledge(record, AcknowledgeType.REJECT);
              rejected.add(record.value());
            }
            return !rejected.isEmpty();
          });
      worker.commitSync();
    }
  }

  @Test
  void deadLettersAreWrittenWithThePermissionsAndQuotaOfTheirAuthor() throws Exception {
    try (SecureFork cluster =
        SecureFork.start(
            1, directory, "-c", "errors.deadletterqueue.auto.create.topics.enable=true")) {
      cluster.create("ann", "--write", "dlq.ann");
      ok(cluster, "acl add ann create topic dlq.ann");
      ok(cluster, "acl add ann all group billing");
      ok(cluster, "produce orders --create -m secret" + "x".repeat(2_000));
      assertThat(run(cluster, "ann", TARGET + "dlq.payroll").errors())
          .contains("WRITE", "dlq.payroll");
      assertSuccess(
          run(
              cluster,
              "ann",
              TARGET
                  + "dlq.ann errors.deadletterqueue.copy.record.enable=true"
                  + " share.auto.offset.reset=earliest"));

      rejectOne(cluster);
      eventually(() ->
          assertThat(run(cluster, "admin", "queue describe billing").out())
              .contains("User:ann", "READ", "'orders'"));
      assertThat(ok(cluster, "topic list")).doesNotContain("dlq.ann");

      // The first dead letter exhausts this quota for half an hour.
      ok(cluster, "quota set --user ann --produce 1");
      ok(cluster, "acl add ann read topic orders");
      awaitAudit(cluster, "broker (dead letters of group billing): created topic dlq.ann");
      eventually(() -> assertThat(ok(cluster, "consume dlq.ann --to-end")).contains("secret"));
      ok(cluster, "produce orders -m second");
      rejectOne(cluster);
      eventually(() ->
          assertThat(run(cluster, "admin", "queue describe billing").out()).contains("quota"));
      assertThat(ok(cluster, "consume dlq.ann --to-end")).doesNotContain("second");

      ok(cluster, "quota remove --user ann");
      eventually(() -> assertThat(ok(cluster, "consume dlq.ann --to-end")).contains("second"));
    }
  }

  @Test
  void mirrorDoesNotOpenTheClustersOwnTopicAndItsChangesAreAudited() throws Exception {
    try (SecureFork source = SecureFork.start(1, Files.createDirectory(directory.resolve("old")));
        SecureFork target = SecureFork.start(1, Files.createDirectory(directory.resolve("new")))) {
      ok(source, "produce orders --create -m a");
      ok(source, "acl add * read topic *");
      ok(target, "topic create payroll -c restore.window.ms=1");
      String from = " --topics orders --source-config " + source.client("admin");

      assertThat(ok(target, "mirror check" + from)).contains("LITERAL TOPIC *", "--wide-acls");
      ok(target, "mirror create old" + from);
      awaitAudit(
          target,
          "broker (mirror old): added ACL: ALLOW User:* from * to READ on LITERAL TOPIC orders",
          "broker (mirror old): created topic orders");
      assertThat(run(target, "admin", "acl check ann read topic payroll").status()).isEqualTo(1);
      assertThat(run(target, "admin", "mirror status old").out()).contains("--wide-acls");

      ok(target, "mirror alter old --wide-acls");
      awaitAudit(target, "added ACL: ALLOW User:* from * to READ on LITERAL TOPIC *");
      assertThat(ok(target, "mirror alter old --no-wide-acls"))
          .endsWith("now copies topics orders\n");
      ok(target, "mirror delete old --erase-topics --yes");
      assertThat(ok(target, "acl list")).doesNotContain("*");

      ok(target, "topic delete payroll");
      awaitAudit(target, "broker (the restore window has ended): erased the deleted topic payroll");
    }
  }
}
