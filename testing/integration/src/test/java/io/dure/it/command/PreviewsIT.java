package io.dure.it.command;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.SecureFork;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.ProposedChange.AddAcl;
import io.dure.rpc.ProposedChange.AddPartitions;
import io.dure.rpc.ProposedChange.AlterTeam;
import io.dure.rpc.ProposedChange.ConfigureBrokers;
import io.dure.rpc.ProposedChange.ConfigureGroup;
import io.dure.rpc.ProposedChange.ConfigureTopic;
import io.dure.rpc.ProposedChange.CreateTopic;
import io.dure.rpc.ProposedChange.CreateUser;
import io.dure.rpc.ProposedChange.DeleteGroup;
import io.dure.rpc.ProposedChange.DeleteSchema;
import io.dure.rpc.ProposedChange.DeleteTopic;
import io.dure.rpc.ProposedChange.DeleteUser;
import io.dure.rpc.ProposedChange.ReassignTopic;
import io.dure.rpc.ProposedChange.RemoveAcl;
import io.dure.rpc.ProposedChange.ReplacePassword;
import io.dure.rpc.ProposedChange.TruncateTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the commands, {@code plan} and the console name the same consequences. */
@Tag("soak")
class PreviewsIT {
  private static final String FILE =
      """
      prefixes: [a., dlq.a.]
      topics:
        a.read: {partitions: 1}
        a.jobs: {partitions: 1, schema: {text: '"string"'}}
      schemas: {}
      queues:
        a.mail: {topics: [a.jobs]}
      users:
        a.app: {write: a.read}
      acls: []
      ---
      team: {name: web, storage: 1GiB, require: [retention.ms<=14d]}
      topics: {web.x: {partitions: 1}}
      """;

  /**
   * A change as each interface makes it.
   *
   * @param edit two texts: a part of the file and its replacement; none if files cannot make it
   * @param action the parameters of the console's preview; empty if it has no such action
   */
  private record Row(
      Class<? extends ProposedChange> kind,
      String command,
      List<String> edit,
      String action,
      List<String> texts) {}

  private static Row row(
      Class<? extends ProposedChange> kind,
      String command,
      List<String> edit,
      String action,
      String... texts) {
    return new Row(kind, command, edit, action, List.of(texts));
  }

  private static final String UNREAD = "group a.etl has not read 2 of the lost records of a.read";
  private static final String IN_USE = "a.app loses a permission in use: client dure-cli";
  private static final String TOPIC = "  a.read: {partitions: 1}\n";

  private static final List<Row> ROWS =
      List.of(
          row(
              DeleteTopic.class,
              "topic delete a.read --dry-run",
              List.of(TOPIC, ""),
              "topic/delete&topic=a.read",
              "topic a.read: deletes about 3 records",
              UNREAD),
          row(
              DeleteTopic.class,
              "topic delete dlq.a.mail --dry-run",
              List.of(),
              "topic/delete&topic=dlq.a.mail",
              "queue a.mail writes its dead letters to dlq.a.mail"),
          row(
              ConfigureTopic.class,
              "config set topic a.read retention.ms=1 --dry-run",
              List.of(TOPIC, "  a.read: {retention.ms: 1ms}\n"),
              "topic/settings&topic=a.read&key=retention.ms&value=1",
              "retention will delete up to about 3 of 3 records",
              UNREAD),
          row(
              ConfigureTopic.class,
              "config set topic web.x retention.ms=20d --dry-run",
              List.of("web.x: {partitions: 1", "web.x: {partitions: 1, retention.ms: 20d"),
              "topic/settings&topic=web.x&key=retention.ms&value=20d",
              "requires retention.ms"),
          row(
              ConfigureBrokers.class,
              "config set broker all log.retention.ms=1 --dry-run",
              List.of(),
              "",
              "topic a.read: retention will delete up to about 3 of 3 records",
              UNREAD),
          row(
              AddPartitions.class,
              "topic add-partitions a.read --to 2 --dry-run",
              List.of(TOPIC, "  a.read: {partitions: 2}\n"),
              "topic/partitions&topic=a.read&to=2",
              "lose their order with about 3 records"),
          row(
              TruncateTopic.class,
              "topic truncate a.read --dry-run",
              List.of(),
              "topic/truncate&topic=a.read&to=latest",
              "topic a.read: deletes 3 records permanently",
              UNREAD),
          row(
              ReassignTopic.class,
              "topic reassign a.read --partition 0 --to 1,2 --dry-run",
              List.of(),
              "topic/reassign&topic=a.read&partition=0&to=1,2",
              "With two replicas, topic a.read would reject writes"),
          row(
              ConfigureGroup.class,
              "queue create a.mail --no-dead-letters --dry-run",
              List.of("[a.jobs]}", "[a.jobs], dead-letter-topic: none}"),
              "",
              "will no longer be kept as dead letters"),
          row(
              DeleteGroup.class,
              "queue delete a.mail --dry-run",
              List.of("\n  a.mail: {topics: [a.jobs]}", " {}"),
              "group/delete&group=a.mail",
              "deleting queue a.mail forgets 1 unfinished record in a.jobs"),
          row(
              AddAcl.class,
              "acl add a.ap --read a.read --dry-run",
              List.of("acls: []", "acls: [{user: a.ap, allow: read, topic: a.read}]"),
              "security/acls/add&principal=User:a.ap&read=a.read",
              "a.ap has neither a password nor an ACL"),
          row(
              RemoveAcl.class,
              "acl remove a.app --all --dry-run",
              List.of("{write: a.read}", "{}"),
              "security/acls/remove&principal=User:a.app&all=true",
              IN_USE),
          row(
              DeleteUser.class,
              "user delete a.app --dry-run",
              List.of("\n  a.app: {write: a.read}", " {}"),
              "security/users/delete&user=a.app",
              IN_USE,
              "the password of a.app is in use"),
          row(
              ReplacePassword.class,
              "user password a.app --dry-run",
              List.of(),
              "security/users/password&user=a.app",
              "the password of a.app is in use"),
          row(
              CreateUser.class,
              "user create a.new --read a.read --dry-run",
              List.of("users:", "users:\n  a.new: {read: a.read}"),
              ""),
          row(
              AlterTeam.class,
              "team alter web --storage 1 --dry-run",
              List.of("1GiB", "1"),
              "",
              "team web",
              "be rejected"),
          row(
              DeleteSchema.class,
              "schema delete a.jobs-value",
              List.of(", schema: {text: '\"string\"'}", ""),
              "",
              "producers that look up the deleted versions of a.jobs-value will fail"),
          row(
              CreateTopic.class,
              "topic create a.gone",
              List.of(TOPIC, TOPIC + "  a.gone: {}\n"),
              "topics&topic=a.gone",
              "topic a.gone: replaces a deleted topic with an empty one"));

