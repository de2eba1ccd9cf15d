package io.dure.it.command;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.MirrorPair;
import io.dure.it.fixture.RawStreamThread;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the commands and the console's API show and change streams groups. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupCommandStreamsIT {
  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) throws Exception {
    cluster =
        ClusterFork.start(
            1,
            directory,
            "console=127.0.0.1:0",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true",
            "group." + RawStreamThread.LONG_SESSION,
            "group.streams.initial.rebalance.delay.ms=0");
    try (Admin admin = cluster.admin()) {
      var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
      var user = new UserScramCredentialUpsertion("ann", scram, "password");
      admin.alterUserScramCredentials(List.of(user)).all().get();
    }
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private DureProcess.Result run(String line) throws Exception {
    return DureProcess.runWithDefaultTimeout(cluster.bootstrap(), "a\nb\n", line.split(" ", -1));
  }

  private String ok(String line) throws Exception {
    return assertSuccess(run(line)).out();
  }

  private String page(String path) throws Exception {
    String login =
        Base64.getEncoder().encodeToString("ann:password".getBytes(StandardCharsets.UTF_8));
    var request =
        HttpRequest.newBuilder(URI.create(cluster.broker(1).console() + path))
            .header("Authorization", "Basic " + login)
            .build();
    try (var client = HttpClient.newHttpClient()) {
      return client.send(request, BodyHandlers.ofString()).body();
    }
  }

  private void awaitPage(String path, String... parts) {
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(page(path)).contains(parts));
  }

  @Test
  void topologyIsHiddenFromAUserWhoMayNotDescribeOneOfItsTopics() throws Exception {
    new RawStreamThread(cluster.bootstrap(), "private", "a", "secret").close();
    awaitPage("/api/group?group=private", "secret");
    try (Admin admin = cluster.admin()) {
      var topic = new ResourcePattern(ResourceType.TOPIC, "secret", PatternType.LITERAL);
      var deny = new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.DENY);
      admin.createAcls(List.of(new AclBinding(topic, deny))).all().get();
    }
    assertThat(assertSuccess(run("group list")).errors()).contains("group private is omitted");
    assertThat(run("group describe private").errors())
        .contains("DESCRIBE", "describe topic NAME")
        .doesNotContain("secret", "describe group private");
    assertThat(page("/api/group?group=private")).contains("\"private\"").doesNotContain("secret");
  }

  @Test
  void stableGroupShowsItsTasksAndCanBeResetOnceItIsEmpty() throws Exception {
    ok("topic create orders -p 2");
    ok("produce orders --partition 0");
    ok("group reset shop --create --topic orders --to earliest");
    ok("config set group shop streams.num.standby.replicas=1");
    try (var a = new RawStreamThread(cluster.bootstrap(), "shop", "a", "orders");
        var b = new RawStreamThread(cluster.bootstrap(), "shop", "b", "orders")) {
      RawStreamThread.awaitTasks(1, 1, a, b);
      a.report(3, 10);
      int ofA = a.activePartition();
      int ofB = b.activePartition();

      assertThat(ok("group list")).containsPattern("shop +Stable +Streams +2 +2 +2");
      assertThat(ok("group describe shop"))
          .containsPattern(
              "process process-a  host 127.0.0.1  endpoint a:80\n.*\n.* 0_%d +0_%d \\(lag 7\\)\n"
                  .formatted(ofA, ofB))
          .containsPattern("process-b .*\n.*\n.* 0_%d +0_%d\n".formatted(ofB, ofA));
      String tasks =
          "\"process\":\"process-a\",\"endpoint\":\"a:80\",\"active\":[\"0_%d\"],\"standby\":[{\"task\":\"0_%d\",\"lag\":7}]"
              .formatted(ofA, ofB);
      String first = "\"lag\":2,\"deleted\":0,\"member\":\"%s\"".formatted(ofA == 0 ? "a" : "b");
      assertThat(ok("group describe shop -o json")).contains(tasks, first, "\"problems\":[]");
      awaitPage("/api/group?group=shop", tasks, "\"type\":\"streams\"", "\"holds\":\"orders 0\"");
      awaitPage("/metrics", "dure_group_lag_records{group=\"shop\"} 2");
      assertThat(ok("topic describe orders")).contains("shop");
      assertThat(ok("group export shop")).contains("orders,0,0");
      assertThat(run("group reset shop --to latest").errors()).contains("has active members");
      assertThat(run("group delete shop").errors()).contains("with active members");
      assertThat(run("queue describe shop").errors()).contains("shop is a streams group");
      a.kill();
      b.kill();
    }
    await()
        .atMost(MirrorPair.TIMEOUT)
        .untilAsserted(() ->
            assertThat(assertSuccess(run("group reset shop --to latest")).errors())
                .contains("state stores"));
    assertThat(ok("group describe shop")).contains("Empty  0 members  lag 0");
    ok("group delete shop");
    assertThat(run("group describe shop").errors()).contains("no such group: shop");
  }

  @Test
  void requestToShutDownAndChangeOfTopologyAreExplained() throws Exception {
    ok("topic create events -p 1");
    try (var a = new RawStreamThread(cluster.bootstrap(), "failing", "a", "events")) {
      a.requestShutdown();

      assertThat(ok("group describe failing"))
          .contains("shutdown requested by member a of process process-a", "applies to 1 member,")
          .contains("stop all instances first", "diagnosis: shutting down");
      String json =
          "\"shutdowns\":[{\"requester\":{\"member\":\"a\",\"process\":\"process-a\"},\"members\":1}],\"acceptsNewTopology\":false";
      assertThat(ok("group describe failing -o json")).contains(json, "SHUTTING_DOWN");
      awaitPage("/api/group?group=failing", json, "SHUTTING_DOWN");
    }
    assertThat(ok("group describe failing"))
        .contains("the next instance may bring a new one")
        .doesNotContain("shut");
  }

  @Test
  void groupThatIsNotReadyIsExplained() throws Exception {
    ok("topic create left -p 2");
    try (var member = new RawStreamThread(cluster.bootstrap(), "late", "a", "left", "right")) {
      assertThat(ok("group describe late"))
          .contains("NotReady", "missing source topic right\n", "diagnosis: not ready");
      awaitPage("/api/group?group=late", "\"NOT_READY\"", "\"MISSING_SOURCE_TOPICS\"");
      awaitPage("/api/findings", "GROUP_NOT_READY", "group describe late");
      assertThat(run("doctor").out()).contains("Streams group late is not ready");

      ok("topic create right -p 1");
      assertThat(ok("group describe late"))
          .contains("unequal partition counts in topics left (2 partitions), right (1 partition)");

      ok("topic add-partitions right --to 2");
      // The broker creates the changelog with the next heartbeat.
      assertThat(ok("group describe late"))
          .contains("missing internal topic late-changelog\n")
          .doesNotContain("unequal");
      RawStreamThread.awaitTasks(2, 0, member);
      assertThat(ok("group describe late")).contains("Stable").doesNotContain("missing");
      ok("topic add-partitions left --to 3");
      ok("topic add-partitions right --to 3");
    }
    assertThat(ok("group describe late"))
        .contains(
            "Empty", "internal topic late-changelog (2 partitions, needs 3)", "left-2", "right-2");
    awaitPage("/api/group?group=late", "\"topic\":\"left\",\"partition\":2");
  }
}
