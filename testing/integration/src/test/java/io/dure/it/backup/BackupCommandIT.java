package io.dure.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code dure backup} against broker processes with a backup in a directory. */
@Tag("soak")
class BackupCommandIT {
  @TempDir Path directory;

  private String bootstrap = "";

  @Test
  void invalidRequestsAreRejectedWithRemedies() throws Exception {
    try (ClusterFork cluster = start(1, "a", true);
        var client = new BackupClient(cluster)) {
      fill(client);
      String point = succeeds("backup list").lines().toList().getLast();

      assertThat(succeeds("backup status")).contains("newest point: " + point, "every 5m");
      assertThat(succeeds("backup list --point " + point)).containsPattern("orders +1 +200");
      assertThat(fails("backup list --point yesterday")).contains("has no point 'yesterday'");
      assertThat(fails("backup list --from ftp://host/x")).contains("must be s3://BUCKET");
      assertThat(fails("backup verify --from " + Files.createDirectory(directory.resolve("empty"))))
          .contains("has no restore point");
      assertThat(fails("backup restore")).contains("only this cluster's own backup", point);
      assertThat(fails("backup restore --from " + client.status().url().orElseThrow()))
          .contains("already has topics");
      assertThat(fails("backup restore --topic orders")).contains("exists", "--as");
      assertThat(fails("backup restore --topic other")).contains("has no topic 'other'");
      assertThat(fails("backup restore --topic orders --as a/b")).contains("name is invalid");
      assertThat(fails("backup restore --topic orders --as b --config retention.ms=7x"))
          .contains("invalid value for retention.ms");
      assertThat(fails("backup restore --cancel")).contains("no restore is running");
      assertThat(fails("backup restore --cancel --dry-run")).contains("cannot be combined");
      assertThat(succeeds("backup restore --topic orders --as b --dry-run")).contains("topic b");
      assertThat(client.status().restore()).isEmpty();

      succeeds("backup restore --topic orders --as b --config retention.ms=9d");
      assertThat(client.read("b")).isEqualTo(client.read("orders"));
      assertThat(succeeds("config describe topic b")).contains("9d");
    }
  }

  @Test
  void damagedObjectsAreNamedAndReplacedByFullPoint() throws Exception {
    try (ClusterFork cluster = start(1, "a", true);
        var client = new BackupClient(cluster)) {
      client.create("other", 1, Map.of());
      client.produce("other", 0, 100);
      client.takePoint();
      Path damaged = chunks().getFirst();
      fill(client);
      Path missing = chunks().stream().filter(it -> !it.equals(damaged)).findFirst().orElseThrow();
      assertThat(succeeds("backup verify")).contains("is intact");
      byte[] bytes = Files.readAllBytes(damaged);
      bytes[100] ^= 1;
      Files.write(damaged, bytes);
      Files.delete(missing);
      String point = succeeds("backup list").lines().toList().getLast();

      assertThat(fails("backup verify"))
          .contains(
              damaged + " is damaged",
              missing.getParent().toString(),
              "is missing",
              "other-0: ",
              "accept-damage");
      succeeds("backup create");
      assertThat(succeeds("backup verify"))
          .as("the damaged series are replaced")
          .contains("is intact");
      assertThat(fails("backup restore --topic orders --as b --dry-run --point " + point))
          .contains("is missing", "1 gap", "--accept-gaps")
          .containsPattern("orders +0 +0 +99");
      assertThat(fails("backup restore --topic orders --as b --yes -o json --point " + point))
          .containsPattern("\"end\": ?100");
      assertThat(client.status().restore()).isEmpty();
      client.beginRestore(
          new PointRef(client.status().url().orElseThrow(), point),
          BackupClient.topicAs("orders", "b"));
      client.awaitRestore(it -> it.problem().isPresent());
      assertThat(fails("backup restore --topic orders --as c")).contains("Another restore");
      assertThat(fails("doctor")).contains("A restore is failing.", "is missing");
      assertThat(succeeds("topic describe b")).contains("records -", "being restored");
      assertThat(fails("topic delete b --dry-run")).contains("The topic is being restored");
      for (String command : List.of("produce b -m early", "consume b --to-end")) {
        String[] words = (command + " --timeout 5000").split(" ", -1);
        assertThat(DureProcess.runWithDefaultTimeout(bootstrap, "", words).errors())
            .contains("topic b is being restored")
            .doesNotContain("The brokers did not respond");
      }
      assertThat(succeeds("backup restore --accept-gaps")).contains("with 1 gap");
      assertThat(succeeds("backup status")).contains("accepted gap: orders-0, offsets 0 to 99");
      succeeds("backup create --full");
      assertThat(succeeds("backup verify")).contains("is intact");
    }
  }

