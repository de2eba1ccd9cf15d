package io.dure.it.command;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.SecureFork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code export}, {@code plan} and {@code apply} against a secure broker. */
@Tag("soak")
class ResourceFilesIT {
  private static final String PAY =
      """
      team: {name: pay, partitions: 8, storage: 1GiB, require: [retention.ms<=30d]}
      topics:
        pay.payments: {partitions: 2, retention.ms: 30d}
        pay.jobs: {partitions: 1, replicas: 1}
      queues:
        pay.mail: {topics: [pay.jobs], retry-delay: 1s, ordering: key, start: 1h}
      users:
        pay-api: {role: writer, produce: 5MB, password-file: pay-password}
        pay-ops: {role: owner}
      members: {CN=batch: reader}
      acls:
        - {user: etl, allow: read, topic: pay.payments}
      quotas:
        - {client-id: pay.batch, consume: 1MB}
      ---
      users:
        etl: {group: etl}
        ci: {}
      acls:
        - {user: ci, allow: [describe, describe-configs], cluster: true, topic: '*', group: '*'}
      """;

  @TempDir Path directory;
  private SecureFork cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = SecureFork.start(1, directory, "-c", "offsets.topic.num.partitions=1");
    Files.writeString(directory.resolve("pay-password"), "\ufeffsecret-of-pay\r\n");
  }

  @AfterEach
  void stop() throws InterruptedException {
    cluster.close();
  }

  private Result run(String user, String line) throws Exception {
    return cluster.dure(user, "", line.split(" "));
  }

  private String succeed(String user, String line) throws Exception {
    return assertSuccess(run(user, line)).out();
  }

  private Result withFile(String user, String line, String yaml) throws Exception {
    Path file = Files.writeString(directory.resolve("all.yaml"), yaml);
    Result result =
        run(user, line + " " + file + (line.startsWith("apply") ? " --files " + directory : ""));
    System.out.println("$ " + line + "\n" + result.out() + result.errors());
    return result;
  }

  private String apply(String options, String yaml) throws Exception {
    return assertSuccess(withFile("admin", "apply" + options, yaml)).out();
  }

  private String audit() throws IOException {
    return Files.readString(cluster.data(1).resolve("audit.log"));
  }

  /** Asserts that a command fails without a change, and returns its output. */
  private String reject(String user, String line, String yaml) throws Exception {
    String before = audit();
    Result result = withFile(user, line, yaml);
    assertThat(result.status()).isEqualTo(1);
    assertThat(audit()).isEqualTo(before);
    return result.out() + result.errors();
  }

  private void assertExportChangesNothing(String options) throws Exception {
    String before = audit();
    String export = succeed("ci", "export" + options);
    System.out.println(export);
    assertThat(export).doesNotContain("secret-of-pay");
    assertThat(apply(" --prune", export)).isEqualTo("no changes\n");
    assertThat(audit()).isEqualTo(before);
  }

  @Test
  @Tag("check")
  void filesAreAppliedOnceAndManualChangesAreDetected() throws Exception {
    assertThat(apply("", PAY))
        .contains("+ team pay", "+ topic dlq.pay.mail", "+ queue pay.mail", "+ user pay-api");
    assertThat(Files.readString(cluster.client("pay-api"))).contains("password=\"secret-of-pay\"");
    succeed("pay-api", "produce pay.payments -m a");
    String before = audit();
    assertThat(apply(" --prune", PAY)).isEqualTo("no changes\n");
    assertSuccess(withFile("ci", "plan --check", PAY));
    assertThat(audit()).isEqualTo(before);

    succeed("admin", "config set topic pay.jobs retention.ms=1d");
    succeed("admin", "topic create pay.manual other");
    succeed("admin", "group reset odd --topic other --to 0 --create");
    succeed("admin", "acl add * write topic pay.j* --deny --from 10.0.0.0/8");
    succeed("admin", "config set group pay.mail share.auto.offset.reset=latest");
    assertThat(reject("ci", "plan --check", PAY))
        .contains(
            "~ topic pay.jobs  retention.ms 1d -> (not set)",
            "- topic pay.manual",
            "~ queue pay.mail",
            "- acl all users")
        .doesNotContain("other");
    assertExportChangesNothing("");
    assertExportChangesNothing(" --team pay");

    assertThat(apply("", PAY)).contains("applied 2 changes; skipped 2 removals without --prune");
    assertThat(apply(" --prune -o json", PAY))
        .contains("\"applied\":true")
        .doesNotContain("\"applied\":false");
    assertThat(succeed("admin", "topic deleted")).contains("pay.manual");
    assertThat(succeed("admin", "topic list")).contains("other");
    assertSuccess(withFile("ci", "plan --check", PAY));
  }

  @Test
  void onlyADocumentWithoutATeamCoversTheAclsOfItsUsersOutsideTeams() throws Exception {
    apply("", PAY.replace("ci: {}", "ci: {consume: 9MB, read: legacy}"));
    succeed("admin", "team create web");
    succeed("admin", "topic create web.a");
    succeed("admin", "team share web pay-api --read web.a");
    succeed("admin", "acl add pay-ops read topic *");
    succeed("admin", "acl add CN=batch write topic old");
    assertThat(reject("ci", "plan --check", PAY))
        .contains("- acl ci", "- quota user ci")
        .doesNotContain("web.a", "pay-ops", "CN=batch");
    for (String options : List.of("", " --team pay", " --prefix pay-")) {
      assertExportChangesNothing(options);
    }
    assertThat(withFile("admin", "plan", PAY.replace("  pay-ops: {role: owner}\n", "")).errors())
        .contains("user pay-ops is not in the files, but keeps");

    apply(" --prune --allow-loss", PAY);
    assertSuccess(withFile("ci", "plan --check", PAY));
    assertThat(succeed("admin", "acl list")).contains("web.a", "old").doesNotContain("legacy");
    Result export = assertSuccess(run("pay-api", "export"));
    assertThat(export.out()).contains("pay.payments").doesNotContain("web.a");
    assertThat(export.errors()).contains("omits resource web.a");
    assertThat(export.out()).doesNotContain("--- {}");
    assertThat(reject("pay-ops", "plan", PAY)).contains("all.yaml:7: users, members");
    assertThat(apply("", "team: {name: pay}")).isEqualTo("no changes\n");
    assertThat(apply("", "team: {name: pay, require: []}")).contains("storage 1GiB -> (not set)");
    assertExportChangesNothing(" --team pay");
  }

  @Test
  void deadLetterTopicSatisfiesTheRules() throws Exception {
    String yaml = PAY.replace("30d", "3d").replace("replicas: 1", "retention.ms: 1d");
    apply("", yaml);
    assertSuccess(withFile("ci", "plan --check", yaml));
    succeed("pay-ops", "queue create pay.other --topic pay.jobs");
    assertThat(succeed("admin", "export --prefix pay.other")).contains("3d");
    assertThat(
            reject(
                "admin",
                "apply",
                yaml.replace("pay.mail", "pay.new")
                    .replace("topics:\n", "topics:\n  dlq.pay.new: {}\n")))
        .contains("topic 'dlq.pay.new' would have retention.ms=7d");
  }

  @Test
  void anyErrorPreventsAllChanges() throws Exception {
    // The first two break a team that does not exist yet.
    assertThat(reject("admin", "apply", PAY.replace("retention.ms: 30d", "retention.ms: 31d")))
        .contains("all.yaml:3: topic pay.payments: Team 'pay' requires");
    assertThat(
            reject(
                "admin",
                "apply",
                PAY.replace("<=30d", "<=1d").replace("partitions: 2", "partitions: 9")))
        .contains("all.yaml:4: topic pay.jobs: Team 'pay' requires", "exceed its limit of 8");
    assertThat(
            reject(
                "admin",
                "apply",
                PAY.replace("replicas: 1", "replicas: 3")
                    .replace("1s", "1d")
                    .replace("file: pay-password", "file: pay-missing")))
        .contains(
            "all.yaml:4: topic pay.jobs", "all.yaml:6: queue pay.mail", "all.yaml:8: user pay-api");
    apply("", PAY);
    assertThat(reject("admin", "apply", PAY.replace("partitions: 2", "partitions: 1")))
        .contains("partitions cannot be removed");
    assertThat(reject("pay-ops", "apply", "team: pay\ntopics: {pay.new: {}, web.new: {}}"))
        .contains("all.yaml:2: web.new does not start with the prefix pay.");
    // The controller would reject the topic under the present rule.
    apply("", PAY.replace("30d", "60d"));
  }

  @Test
  void lossesNeedTheirOption() throws Exception {
    apply("", PAY);
    for (String key : List.of("a", "b", "c")) {
      succeed("pay-api", "produce pay.payments --partition 0 -k " + key + " -m x");
    }
    succeed("pay-api", "produce pay.jobs -m x");
    succeed("etl", "consume pay.payments -g etl -n 1");
    assertThat(
            reject("admin", "apply", PAY.replace("2, retention.ms: 30d", "3, retention.ms: 1ms")))
        .contains(
            "will delete up to about 3 of 3 records",
            "group etl has not read 2 of the lost",
            "moves most keys",
            "needs --allow-loss");
    assertThat(reject("admin", "apply", PAY.replace("role: writer", "role: reader")))
        .contains("in use: client dure-cli", "wrote to pay.payments");

    succeed("admin", "topic delete pay.payments --yes");
    assertThat(reject("admin", "apply", PAY))
        .contains("topic restore pay.payments", "--allow-loss");
    succeed("admin", "topic restore pay.payments");

    String less =
        PAY.replaceAll("(?m)^  (pay.jobs|pay.mail|pay-api|- .user: etl|- .client-id).*\n", "")
            .replace("queues:", "queues: {}")
            .replace("quotas:", "quotas: []");
    assertThat(reject("admin", "apply --prune", less))
        .contains(
            "deletes about 1 record",
            "forgets 1 unfinished record in pay.jobs",
            "read pay.payments",
            "- user pay-api\n    the password of pay-api is in use");
    apply(" --prune --allow-loss", less);
    assertSuccess(withFile("ci", "plan --check", less));
    assertThat(succeed("admin", "user list")).contains("etl").doesNotContain("pay-api");
    assertThat(succeed("admin", "quota list")).startsWith("no quotas");
  }

  @Test
  void filteredListingRemovesNothing() throws Exception {
    apply("", PAY);
    succeed("admin", "topic create pay.hidden");
    succeed("admin", "acl add ci describe topic pay.hidden --deny");
    succeed("admin", "acl add pay-ops describe topic pay.hidden --deny");
    assertThat(reject("ci", "plan --check", PAY))
        .contains("may not describe all topics that start with pay.");
    for (String user : List.of("ci", "pay-ops")) {
      String export = succeed(user, "export --team pay");
      assertThat(apply(" --prune", export)).isEqualTo("no changes\n");
    }
    assertThat(apply(" --prune", "team: pay")).isEqualTo("no changes\n");
    assertThat(reject("admin", "apply --prune", "")).contains("declares nothing");
  }

  @Test
  void interruptedCreationOfUsersIsCompleted() throws Exception {
    apply("", PAY);
    for (String suffix : List.of(".properties", ".env", ".kcat", "-ca.pem")) {
      Files.move(directory.resolve("etl" + suffix), directory.resolve("etl" + suffix + ".new"));
    }
    assertThat(apply("", PAY)).contains("applied 1 change");
    succeed("pay-api", "produce pay.payments -m a");
    succeed("etl", "consume pay.payments -n 1");
  }

  @Test
  void schemasAreCheckedBeforeAnyIsRegistered() throws Exception {
    String record =
        "{\"type\": \"record\", \"name\": \"%s\", \"fields\": [{\"name\": \"a\", \"type\": \"%s\"}]}";
    String yaml =
        PAY.replace(
                "retention.ms: 30d}",
                "retention.ms: 30d, schema: {file: payment.avsc, references: {name: Money, subject: pay.z}}}")
            .replace(
                "members:", "schemas: {pay.z: {file: money.avsc, compatibility: none}}\nmembers:");
    Files.writeString(directory.resolve("money.avsc"), record.formatted("Money", "int"));
    Files.writeString(directory.resolve("payment.avsc"), record.formatted("Payment", "Mony"));
    assertThat(reject("admin", "apply", yaml)).contains("all.yaml:3: schema pay.payments-value");
    Files.writeString(directory.resolve("payment.avsc"), record.formatted("Payment", "Money"));
    assertThat(apply("", yaml)).contains("+ schema pay.z", "+ schema pay.payments-value");
    assertSuccess(withFile("ci", "plan --check", yaml));

    Files.writeString(directory.resolve("money.avsc"), record.formatted("Money", "string"));
    assertThat(reject("admin", "apply", yaml))
        .contains("schema pay.payments-value: The new schema");
    Files.writeString(directory.resolve("money.avsc"), record.formatted("Money", "long"));
    assertThat(apply("", yaml)).contains("applied 2 changes");
    assertSuccess(withFile("ci", "plan --check", yaml));
    assertExportChangesNothing(" --team pay");

    String none = PAY.replace("members:", "schemas: {}\nmembers:");
    assertThat(apply(" --prune --allow-loss", none)).contains("applied 2 changes");
    assertSuccess(withFile("ci", "plan --check", none));
  }
}
