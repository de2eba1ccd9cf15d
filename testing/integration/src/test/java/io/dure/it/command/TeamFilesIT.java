package io.dure.it.command;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.SecureFork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a team's file stays within the team, and that its owner needs no administrator. */
@Tag("soak")
class TeamFilesIT {
  private static final String PAY =
      """
      team: {name: pay, partitions: 8}
      topics:
        pay.jobs: {partitions: 1}
      users:
        pay-ops: {role: owner}
        pay-api: {role: writer, produce: 5MB}
      """;
  private static final String DATA = "team: data\nusers: {data-etl: {role: owner}}\n";
  private static final String PLATFORM =
      """
      prefixes: ['*']
      users:
        admin: {}
        deploy: {admin: true}
      """;

  @TempDir Path directory;
  private SecureFork cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = SecureFork.start(1, directory, "-c", "offsets.topic.num.partitions=1");
    Files.createDirectories(directory.resolve("teams/pay"));
    write("pay.yaml", PAY);
    write("data.yaml", DATA);
    write("platform.yaml", PLATFORM);
    succeed("admin", "apply TEAMS --files DIR");
  }

  @AfterEach
  void stop() throws InterruptedException {
    cluster.close();
  }

  private void write(String name, String yaml) throws IOException {
    Files.writeString(directory.resolve("teams").resolve(name), yaml);
  }

  private Result run(String user, String line) throws Exception {
    String expanded = line.replace("TEAMS", "DIR/teams").replace("DIR", directory.toString());
    Result result = cluster.dure(user, "", expanded.split(" "));
    System.out.println("$ " + line + "\n" + result.out() + result.errors());
    return result;
  }

  private String succeed(String user, String line) throws Exception {
    return assertSuccess(run(user, line)).out();
  }

  /** Asserts that a command fails without a change, and returns its output. */
  private String reject(String user, String line) throws Exception {
    Path audit = cluster.data(1).resolve("audit.log");
    String before = Files.readString(audit);
    Result result = run(user, line);
    assertThat(result.status()).isEqualTo(1);
    assertThat(Files.readString(audit)).isEqualTo(before);
    return result.out() + result.errors();
  }

  @Test
  void fileOfATeamTakesNothingElse() throws Exception {
    write(
        "data.yaml",
        """
        team: data
        topics: {pay.more: {}}
        queues: {data.q: {topics: [pay.jobs], dead-letter-topic: dlq.pay.q}}
        users: {data-etl: {role: owner}, data-root: {admin: true}}
        acls: [{user: data-etl, allow: [read, write], topic: pay.jobs}]
        quotas: [{user: '*', produce: 1KB}]
        ignore: ['pay*']
        ---
        users: {backdoor: {admin: true}}
        """);
    write("pay/more.yaml", "team: data\ntopics: {data.x: {}}");
    assertThat(reject("admin", "apply TEAMS --files DIR"))
        .contains(
            "data.yaml:2: pay.more does not start with the prefix data. of team data",
            "data.yaml:3: dlq.pay.q",
            "data.yaml:4: this permission of data-root",
            "data.yaml:5: this permission of data-etl",
            "declare it in the file of team pay",
            "data.yaml:6: this quota",
            "data.yaml:7: pay*",
            "data.yaml:9: the path of this file names team data",
            "more.yaml:1: the path of this file names team pay");

    succeed("admin", "acl add CN=root all topic *");
    Files.createSymbolicLink(directory.resolve("teams/data-link"), cluster.client("admin"));
    write(
        "data.yaml",
        """
        team: data
        users:
          CN=root: {}
          data-spy: {password-file: data-link}
        members:
          deploy: reader
        """);
    assertThat(reject("admin", "apply TEAMS/data.yaml --files DIR"))
        .contains(
            "data.yaml:3: CN=root has a permission outside",
            "data.yaml:4: with --files",
            "data.yaml:6: deploy has");
  }

  @Test
  void ownerRunsItsTeam() throws Exception {
    assertThat(succeed("pay-ops", "plan TEAMS/pay.yaml --check")).contains("no changes");
    succeed("pay-ops", "topic describe pay.jobs");
    // A denial would advise the administrator to grant a permission that the owner does not need.
    assertThat(directory.resolve("1.log")).content().doesNotContain("pay-ops is Denied");
    String shared = "acls: [{user: data-etl, allow: read, topic: pay.jobs}]\n";
    write("pay.yaml", PAY + "  pay-ann: {role: analyst}\n" + shared);
    assertThat(succeed("pay-ops", "apply TEAMS/pay.yaml --files DIR"))
        .contains("applied 3 changes");
    succeed("pay-api", "produce pay.jobs -m x");
    succeed("pay-ann", "consume pay.jobs -n 1 -g pay.pay-ann/report");
    reject("pay-ann", "group reset pay.billing --topic pay.jobs --to 0 --create");
    succeed("admin", "plan TEAMS --check");

    write("exported.yaml", succeed("pay-ops", "export --team pay"));
    assertThat(succeed("admin", "plan TEAMS/exported.yaml --check")).contains("no changes");

    write(
        "pay.yaml",
        PAY.replace("partitions: 8", "partitions: 9").replace("5MB", "6MB")
            + "  bob: {role: reader}\n"
            + "acls: [{user: data-etl, allow: read, group: pay.x}]");
    assertThat(reject("pay-ops", "apply TEAMS/pay.yaml --files DIR"))
        .contains(
            "pay.yaml:1: team pay",
            "pay.yaml:6: quota",
            "pay.yaml:7: member bob: An owner of team 'pay' can add only users with names such as pay-NAME",
            "pay.yaml:8: acl");

    write("pay.yaml", PAY);
    assertThat(succeed("pay-ops", "apply TEAMS/pay.yaml --prune --allow-loss"))
        .contains("- user pay-ann", "applied 3 changes");

    succeed("pay-ops", "user create pay-app --team pay --role creator --files DIR");
    succeed("pay-app", "topic create pay.new");
    succeed("pay-ops", "user rotate pay-app --files DIR");
    succeed("pay-ops", "client disconnect --user pay-app");
    succeed("pay-ops", "user delete pay-app --yes");
    succeed("admin", "team share data pay-api --read data.x");
    assertThat(reject("pay-ops", "user rotate pay-api --files DIR"))
        .contains("has a permission outside team 'pay'");
  }

  @Test
  void filesDescribeTheWholeClusterAndRevokeTheirOwnUserLast() throws Exception {
    succeed("admin", "user create backdoor --admin --files DIR");
    succeed("admin", "topic create stray");
    Files.delete(directory.resolve("teams/pay.yaml"));
    assertThat(reject("deploy", "plan TEAMS --check"))
        .contains("- team pay", "- topic pay.jobs", "- topic stray", "- user backdoor")
        .doesNotContain("data-etl");

    write("platform.yaml", PLATFORM.replace("{admin: true}", "{}"));
    succeed("deploy", "apply TEAMS --prune --allow-loss");
    assertThat(succeed("admin", "plan TEAMS --check")).contains("no changes");
    assertThat(succeed("admin", "team list")).doesNotContain("pay");
  }
}