  @Test
  void createFailsIfItsPointNeedsAnObjectThatWasJustLost() throws Exception {
    try (ClusterFork cluster = start(1, "a", true);
        var client = new BackupClient(cluster)) {
      fill(client);
      long pointMs = client.status().newest().orElseThrow().timeMs();
      client.awaitStatus(it -> it.health().orElseThrow().checkedMs().orElse(0L) >= pointMs);
      Files.delete(chunks().getFirst());

      // The controller's own check may already have replaced the point.
      var result = DureProcess.run(bootstrap, "", "backup", "create");
      String point = result.out().replaceFirst("(?s).*stored restore point (\\S+).*", "$1");
      run(result.status(), "backup verify --point " + point);

      succeeds("backup create --full");
      assertThat(succeeds("backup verify")).contains("is intact");
    }
  }

  @Test
  void pointWithoutAnUnavailableTopicIsIncomplete() throws Exception {
    String complete;
    String incomplete;
    try (ClusterFork cluster = start(3, "a", true);
        var client = new BackupClient(cluster)) {
      cluster.create("single", List.of(3), Map.of());
      client.produce("single", 0, 10);
      fill(client);
      complete = client.status().newest().orElseThrow().name();
      cluster.broker(3).stop();

      assertThat(fails("backup create")).contains("omits 1 unavailable topic", "single", complete);
      incomplete = client.status().newest().orElseThrow().name();
      assertThat(succeeds("backup status")).contains("old, incomplete");
      assertThat(fails("backup verify")).contains("is incomplete; read");
      assertThat(succeeds("backup verify --point " + complete)).contains("is intact");
    }
    try (ClusterFork cluster = start(1, "b", false);
        var client = new BackupClient(cluster)) {
      String restore = "backup restore --yes --from " + store();
      for (String options : List.of("", " --accept-gaps", " --point " + incomplete)) {
        assertThat(fails(restore + options)).contains("is incomplete", complete);
      }
      assertThat(succeeds(restore + " --accept-gaps --point " + incomplete))
          .contains("the point lacks the topic single");
      succeeds(restore + " --topic single --point " + complete);

      assertThat(client.values("orders")).hasSize(200);
      assertThat(client.values("single")).hasSize(10);
    }
  }

  @Test
  void restoredAndUndeletedRecordsOutlastRetentionChecksAndAKill() throws Exception {
    try (ClusterFork cluster = start(1, "a", true, "log.retention.check.interval.ms=200");
        var client = new BackupClient(cluster)) {
      for (String topic : List.of("deleted", "expired")) {
        client.create(topic, 1, Map.of("retention.ms", "25000"));
        client.produce(topic, 0, 20);
      }
      String point = client.takePoint().name();
      client.admin().deleteTopics(List.of("deleted")).all().get();
      BackupClient.eventually().until(() -> client.values("expired").isEmpty());

      succeeds("backup restore --topic expired --as back --point " + point);
      succeeds("topic restore deleted");
      cluster.broker(1).kill();
      cluster.broker(1).restart();

      // This topic shows that retention has run again.
      client.create("witness", 1, Map.of("retention.ms", "1000"));
      client.produce("witness", 0, 1);
      BackupClient.eventually().until(() -> client.values("witness").isEmpty());
      assertThat(client.values("back")).hasSize(20);
      assertThat(client.values("deleted")).hasSize(20);
    }
  }

  @Test
  void unusableStoreFailsCreateAndIsNotShownAsHealthy() throws Exception {
    Files.writeString(store(), "not a directory");
    try (ClusterFork _ = start(1, "a", true)) {
      var result =
          DureProcess.runWithDefaultTimeout(bootstrap, "", "backup", "create", "--timeout", "5s");

      assertThat(result.status()).isEqualTo(1);
      assertThat(result.errors()).contains("no point was stored", store().toString());
      assertThat(succeeds("backup status"))
          .contains("failing: ")
          .containsPattern("point: (unknown|none)");
      assertThat(fails("doctor")).contains("No restore point is known");
    }
  }