  @TempDir Path directory;

  private String run(SecureFork cluster, String user, String line) throws Exception {
    Result result = cluster.dure(user, "", line.replace("DIR", directory.toString()).split(" "));
    return result.errors() + result.out();
  }

  private String plan(SecureFork cluster, String yaml) throws Exception {
    Files.writeString(directory.resolve("all.yaml"), yaml);
    return run(cluster, "admin", "plan DIR/all.yaml");
  }

  @Test
  void everyKindOfChangeHasTheSameConsequencesInEachInterface() throws Exception {
    assertThat(ROWS.stream().<Class<?>>map(Row::kind))
        .contains(ProposedChange.class.getPermittedSubclasses());
    try (var cluster =
        SecureFork.start(
            1,
            directory,
            "--console",
            "127.0.0.1:0",
            "--registry",
            "127.0.0.1:0",
            "-c",
            "offsets.topic.num.partitions=1")) {
      Files.writeString(directory.resolve("all.yaml"), FILE);
      assertThat(run(cluster, "admin", "apply DIR/all.yaml --files DIR")).contains("applied");
      assertSuccess(cluster.dure("a.app", "1\n2\n3\n", "produce", "a.read"));
      for (String line :
          List.of(
              "produce a.jobs -m x",
              "produce web.x -m x",
              "group reset a.etl --topic a.read --to 1 --create",
              "topic create a.gone",
              "topic delete a.gone",
              "user create guest --read a.read --files DIR")) {
        assertSuccess(
            cluster.dure("admin", "", line.replace("DIR", directory.toString()).split(" ")));
      }

      assertThat(cluster.page("guest", "api/preview?action=topic/delete&topic=a.read"))
          .contains("requires DELETE on topic a.read", "about 3 records", "OTHER_READERS")
          .doesNotContain("a.etl");
      assertThat(
              cluster
                  .page("guest", "api/preview?action=topic/delete&topic=a.jobs")
                  .replace("a.jobs", "a.none"))
          .isEqualTo(cluster.page("guest", "api/preview?action=topic/delete&topic=a.none"));
      assertThat(cluster.page("guest", "api/preview?action=security/users/delete&user=a.app"))
          .contains("HIDDEN")
          .doesNotContain("dure-cli");

      assertThat(cluster.page("admin", "api/preview?action=topics&topic=a.previewed"))
          .doesNotContain("OBSTACLE");
      assertThat(run(cluster, "admin", "topic list")).doesNotContain("a.previewed");

      for (Row row : ROWS) {
        List<String> outputs = new ArrayList<>();
        if (!row.edit().isEmpty()) {
          outputs.add(plan(cluster, FILE.replace(row.edit().getFirst(), row.edit().getLast())));
        }
        if (!row.action().isEmpty()) {
          outputs.add(cluster.page("admin", "api/preview?action=" + row.action()));
        }
        outputs.add(run(cluster, "admin", row.command()));
        for (String output : outputs) {
          assertThat(row.texts())
              .as(row.command())
              .allSatisfy(it -> assertThat(output).contains(it));
          assertThat(output.contains("neither a password"))
              .as(output)
              .isEqualTo(row.kind() == AddAcl.class);
        }
      }

      // The files cover the dead-letter topic of a queue that they do not cover.
      assertThat(plan(cluster, "prefixes: [dlq.]\ntopics: {}\nqueues: {}"))
          .contains(
              "- topic dlq.a.mail",
              "queue a.mail writes its dead letters to dlq.a.mail",
              "--allow-loss");
    }
  }
}
