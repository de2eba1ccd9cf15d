package io.dure.sim.backup;

import static io.dure.sim.backup.ScriptedCluster.valuesIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.backup.store.BucketReader;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.BackupKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.BackupClaim;
import io.dure.model.BackupHealth;
import io.dure.model.Chunk;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import io.dure.sim.store.FaultyStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs that no longer continue their chunks, and points that expire or arrive late. */
class SeriesScenariosTest {
  private static boolean storesPoint(FaultyStore.Change change) {
    return change.isPut() && change.url().contains(Keys.POINTS);
  }

  /** A partition whose third replica misses changes, and then wins an unclean election. */
  private static final class StaleReplica {
    final ScriptedCluster site = ScriptedCluster.of(5);
    private final List<NodeId> replicas = List.of(site.node(1), site.node(2), site.node(3));

    StaleReplica(String... records) {
      site.create("t", replicas.toArray(NodeId[]::new));
      site.produce("t", records);
      site.cluster.runForMs(100);
    }

    void fallBehind() {
      site.cluster.stop(replicas.get(2));
    }

    void elect() {
      site.cluster.start(replicas.get(2));
      site.cluster.kill(replicas.get(0));
      site.cluster.kill(replicas.get(1));

      PartitionId id = site.partition("t");
      site.await(
          "an unclean election",
          () -> {
            site.admin.execute(
                new Command.ElectLeaders(
                    true, Optional.of(List.of(new Command.PartitionRef("t", 0)))));
            site.cluster.runForMs(200);
            return site.admin.leader(id).filter(replicas.get(2)::equals).isPresent();
          });
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void offsetsThatAnUncleanElectionReusesBeginANewSeries(int count) {
    var stale = new StaleReplica("k=common");
    ScriptedCluster site = stale.site;
    stale.fallBehind();
    site.produce("t", "k=lost", "k=lost");
    StoredPoint before = site.point().copy();
    // A new controller would take a point at once.
    site.pause((_, request) -> request instanceof BackupRequest.Authorize);
    stale.elect();
    site.produce("t", Collections.nCopies(count, "k=new").toArray(String[]::new));

    site.resume();
    List<String> after = valuesIn(site.point(), "t");
    assertThat(after.getFirst()).isEqualTo("common");
    assertThat(after.subList(1, after.size())).isEqualTo(Collections.nCopies(count, "new"));
    assertThat(valuesIn(before, "t")).containsExactly("common", "lost", "lost");
  }

  @Test
  void logThatStartsBeforeItsSeriesBeginsANewOne() {
    var stale = new StaleReplica("k=1", "k=2", "k=3");
    ScriptedCluster site = stale.site;
    stale.fallBehind();
    site.deleteRecords("t", 2);
    site.cluster.runForMs(300);
    site.store.postpone(SeriesScenariosTest::storesPoint);
    long requestedMs = site.requestPoint();
    site.await("the chunks", site.store::hasPostponed);
    stale.elect();
    site.store.postpone(_ -> false);

    assertThat(valuesIn(site.awaitPoint(requestedMs), "t")).containsExactly("1", "2", "3");
  }

  @Test
  void gapAfterTheLastChunkBeginsANewSeries() {
    ScriptedCluster site = withRecords("k=1");
    site.point();
    site.produce("t", "k=2", "k=3", "k=4");
    site.deleteRecords("t", 3);
    site.cluster.runForMs(300);

    assertThat(valuesIn(site.point(), "t")).containsExactly("4");
  }

  @Test
  void tombstoneThatIsPurgedBeforeItsUploadBeginsANewSeries() {
    ScriptedCluster site = ScriptedCluster.of(1);
    site.create("t", BackupProfile.compacted(), site.node(0));
    site.produce("t", "kept=1", "deleted=1");
    site.point();
    site.produce("t", "deleted");
    for (int i = 0; i < 8; i++) {
      site.produce("t", "other=2");
      site.cluster.runForMs(200);
    }

    assertThat(site.point().records("t", 0).state(Long.MAX_VALUE))
        .isEqualTo(Map.of("kept", "1", "other", "2"));
  }

  /** Each replica decides for itself which tombstones and markers below that end it purges. */
  @Test
  void nextLeaderDoesNotContinueASeriesThatEndsBelowThePurgedEnd() {
    ScriptedCluster site = ScriptedCluster.of(1);
    NodeId node = site.node(0);
    site.create("t", BackupProfile.compacted(), node);
    site.configure("t", "backup.enable", "false");
    site.produce("t", "large=" + "x".repeat(10_000), "deleted=1", "deleted");
    for (int i = 0; i < 8; i++) {
      site.produce("t", "k" + i + "=" + "x".repeat(1_000));
      site.cluster.runForMs(300);
    }
    site.store.postpone(it -> it.url().contains(Keys.LOGS) && !chunks(site).isEmpty());
    site.configure("t", "backup.enable", "true");
    long requestedMs = site.requestPoint();
    site.await("the second chunk", site.store::hasPostponed);
    site.cluster.kill(node);
    site.cluster.start(node);
    site.store.postpone(_ -> false);

    Chunk last = site.awaitPoint(requestedMs).range("t", 0).last().orElseThrow();
    assertThat(last.series().epoch()).isPositive();
  }

  /** A point must not read a chunk of the next leader that lacks the point's value of a key. */
  @Test
  void nextLeaderDoesNotReplaceMissingChunksWithCompactedOnes() {
    ScriptedCluster site = ScriptedCluster.of(1);
    NodeId node = site.node(0);
    site.create("t", BackupProfile.compacted(), node);
    site.configure("t", "delete.retention.ms", "3600000");
    site.configure("t", "min.cleanable.dirty.ratio", "0");
    site.produce("t", "large=" + "x".repeat(10_000));
    site.point();
    Set<String> kept = Set.copyOf(site.store.contents().urlsIn(site.url()));
    // One chunk of the next leader covers these two, so a reader prefers it.
    for (String record : List.of("k=old", "fills=" + "x".repeat(10_000))) {
      site.produce("t", record);
      site.point();
    }
    site.produce("t", "last=1");
    StoredPoint point = site.point();
    site.produce("t", "k=new", "rolls=" + "x".repeat(100));
    site.cluster.stop(node); // writes a recovery point, below which the log is compacted
    site.cluster.start(node);
    site.point();
    site.cluster.runForMs(300);
    site.produce("t", "pending=1"); // is uploaded before the sweep notices the missing chunks

    List<String> missing =
        site.store.contents().urlsIn(site.url()).stream()
            .filter(it -> it.contains(Keys.LOGS) && !kept.contains(it))
            .toList();
    site.store.contents().hide(missing);
    site.cluster.kill(node);
    site.cluster.start(node);
    StoredPoint next = site.point();
    site.store.contents().reveal();

    assertThat(point.records("t", 0).state(Long.MAX_VALUE).get("k")).isEqualTo("old");
    assertThat(next.records("t", 0).state(Long.MAX_VALUE).get("k")).isEqualTo("new");
  }

  @Test
  void nextLeaderReplacesTheSeriesOfManyCompactedPartitionsInOneAttempt() {
    ScriptedCluster site = ScriptedCluster.of(1);
    NodeId node = site.node(0);
    site.restartWith(BackupKeys.RETENTION_MS, 1_000_000_000, List.of(node)); // no comparison is due
    List<String> topics = IntStream.range(0, 20).mapToObj(it -> "t" + it).toList();
    var settings = Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0");
    for (String topic : topics) {
      site.create(topic, settings, node);
      site.produce(topic, "large=" + "x".repeat(1_000));
    }
    StoredPoint first = site.point();
    topics.forEach(it -> site.produce(it, "k=old", "k=new", "last=1"));
    site.cluster.runForMs(2_000); // the logs are compacted
    site.cluster.stop(node);
    List<BackupRequest.Upload> attempts = new ArrayList<>();
    site.pause((_, request) -> {
      if (request instanceof BackupRequest.Upload upload && upload.floors().isPresent()) {
        attempts.add(upload);
      }
      return false;
    });
    site.cluster.start(node);

    StoredPoint next = site.point();

    assertThat(attempts).hasSize(1);
    for (String topic : topics) {
      assertThat(next.range(topic, 0).last().orElseThrow().series())
          .isGreaterThan(first.range(topic, 0).last().orElseThrow().series());
      assertThat(valuesIn(next, topic)).hasSize(3).endsWith("new", "1");
    }
  }

  @Test
  void nextLeaderContinuesASeriesThatCompactionHasNotPassed() {
    ScriptedCluster site = ScriptedCluster.of(1);
    NodeId node = site.node(0);
    site.create("t", BackupProfile.compacted(), node);
    site.produce("t", "a=1");
    Chunk first = site.point().range("t", 0).last().orElseThrow();
    site.produce("t", "b=1", "c=1");
    site.cluster.kill(node);
    site.cluster.start(node);

    assertThat(site.point().range("t", 0).last().orElseThrow().series()).isEqualTo(first.series());
  }

  @Test
  void fullPointReplacesMissingChunks() {
    ScriptedCluster site = withRecords("k=1");
    site.point();
    site.store.objects().objects.keySet().removeIf(it -> it.contains(Keys.LOGS));

    assertThat(valuesIn(site.awaitPoint(site.requestPoint(true, false)), "t")).containsExactly("1");
  }

  @Test
  void seriesInWhichVerificationFindsDamageIsReplaced() {
    ScriptedCluster site = withRecords("k=1");
    StoredPoint point = site.point();
    var request =
        new BackupAdminRequest.VerifyRestorePoint(
            site.url(), site.partition("t"), point.range("t", 0), Optional.empty());
    site.store.objects().objects.keySet().removeIf(it -> it.contains(Keys.LOGS));
    long verifiedMs = site.wallMs();

    assertThat(site.call(() -> site.brokers.call(request)).damage()).isPresent();

    assertThat(valuesIn(site.awaitPoint(verifiedMs), "t")).containsExactly("1");
  }

  @Test
  void erasedBackupIsUploadedAgain() {
    ScriptedCluster site = withRecords("k=1");
    site.point();
    site.store.objects().objects.keySet().removeIf(it -> !it.contains(Keys.CLAIMS));

    assertThat(valuesIn(site.point(), "t")).containsExactly("1");
  }

  @Test
  void expiryDeletesOnlyTheChunksBelowTheFloorsOfTheOldestPoint() {
    ScriptedCluster site = withRecords("k=1");
    site.point();
    site.produce("t", "k=2", "k=3");
    site.point();
    site.deleteRecords("t", 2);
    site.point();
    site.cluster.runForMs(ScriptedCluster.RETENTION_MS / 2);
    StoredPoint oldest = site.point();
    site.produce("t", "k=4");
    site.deleteRecords("t", 3);
    site.cluster.runForMs(ScriptedCluster.RETENTION_MS / 2);
    site.point();

    assertThat(site.points()).hasSize(2);
    assertThat(valuesIn(oldest, "t")).containsExactly("3");
    assertThat(chunks(site)).hasSize(2);
  }

  @Test
  void pointThatArrivesAfterTheExpiryOfItsPredecessorHasItsChunks() {
    ScriptedCluster site = withRecords("k=1");
    site.cluster.runForMs(ScriptedCluster.RETENTION_MS);
    long requestedMs = postponePoint(site);
    site.deleteRecords("t", 1);
    site.awaitPoint(requestedMs);
    site.store.deliverPostponed();

    assertThat(site.points()).hasSize(2);
    assertThat(valuesIn(site.read(site.points().getFirst()), "t")).containsExactly("1");
  }

  @Test
  void latePointDoesNotRaiseTheFloorsOfItsSuccessor() {
    ScriptedCluster site = withRecords("k=1");
    site.point();
    site.configure("t", "backup.enable", "false");
    long requestedMs = postponePoint(site);
    site.configure("t", "backup.enable", "true");
    site.cluster.runForMs(100);
    StoredPoint successor = site.awaitPoint(requestedMs);
    site.store.deliverPostponed();
    long lateMs = site.points().get(site.points().size() - 2);
    assertThat(site.read(lateMs).topic("t")).isEmpty();
    site.cluster.runForMs(lateMs + ScriptedCluster.RETENTION_MS + 20 - site.wallMs());
    site.point();

    assertThat(site.points().getFirst()).isEqualTo(successor.point().timeMs());
    assertThat(valuesIn(successor, "t")).containsExactly("1");
  }

  @Test
  void purgedTopicLeavesTheBackup() {
    ScriptedCluster site = withRecords("k=1");
    StoredPoint point = site.point();
    TopicId topic = site.partition("t").topic();
    site.admin.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))));
    assertThat(site.point().topic("t")).isEmpty();
    assertThat(valuesIn(point, "t")).containsExactly("1");
    Map<String, byte[]> late = new TreeMap<>(site.store.objects().objects);
    late.keySet().removeIf(it -> !it.contains(Keys.LOGS));
    site.admin.purge(topic);

    site.await("the deletion", () -> chunks(site).isEmpty());
    assertThat(point.isPurged(topic)).isTrue();

    site.store.objects().objects.putAll(late);
    site.cluster.runForMs(ScriptedCluster.RETENTION_MS / 4);
    site.point();
    assertThat(chunks(site)).isEmpty();
  }

  @Test
  void statusShowsSinceWhenAPurgeIsPending() {
    ScriptedCluster site = withRecords("k=1");
    site.point();
    TopicId topic = site.partition("t").topic();
    site.admin.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))));
    site.store.postpone(it -> !it.isPut());
    long purgedMs = site.wallMs();
    site.admin.purge(topic);
    site.cluster.runForMs(1_000);

    assertThat(health(site).pendingPurges()).containsExactly(topic);
    assertThat(health(site).purgeSinceMs().orElseThrow()).isBetween(purgedMs, site.wallMs() - 500);

    site.store.postpone(_ -> false);
    site.store.deliverPostponed();
    site.point();
    site.cluster.runForMs(1_000);
    assertThat(health(site).purgeSinceMs()).isEmpty();
  }

  private static BackupHealth health(ScriptedCluster site) {
    return site.call(() -> site.brokers.call(new BackupAdminRequest.DescribeBackup()))
        .health()
        .orElseThrow();
  }

  @Test
  void copyOfTheClusterChangesNothingOnceTheOriginalHasAdvanced() {
    ScriptedCluster original = withRecords("k=1");
    NodeId node = original.node(0);
    var copy = new ScriptedCluster(2, 1, original.store.objects());
    original.cluster.stop(node);
    copy.cluster.attach(node, original.cluster.disk(node).fork(copy.cluster.rng()));
    original.cluster.start(node);
    original.produce("t", "k=original");
    original.point();

    List<FaultyStore.Change> changes = new ArrayList<>();
    copy.store.onChange(changes::add);
    copy.cluster.runForMs(original.cluster.scheduler().nowMs() + ScriptedCluster.RETENTION_MS);
    copy.start();
    String large = "x".repeat(10_000);
    copy.produce("t", "k=2", "k=" + large);
    copy.requestPoint();
    copy.cluster.runForMs(3_000);
    assertThat(changes).isEmpty();

    assertThat(valuesIn(copy.awaitPoint(copy.requestPoint(false, true)), "t"))
        .containsExactly("1", "2", large);
  }

  @Test
  void clusterWhoseBrokersAllHaveNewAddressesWaitsForTheOriginal() {
    ScriptedCluster site = withRecords("k=1");
    BackupClaim own = site.image().backup().claim().orElseThrow();
    var elsewhere =
        new BackupClaim(
            own.sequence(),
            own.token(),
            own.earlier(),
            own.firstSeries(),
            Set.of("original:9092"),
            own.wallMs(),
            Optional.empty());
    site.admin.execute(
        new Command.ChangeBackup(new BackupChange.Claim(Optional.of(own.token()), elsewhere)));

    long requestedMs = site.requestPoint();
    site.cluster.runForMs(3_000);
    assertThat(site.hasPoint(requestedMs)).isFalse();

    assertThat(valuesIn(site.awaitPoint(site.requestPoint(false, true)), "t")).containsExactly("1");
  }

  /** Lets the request for one point time out, and returns the time at which it was taken. */
  private static long postponePoint(ScriptedCluster site) {
    site.store.postpone(SeriesScenariosTest::storesPoint);
    long requestedMs = site.requestPoint();
    site.await("the late point", site.store::hasPostponed);
    site.store.postpone(_ -> false);
    return requestedMs;
  }

  private static ScriptedCluster withRecords(String... records) {
    ScriptedCluster site = ScriptedCluster.of(1);
    site.create("t", site.node(0));
    site.produce("t", records);
    return site;
  }

  private static List<BucketReader.Entry> chunks(ScriptedCluster site) {
    return site.store.objects().open(site.url()).listAll(Keys.LOGS);
  }
}
