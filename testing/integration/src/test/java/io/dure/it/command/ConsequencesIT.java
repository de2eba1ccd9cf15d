package io.dure.it.command;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.CommandRunner;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.SecureFork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that commands name lasting consequences before they act, and that errors change nothing.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("soak")
class ConsequencesIT {
  private Path directory;
  private SecureFork cluster;
  private CommandRunner script;
  private CommandRunner terminal;

  @BeforeAll
  void startOneBroker(@TempDir Path shared) throws Exception {
    directory = shared;
    script = new CommandRunner(directory);
    terminal = new CommandRunner(directory, true);
    cluster = new SecureFork(directory);
    cluster.add(1, "--secure", "-c", "offsets.topic.num.partitions=1").awaitReady();
  }

  @AfterAll
  void stop() throws InterruptedException {
    script.close();
    terminal.close();
    cluster.close();
  }

  private Result run(CommandRunner runner, String user, String line) throws IOException {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.addAll(List.of("--command-config", cluster.client(user).toString(), "--timeout", "30s"));
    return runner.run(words);
  }

  /** Runs a command in a script, and returns its warnings followed by its output. */
  private String as(String user, String line) throws IOException {
    Result result = assertSuccess(run(script, user, line));
    return result.errors() + result.out();
  }

  private String admin(String line) throws IOException {
    return as("admin", line);
  }

  /** Asserts that a command changes nothing and has this status, and returns all that it prints. */
  private String unchanged(CommandRunner runner, String user, String line, int status)
      throws IOException {
    Path audit = cluster.data(1).resolve("audit.log");
    String before = Files.readString(audit);
    Result result = run(runner, user, line);
    assertThat(result.status()).as("%s", result).isEqualTo(status);
    assertThat(audit).hasContent(before);
    return result.errors() + result.out();
  }

  private String dryRun(String line) throws IOException {
    return unchanged(script, "admin", line + " --dry-run", 0);
  }

  private String declined(String line) throws IOException {
    String output = unchanged(terminal, "admin", line, 1);
    assertThat(output).contains("[y/N]");
    return output;
  }

  @Test
  void queuesClientsAndQuotasOfAUserAreNamed() throws Exception {
    admin("topic create jobs");
    admin("user create ci-1 --admin");
    admin("quota set --user ci-1 --consume 1MB");
    admin("quota set --user ci-1 --client-id etl --consume 1MB");
    admin("quota set --user ci-10 --consume 1MB");
    as("ci-1", "queue create mailer --topic jobs");
    as("ci-1", "produce jobs -m a");

    String queue = "queue mailer writes its dead letters as this user";
    assertThat(declined("user delete ci-1")).contains(queue, "wrote to jobs");
    assertThat(dryRun("acl add ci-1 --deny --write dlq.mailer"))
        .contains(queue)
        .doesNotContain("wrote to");
    assertThat(dryRun("acl remove ci-1 --all")).contains(queue);
    assertThat(unchanged(script, "ci-1", "acl remove ci-1 --all --dry-run", 0))
        .contains("can no longer change ACLs");
    assertThat(dryRun("user password ci-1")).contains("is in use: client", "user rotate ci-1");
    assertThat(dryRun("group delete mailer")).contains("deleting queue mailer forgets");
    assertThat(dryRun("queue delete mailer")).contains("forgets 1 unfinished record in jobs");

    assertThat(admin("queue create mailer --lock 1m --start latest"))
        .contains("author=User:ci-1", "--start applies only");
    assertThat(admin("queue create mailer --topic jobs")).contains("instead of those of ci-1");
    assertThat(admin("user delete ci-1"))
        .contains("removed the quotas for user ci-1, client-id etl", "deleted ci-1")
        .doesNotContain(queue);
    assertThat(admin("quota list")).contains("ci-10").doesNotContainPattern("ci-1\\b");
  }

  @Test
  void removalFromATeamNamesThePermissionsInUse() throws Exception {
    admin("team create web");
    admin("user create ann --team web --role owner");
    as("ann", "produce web.clicks --create -m a");

    assertThat(dryRun("team remove web ann")).contains("wrote to web.clicks");
    assertThat(dryRun("team add web ann --role reader")).contains("wrote to web.clicks");
    assertThat(dryRun("team add web ann --role writer"))
        .contains("may be in use")
        .doesNotContain("wrote to");
    assertThat(declined("team alter web --storage 1"))
        .containsPattern("writes (will|may) be rejected");
    assertThat(as("ann", "team share web bob --read web.clicks")).doesNotContain("warning");
  }

  @Test
  void misspelledUserIsNamed() throws Exception {
    admin("team create ads");
    admin("user create carol");
    admin("acl add token-user --read ads.views");

    String unknown = "carl has neither a password nor an ACL";
    assertThat(declined("acl add carl --deny --read ads.views")).contains(unknown);
    assertThat(dryRun("team add ads carl --role owner")).contains(unknown);
    assertThat(dryRun("team share ads carl --read ads.views")).contains(unknown);
    for (String user : List.of("carol", "token-user", "CN=app", "ANONYMOUS", "*")) {
      assertThat(dryRun("acl add " + user + " --write ads.views")).doesNotContain("warning");
    }
    assertThat(dryRun("user create carl --read ads.views")).doesNotContain("warning");
  }

