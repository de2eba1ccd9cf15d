package io.dure.it.command;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.SecureFork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what an owner sees and restores, and what a team leaves to the next one with its prefix.
 */
@Tag("soak")
class TeamLifeIT {
  @TempDir Path directory;
  private SecureFork cluster;

  @BeforeEach
  void start() throws Exception {
    cluster =
        SecureFork.start(
            1,
            directory,
            "--console",
            "127.0.0.1:0",
            "--registry",
            "127.0.0.1:0",
            "-c",
            "offsets.topic.num.partitions=1",
            "-c",
            "backup.url=file://" + directory.resolve("store"));
    for (String team : List.of("pay", "shop")) {
      succeed("admin", "team create " + team);
      succeed("admin", "user create %s-ops --team %1$s --role owner --files DIR".formatted(team));
      succeed(team + "-ops", "topic create %s.events -p 1".formatted(team));
      succeed(team + "-ops", "produce %s.events -m secret-of-%1$s".formatted(team));
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    cluster.close();
  }

  private Result run(String user, String line) throws Exception {
    Result result = cluster.dure(user, "", line.replace("DIR", directory.toString()).split(" "));
    System.out.println("$ " + line + "\n" + result.errors() + result.out());
    return result;
  }

  private String succeed(String user, String line) throws Exception {
    Result result = assertSuccess(run(user, line));
    return result.errors() + result.out();
  }

  private String reject(String user, String line) throws Exception {
    Result result = run(user, line);
    assertThat(result.status()).as("%s", result).isEqualTo(1);
    return result.errors() + result.out();
  }

  @Test
  void ownerSeesEveryClientOfItsTopicsAndNoFalseZero() throws Exception {
    succeed("pay-ops", "config set topic pay.events description=Ask-Ann");
    assertThat(succeed("pay-ops", "topic describe pay.events")).contains("description Ask-Ann");
    succeed("pay-ops", "user create pay-worker --team pay --role reader --files DIR");
    succeed("shop-ops", "team share shop pay-worker --read shop.events");
    succeed("pay-worker", "consume shop.events -n 1 -g pay.charge");
    succeed("shop-ops", "produce shop.events -m unread");

    assertThat(succeed("pay-ops", "group describe pay.charge"))
        .contains("lag unknown", "hidden: 1 partition")
        .doesNotContain("shop.events");
    assertThat(succeed("pay-ops", "group list")).contains("unknown");
    assertThat(cluster.page("pay-ops", "api/group?group=pay.charge"))
        .contains("\"hidden\":1", "\"unmeasured\":1")
        .doesNotContain("shop.events");
    assertThat(succeed("shop-ops", "topic consumers shop.events"))
        .contains("pay-worker", "(hidden)")
        .doesNotContain("pay.charge");
    assertThat(succeed("shop-ops", "topic producers shop.events")).contains("shop-ops");
    assertThat(reject("pay-worker", "topic producers shop.events")).doesNotContain("shop-ops");
    assertThat(reject("pay-ops", "group reset shop.x --topic pay.events --to 0 --create"))
        .doesNotContain("CoordinatorKey");
    assertThat(reject("pay-worker", "queue create pay.q --topic shop.events"))
        .contains("write topic dlq.pay.q")
        .doesNotContain("read topic shop.events");

    assertThat(succeed("admin", "acl remove pay-worker --all"))
        .contains("loses ACLs of its role reader");
    assertThat(succeed("pay-ops", "team show pay")).contains("reader (ACLs missing");
    assertThat(cluster.page("pay-ops", "api/team"))
        .contains("pay.events", "\"role\":\"reader\",\"complete\":false");
    assertThat(cluster.page("pay-ops", "api/team?name=shop")).contains("no such team");

    succeed("admin", "team alter shop --consume 1KB");
    assertSuccess(
        cluster.dure(
            "shop-ops",
            ("x".repeat(999) + "\n").repeat(30),
            "produce",
            "shop.events",
            "--compression",
            "none"));
    succeed("shop-ops", "consume shop.events -n 5 -g shop.slow");
    String quota = "slowed by the limit --consume 1KB of team shop";
    assertThat(succeed("shop-ops", "group describe shop.slow")).contains(quota);
    assertThat(succeed("shop-ops", "team show shop")).contains(quota);
    assertThat(succeed("shop-ops", "client describe --user shop-ops")).contains(quota);
    assertThat(cluster.page("pay-ops", "api/team")).contains("\"throttled\":[]");
  }

  @Test
  void ownerRestoresOnlyItsTeamAndNeverAFormerOne() throws Exception {
    succeed("pay-ops", "topic create pay.old -p 1");
    succeed("admin", "backup create");
    String between = Instant.now().toString();
    succeed("pay-ops", "produce pay.events -m later");
    succeed("admin", "backup create");
    succeed("pay-ops", "topic delete pay.events --purge --yes");

    assertThat(reject("pay-ops", "backup restore --topic shop.events --as pay.stolen --yes"))
        .contains("only topics of its team");
    assertThat(
            reject("pay-ops", "backup restore --topic pay.old --as pay.y --from DIR/store --yes"))
        .contains("own backup");
    reject("pay-ops", "backup restore --topic pay.old --as pay.y --with-metadata --yes");
    succeed("pay-ops", "backup restore --team pay --yes --at " + between);
    assertThat(succeed("pay-ops", "consume pay.events -e"))
        .contains("secret-of-pay")
        .doesNotContain("later");

    succeed("pay-ops", "topic delete pay.old");
    succeed("pay-ops", "team share pay shop-ops --read pay.*");
    assertThat(succeed("pay-ops", "user show pay-ops")).contains("authenticates with");
    assertThat(succeed("admin", "team delete pay --yes"))
        .contains("leaves 1 topic and 1 deleted topic behind");
    assertThat(reject("admin", "team create next --prefix pay."))
        .contains("A former team has left 1 topic");
    succeed("admin", "topic delete pay.events");
    assertThat(reject("admin", "team create next --prefix pay.")).contains("ACL(s)", "shop-ops");
    succeed("admin", "acl remove shop-ops --read pay.*");
    assertThat(succeed("admin", "team create next --prefix pay.")).contains("2 deleted topics");
    succeed("admin", "user create pay-next --team next --role owner --files DIR");
    assertThat(succeed("pay-next", "topic deleted")).doesNotContain("pay.");
    reject("pay-next", "topic restore pay.events");
    assertThat(reject("pay-next", "backup restore --topic pay.events --yes"))
        .contains("former team");
    assertThat(succeed("admin", "topic deleted")).contains("pay.events");

    succeed("admin", "team delete shop --yes");
    succeed("admin", "team create store --prefix shop. --adopt");
  }

  @Test
  void purgeLeavesNothingOfATeam() throws Exception {
    Files.writeString(directory.resolve("s.avsc"), "\"string\"");
    for (String line :
        List.of(
            "schema register pay.events DIR/s.avsc",
            "queue create pay.mail --topic pay.events --lock 1m",
            "group reset pay.billing --topic pay.events --to 0 --create",
            "topic create pay.old",
            "topic delete pay.old",
            "team share pay shop-ops --read pay.events")) {
      succeed("pay-ops", line);
    }
    succeed("admin", "quota set --user pay-ops --produce 1MB");
    reject("pay-ops", "team delete pay --purge --yes");
    assertThat(succeed("admin", "team delete pay --purge --dry-run"))
        .contains(
            "topics: dlq.pay.mail, pay.events",
            "deleted topics: pay.old",
            "groups: pay.billing, pay.mail",
            "subjects: pay.events-value",
            "users: pay-ops",
            "shop-ops may read topic pay.events");
    assertThat(succeed("admin", "team delete pay --purge --dry-run -o json"))
        .contains("\"deletedTopics\":[\"pay.old\"]", "\"otherAcls\":[\"", "\"remainingUsers\":[]");
    assertThat(reject("admin", "team delete pay --purge")).contains("--yes");

    succeed("admin", "team delete pay --purge --yes");

    for (String line :
        List.of(
            "export",
            "topic deleted",
            "group list",
            "queue list",
            "schema list",
            "user list",
            "quota list")) {
      assertThat(succeed("admin", line)).as(line).doesNotContain("pay");
    }
    assertThat(succeed("admin", "config describe group pay.mail")).doesNotContain("dlq.pay");
    assertThat(succeed("shop-ops", "consume shop.events -e")).contains("secret-of-shop");
  }
}