  @Test
  void noticesRequireConfirmationAndSeveralBackupsRequireChoice() throws Exception {
    String url;
    try (ClusterFork cluster = start(1, "a", true);
        var client = new BackupClient(cluster)) {
      var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
      client
          .admin()
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion("ann", scram, "password-1")))
          .all()
          .get();
      fill(client);
      url = client.status().url().orElseThrow();
      assertThat(succeeds("doctor")).contains("The backup omits the users.");
    }
    try (ClusterFork _ = start(1, "b", true)) {
      succeeds("backup create");
      assertThat(succeeds("backup list -o json")).doesNotContain(url);
      assertThat(succeeds("backup list --from " + store()))
          .contains("another cluster's backup: " + url);
      assertThat(succeeds("backup restore --dry-run")).contains(url, "topic orders");
    }
    try (ClusterFork cluster = start(1, "c", false);
        var client = new BackupClient(cluster)) {
      assertThat(succeeds("backup status")).contains("backup: none");
      assertThat(succeeds("doctor")).contains("No problems found.");
      assertThat(fails("backup create")).contains("has no backup");
      assertThat(fails("backup list")).contains("--from");
      assertThat(fails("backup restore --from " + store()))
          .contains("several clusters", url + "  newest point");
      assertThat(fails("backup restore --from " + url)).contains("notice: 1 user", "--yes");
      assertThat(client.status().restore()).isEmpty();

      succeeds("backup restore --yes --from " + url);
      assertThat(client.values("orders")).hasSize(200);
    }
  }

  @Test
  void commandsOutlastTheControllerAndAttachToRunningRestore() throws Exception {
    try (ClusterFork cluster = start(3, "a", true);
        var client = new BackupClient(cluster)) {
      fill(client);
      PointRef point = client.takePoint();
      Path chunk = chunks().getLast();
      Path hidden = Files.move(chunk, directory.resolve("hidden"));
      // Reading a pipe stalls, so the restore runs until the object is back.
      assertThat(new ProcessBuilder("mkfifo", chunk.toString()).start().waitFor()).isZero();
      client.beginRestore(point, RestoreOptions.of(List.of("orders")).as("copy"));
      client.awaitRestore(it -> it.progress().isPresent());
      var attached = inBackground("backup restore --topic orders --as copy");

      assertThat(fails("doctor")).containsPattern("restore (ends|is failing)");
      assertThat(succeeds("backup status")).contains("restore: running");

      int controller = client.status().controller().value();
      cluster.broker(controller).kill();
      var create = inBackground("backup create");
      BackupClient.eventually()
          .ignoreExceptions()
          .until(() -> client.status().controller().value() != controller);
      assertThat(attached.isDone()).isFalse();
      Files.move(hidden, chunk, StandardCopyOption.ATOMIC_MOVE);

      assertThat(create.get()).contains("stored restore point");
      assertThat(attached.get()).contains("restored point").doesNotContain("topic copy");
      assertThat(succeeds("backup status")).contains("restore: finished");
      assertThat(client.read("copy")).isEqualTo(client.read("orders"));
    }
  }

  @Test
  void fullPointIsRequestedAgainAfterTheControllerRestarts() throws Exception {
    try (ClusterFork cluster = start(1, "a", true);
        var client = new BackupClient(cluster)) {
      fill(client);
      Files.delete(chunks().getFirst());
      long lastMs = client.status().requestedMs();
      Path hidden = Files.move(store(), directory.resolve("hidden"));
      // A link to itself causes failures that are not known to be permanent.
      Files.createSymbolicLink(store(), store());
      var create = inBackground("backup create --full");
      client.awaitStatus(it -> it.requestedMs() > lastMs);

      cluster.broker(1).kill();
      Files.delete(store());
      Files.move(hidden, store());
      cluster.broker(1).restart();

      assertThat(create.get()).contains("stored restore point");
      assertThat(succeeds("backup verify")).contains("is intact");
    }
  }

  private FutureTask<String> inBackground(String command) {
    var task = new FutureTask<>(() -> succeeds(command));
    Thread.startVirtualThread(task);
    return task;
  }

  /** Stores two points, each with 100 further records of the topic {@code orders}. */
  private void fill(BackupClient client) throws Exception {
    client.create("orders", 1, Map.of());
    for (int from : List.of(0, 100)) {
      client.produce("orders", from, from + 100);
      assertThat(succeeds("backup create")).contains("stored restore point");
    }
  }

  private List<Path> chunks() throws IOException {
    try (Stream<Path> files = Files.walk(store())) {
      return files
          .filter(it -> it.toString().contains("/log/") && Files.isRegularFile(it))
          .sorted()
          .toList();
    }
  }

  private Path store() {
    return directory.resolve("store");
  }

  private ClusterFork start(int brokers, String name, boolean hasBackup, String... more)
      throws IOException {
    String url = hasBackup ? "file://" + store() : "";
    String[] settings =
        Stream.concat(
                Stream.of("backup.url=" + url, "backup.request.timeout.ms=5000"), Stream.of(more))
            .toArray(String[]::new);
    var cluster =
        ClusterFork.start(brokers, Files.createDirectory(directory.resolve(name)), settings);
    bootstrap = cluster.bootstrap();
    return cluster;
  }

  private String succeeds(String command) throws Exception {
    return run(0, command).out();
  }

  private String fails(String command) throws Exception {
    DureProcess.Result result = run(1, command);
    return result.out() + result.errors();
  }

  private DureProcess.Result run(int status, String command) throws Exception {
    var result = DureProcess.run(bootstrap, "", command.split(" ", -1));
    assertThat(result.status()).as("%s: %s", command, result).isEqualTo(status);
    return result;
  }
}