  @Test
  @Tag("check")
  void lossesOfRecordsAndOrderAreNamed() throws Exception {
    admin("topic create rows -c retention.ms=1h");
    admin("topic create prices -c cleanup.policy=compact");
    assertSuccess(run(terminal, "admin", "topic add-partitions prices --to 2"));
    admin("produce prices -k tea -m 3");
    long yesterdayMs = System.currentTimeMillis() - 86_400_000;
    String record = "{\"value\":\"a\",\"timestamp\":" + yesterdayMs + "}";

    assertThat(admin("topic create rows --if-absent -c retention.ms=30d"))
        .contains("retention.ms=1h, not 30d", "already exists");
    assertThat(admin("produce rows --input json --keep-timestamps -m " + record))
        .contains("has retention.ms=1h", "1 record acknowledged");
    assertThat(dryRun("config set topic rows retention.ms=30 -o json"))
        .contains("will delete up to about 1 of 1 record", "\"dryRun\":true", "\"deleted\":1");
    assertThat(unchanged(script, "admin", "config set topic rows segment.ms=-5 --dry-run", 1))
        .contains("segment.ms");
    assertThat(dryRun("config set broker all restore.window.ms=1h backup.retention.ms=30d"))
        .contains("deleted more than 1h ago")
        .doesNotContain("restore points");
    assertThat(declined("topic add-partitions prices --to 3"))
        .contains("compaction keeps the old values");
    assertThat(admin("topic add-partitions prices --to 3"))
        .contains("moves most keys", "now has 3 partitions");
    assertSuccess(run(terminal, "admin", "topic add-partitions prices --to 4 --yes"));

    admin("config set topic rows restore.window.ms=0");
    assertThat(declined("topic delete rows prices")).contains("erases topic rows permanently");
    assertThat(declined("topic delete prices --purge")).contains("erases topic prices permanently");
    assertThat(dryRun("topic delete --regex pri.*"))
        .contains("matched 1 topic")
        .doesNotContain("erases");
  }

  @Test
  void endOfTheRetentionThatSparesAQueueIsNamed() throws Exception {
    long oldMs = System.currentTimeMillis() - 9 * 86_400_000L;
    String record = "{\"value\":\"a\",\"timestamp\":" + oldMs + "}";
    admin("topic create backlog");
    admin("topic create unqueued");
    admin("queue create late --topic backlog");
    admin("produce backlog --input json --keep-timestamps -m " + record);
    admin("produce unqueued --input json --keep-timestamps -m " + record);

    for (String setting :
        List.of(
            "retention.bytes=100GiB",
            "retention.ms=7d",
            "retention.ms=8d",
            "share.retention.bytes=0")) {
      assertThat(dryRun("config set topic backlog " + setting))
          .as(setting)
          .contains("delete up to about 1 of");
      assertThat(dryRun("config set topic unqueued " + setting)).doesNotContain("will delete");
    }
    assertThat(dryRun("config set topic backlog retention.ms=10d")).doesNotContain("will delete");
    assertThat(dryRun("config set topic backlog retention.ms=8d share.retention.bytes=1GiB"))
        .doesNotContain("will delete");
    assertThat(dryRun("config set broker all log.retention.ms=7d"))
        .contains("topic backlog: retention will delete")
        .doesNotContain("topic unqueued");
  }

  @Test
  void deletionInAFullTeamIsNamedAsPermanent() throws Exception {
    admin("team create tight --storage 1MiB");
    admin("topic create tight.a -p 1");
    assertThat(dryRun("topic delete tight.a")).doesNotContain("permanently");
    Path lines = Files.write(directory.resolve("large"), List.of("x".repeat(600_000)));
    admin("produce tight.a --compression none --file " + lines);
    admin("produce tight.a --compression none --file " + lines);

    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> dryRun("topic delete tight.a").contains("erases topic tight.a permanently"));
  }

  @Test
  void dryRunOfADeletionFailsWhereTheDeletionDoes() throws Exception {
    admin("topic create kept -c deletion.protection=true -c cleanup.policy=compact");
    admin("topic create plain");
    admin("produce kept -k a -m b");
    admin("group reset held --topic kept --to 1 --create");
    admin("user create viewer --read plain --group held");
    admin("topic create twice");
    admin("topic delete twice");
    admin("topic create twice");

    for (String line :
        List.of(
            "topic delete absent",
            "topic delete absent --purge",
            "topic delete twice --purge",
            "topic delete kept",
            "topic delete __consumer_offsets",
            "topic truncate kept",
            "topic truncate __consumer_offsets",
            "group delete absent",
            "queue delete absent")) {
      unchanged(script, "admin", line + " --dry-run", 1);
      assertThat(run(script, "admin", line + " --yes").status()).as(line).isOne();
    }
    for (String line : List.of("topic delete plain", "topic truncate plain", "group delete held")) {
      assertThat(unchanged(script, "viewer", line + " --dry-run", 1)).contains("DELETE on ");
    }
    assertThat(declined("group delete held")).contains("forgets its offsets in topic kept");

    assertThat(admin("config describe topic __consumer_offsets"))
        .containsPattern("deletion.protection +true");
    admin("config set topic __consumer_offsets deletion.protection=false");
    assertThat(dryRun("topic delete __consumer_offsets")).contains("permanently erases");
  }

  @Test
  void settingsThatTheUserMayNotReadAreNotTakenForDefaults() throws Exception {
    admin("topic create brief -c restore.window.ms=0");
    admin("user create remover");
    admin("acl add remover delete topic brief");

    assertThat(unchanged(terminal, "remover", "topic delete brief", 1))
        .contains("erases topic brief permanently", "[y/N]");
    assertThat(unchanged(script, "admin", "topic delete absent", 1)).doesNotContain("warning");
  }

  @Test
  void purgeByPatternIncludesDeletedTopics() throws Exception {
    admin("topic create old-1");
    admin("topic create old-2");
    admin("topic delete old-1");

    assertThat(admin("topic delete --regex old-. --purge --yes")).contains("erased old-1, old-2");
    assertThat(admin("topic deleted")).doesNotContain("old-");
  }

  @Test
  void lossOfDeadLettersIsNamed() throws Exception {
    admin("topic create tasks");
    admin("queue create doomed --topic tasks --delivery-limit 2 --retry-delay 10ms");
    admin("produce tasks -m a");
    run(script, "admin", "consume tasks --queue doomed --to-end --exec false");

    String warning = "no longer be kept as dead letters";
    assertThat(declined("queue create doomed --no-dead-letters")).contains(warning);
    assertThat(dryRun("queue create doomed --lock 1m")).doesNotContain(warning);
    assertThat(dryRun("config unset group doomed errors.deadletterqueue.topic.name"))
        .contains(warning);
    assertThat(dryRun("topic delete dlq.doomed")).contains("keep its failing records pending");
    await()
        .until(
            () -> run(script, "admin", "queue delete doomed --dry-run").errors(),
            it -> it.contains("impossible to redrive 1 dead record"));
    admin("user create outsider");
    assertThat(unchanged(terminal, "outsider", "queue delete doomed", 1))
        .doesNotContain("redrive", "[y/N]");
  }

  @Test
  void everyWrittenFileIsNamed() throws Exception {
    Files.writeString(directory.resolve("users.yaml"), "users: {billing: {}}");
    String output = admin("user create shop --files out") + admin("apply users.yaml --files out");

    try (var files = Files.list(directory.resolve("out"))) {
      assertThat(files)
          .hasSize(8)
          .allSatisfy(it -> assertThat(output).contains("out/" + it.getFileName()));
    }
    assertThat(output).contains("refer to " + directory.toRealPath().resolve("out/shop-ca.pem"));
  }

  @Test
  void missingPermissionForASchemaOrQueuePreventsAllChanges() throws Exception {
    admin("user create bob");
    grant("topic *", "create", "describe", "describe-configs");
    grant("group pay.*", "describe", "describe-configs", "alter-configs");
    Path file = directory.resolve("pay.yaml");
    Files.writeString(
        file,
        """
        topics:
          pay.jobs: {schema: {text: '"int"', compatibility: none}}
        queues:
          pay.mail: {topics: [pay.jobs]}
        """);

    assertThat(unchanged(script, "bob", "apply pay.yaml", 1))
        .contains(
            "schema pay.jobs-value: the change requires WRITE on topic pay.jobs",
            "ALTER_CONFIGS on topic pay.jobs",
            "queue pay.mail: the change requires READ on group pay.mail",
            "READ on topic pay.jobs",
            "WRITE on topic dlq.pay.mail");
    admin("topic create pay.old");
    assertThat(unchanged(script, "bob", "queue create pay.mail --topic pay.old", 1))
        .contains("READ on group pay.mail", "WRITE on topic dlq.pay.mail");

    grant("topic pay.jobs", "read", "write", "alter-configs");
    admin("acl add bob --group pay.mail --write dlq.pay.mail");
    assertThat(as("bob", "apply pay.yaml")).contains("applied 4 changes");

    Files.writeString(
        file,
        "prefixes: [pay.]\ntopics: {pay.jobs: {}, pay.old: {}, pay.new: {}}\nschemas: {}\nqueues: {}");

    assertThat(unchanged(script, "bob", "apply pay.yaml --prune --allow-loss", 1))
        .contains("DELETE on topic pay.jobs", "DELETE on group pay.mail");
  }

  private void grant(String resource, String... operations) throws IOException {
    for (String operation : operations) {
      admin("acl add bob " + operation + " " + resource);
    }
  }
}
