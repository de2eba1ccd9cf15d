package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.quorum.QuorumMessage;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests elections after an unclean shutdown on complete nodes.
 *
 * <p>Invariant: if a replica silently loses acknowledged records while its broker is down after an
 * unclean shutdown, and a replica that has them responds within {@code unclean.restart.wait.ms},
 * then no acknowledged record is lost. No other election is delayed.
 */
class UncleanRestartWaitTest {
  private static final long WAIT_MS = 30_000;
  private static final long PROMPT_MS = 1_000;
  private static final JournalSettings NO_JOURNAL = new JournalSettings(1 << 20, 1, 0);
  private static final String SEGMENT = "t-0/00000000000000000000.log";

  /** The reason why the stale replica misses the newest records. */
  enum Absence {
    STOPPED,
    FROZEN,
    CUT_OFF
  }

  private final List<String> acknowledged = new ArrayList<>();
  private SimCluster cluster;
  private SimClient client;
  private PartitionId partition;
  private NodeId healthy;
  private NodeId damaged;
  private NodeId stale;

  @ParameterizedTest
  @EnumSource
  void restoredCopyOfRunningBrokerLosesNoRecord(Absence absence) {
    start(3, 3, WAIT_MS);
    loseRecordsByRestoringCopy(absence);

    assertNoLeaderFor(5_000);
    cluster.start(healthy);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  /** The metadata quorum keeps its majority here, so only the partition's election waits. */
  @ParameterizedTest
  @EnumSource
  void restoredCopyLosesNoRecordAmongFiveBrokers(Absence absence) {
    start(5, 3, WAIT_MS);
    DiskCopy copy = cluster.disk(damaged).copyWithUnflushed();
    takeOffline(absence);
    write(3);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.disk(damaged).restore(copy);
    cluster.start(damaged);
    bringOnline(absence);

    assertNoLeaderFor(5_000);
    cluster.start(healthy);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  @Test
  void restoredCopyLosesNoMetadata() {
    start(3, 3, WAIT_MS);
    loseTopicByRestoringCopy();
    assertThat(cluster.alive()).anyMatch(sim -> sim.node().metadata().awaitsVoter());

    cluster.start(healthy);
    client.awaitServing();

    assertThat(client.controller().image().topic("later")).isPresent();
    assertThat(cluster.alive()).noneMatch(sim -> sim.node().metadata().awaitsVoter());
  }

  /**
   * The broker returns too briefly to catch up, although the image still lists it as in sync. With
   * three brokers the metadata quorum waits; with five, only the partition's election does.
   */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void recentlyFrozenReplicaIsNotAWitness(int brokers) {
    start(brokers, 3, WAIT_MS);
    DiskCopy copy = cluster.disk(damaged).copyWithUnflushed();
    cluster.disconnect(stale, healthy);
    cluster.disconnect(stale, damaged);
    cluster.sim(stale).freeze();
    write(3);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.disk(damaged).restore(copy);
    cluster.runForMs(2_000);
    cluster.sim(stale).thaw();
    cluster.reconnectAll();
    cluster.start(damaged);

    assertNoLeaderFor(5_000);
    cluster.start(healthy);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  @Test
  void replicaDisconnectedOnlyFromLeaderIsNotAWitness() {
    start(5, 3, WAIT_MS);
    DiskCopy copy = cluster.disk(damaged).copyWithUnflushed();
    cluster.disconnect(stale, healthy);
    cluster.runForMs(4_000);
    write(3);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.disk(damaged).restore(copy);
    cluster.reconnectAll();
    cluster.start(damaged);

    assertNoLeaderFor(5_000);
    cluster.start(healthy);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  @Test
  void lostEndOfLogLosesNoRecord() {
    start(3, 3, WAIT_MS);
    takeOffline(Absence.STOPPED);
    int lastUsed = usedBytes(cluster.disk(damaged).contents(SEGMENT));
    write(3);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.disk(damaged).truncate(SEGMENT, lastUsed + 1);
    cluster.start(damaged);
    bringOnline(Absence.STOPPED);

    assertNoLeaderFor(5_000);
    cluster.start(healthy);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  @Test
  void cleanStopDuringWaitDoesNotVerifyReplica() {
    start(3, 3, WAIT_MS);
    loseRecordsByRestoringCopy(Absence.STOPPED);
    cluster.runForMs(2_000);
    stop(damaged);
    cluster.start(damaged);

    assertNoLeaderFor(5_000);
    cluster.start(healthy);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  /** The broker registers here, as the metadata quorum has a leader. */
  @Test
  void cleanStopDuringPartitionWaitDoesNotVerifyReplica() {
    start(5, 3, WAIT_MS);
    loseRecordsByRestoringCopy(Absence.STOPPED);
    assertNoLeaderFor(3_000);
    stop(damaged);
    cluster.start(damaged);

    assertNoLeaderFor(5_000);
    cluster.start(healthy);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  @Test
  void rejectionOfLongerLogDoesNotEndWait() {
    start(3, 3, WAIT_MS);
    loseTopicByRestoringCopy();

    // The returning voter rejects the other candidates, but its own requests are lost at first.
    cluster.dropMessages(message ->
        message instanceof PeerMessage.Quorum(QuorumMessage.VoteRequest request)
            && request.end() > cluster.node(damaged).metadata().end()
            && request.end() > cluster.node(stale).metadata().end());
    cluster.start(healthy);
    cluster.runForMs(2_000);
    cluster.dropMessages(_ -> false);
    client.awaitServing();

    assertThat(client.controller().image().topic("later")).isPresent();
  }

  /**
   * The other two brokers restart and make progress while the survivor of their first failure is
   * frozen.
   */
  @Test
  void pausedSurvivorIsNotAWitness() {
    start(3, 3, 4_000);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.runForMs(100);
    takeOffline(Absence.FROZEN);
    cluster.start(healthy);
    cluster.start(damaged);
    assertLeaderWithin(8_000);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.start(damaged);
    bringOnline(Absence.FROZEN);

    cluster.runForMs(3_000);

    assertThat(cluster.alive()).noneMatch(node -> node.node().metadata().controllerHere());
  }

  @Test
  void fiveReplicasWaitForOneMore() {
    start(5, 5, WAIT_MS);
    List<NodeId> others = new ArrayList<>(cluster.voters());
    others.removeAll(List.of(healthy, damaged, stale));
    DiskCopy copy = cluster.disk(damaged).copyWithUnflushed();
    stop(stale);
    stop(others.getFirst());
    write(3);
    List.of(healthy, damaged, others.getLast()).forEach(cluster::kill);
    cluster.disk(damaged).restore(copy);
    List.of(damaged, stale, others.getFirst()).forEach(cluster::start);

    assertNoLeaderFor(5_000);
    cluster.start(healthy);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  @Test
  void quorumAndPartitionsShareOneBound() {
    start(3, 3, 8_000);
    cluster.voters().forEach(cluster::kill);
    cluster.start(damaged);
    cluster.runForMs(20_000);
    cluster.start(stale);

    assertNoLeaderFor(7_900);
    assertLeaderWithin(2_000);
    assertNothingLost();
  }

  @Test
  void partitionWaitExpires() {
    start(5, 3, 8_000);
    stop(stale);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.runForMs(20_000);
    cluster.start(damaged);
    cluster.start(stale);

    assertNoLeaderFor(7_900);
    assertLeaderWithin(PROMPT_MS);
  }

  @Test
  void requestedUncleanElectionEndsPartitionWait() {
    start(5, 3, WAIT_MS);
    stop(stale);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.start(damaged);
    cluster.start(stale);
    assertNoLeaderFor(3_000);

    var result = new SimClient.Pending<Optional<CommandResult>>();
    client
        .controller()
        .command(new Command.ElectLeaders(true, Optional.empty()), Runnable::run, result);

    assertLeaderWithin(PROMPT_MS);
  }

  @Test
  void zeroDisablesWait() {
    start(3, 3, 0);
    cluster.voters().forEach(cluster::kill);
    cluster.start(damaged);
    cluster.start(stale);

    assertLeaderWithin(2 * PROMPT_MS);
  }

  /**
   * Depending on the order, the survivor leads nothing, the partition, the metadata quorum, or
   * both.
   */
  @ParameterizedTest
  @Tag("soak")
  @ValueSource(ints = {0, 5, 15, 30, 100, 250, 3_000})
  void survivorOfTwoKillsElectsImmediately(int gapMs) {
    for (int first = 1; first <= 3; first++) {
      for (int second : new int[] {first % 3 + 1, (first + 1) % 3 + 1}) {
        for (int returning : new int[] {first, second}) {
          start(3, 3, WAIT_MS);
          cluster.kill(new NodeId(first));
          cluster.runForMs(gapMs);
          cluster.kill(new NodeId(second));
          cluster.runForMs(10_000);
          cluster.start(new NodeId(returning));

          assertLeaderWithin(2 * PROMPT_MS);
          assertNothingLost();
        }
      }
    }
  }

  @Test
  void failoverIsNotDelayedByEarlierUncleanRestart() {
    start(3, 3, WAIT_MS);
    cluster.voters().forEach(cluster::kill);
    cluster.voters().forEach(cluster::start);
    write(1);
    cluster.runForMs(500);

    cluster.kill(client.awaitLeader(partition));

    assertLeaderWithin(200);
  }

  /** The replicas of the new partition have never been matched with a leader. */
  @Test
  void partitionCreatedAfterUncleanRestartDoesNotWait() {
    start(3, 3, WAIT_MS);
    cluster.voters().forEach(cluster::kill);
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    cluster.dropMessages(message ->
        message instanceof PeerMessage.Replication replication
            && !replication.partition().equals(PartitionId.METADATA));
    var topic = new TopicId(new UUID(1, 2));
    var created = new SimClient.Pending<Optional<CommandResult>>();
    var wanted = new Command.NewTopic(topic, "new", 1, 3, List.of(), Map.of());
    client
        .controller()
        .command(new Command.CreateTopics(List.of(wanted), false), Runnable::run, created);
    cluster.runForMs(100);
    partition = new PartitionId(topic, 0);

    cluster.kill(client.controller().image().partition(partition).orElseThrow().firstReplica());
    cluster.runForMs(1);
    cluster.dropMessages(_ -> false);

    assertLeaderWithin(PROMPT_MS);
  }

  @Test
  void bareMajorityDoesNotWaitAfterCleanStop() {
    start(3, 3, WAIT_MS);
    cluster.voters().forEach(this::stop);
    cluster.start(damaged);
    cluster.start(stale);

    assertLeaderWithin(2 * PROMPT_MS);
    assertNothingLost();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", SEGMENT, "replica-states"})
  void startOfAllReplicasDoesNotWait(String lostFile) {
    start(3, 3, WAIT_MS);
    cluster.runForMs(5_000);
    cluster.voters().forEach(cluster::kill);
    if (!lostFile.isEmpty()) {
      cluster.disk(damaged).lose(lostFile);
    }
    cluster.voters().forEach(cluster::start);

    assertLeaderWithin(PROMPT_MS);
    assertNothingLost();
  }

  private void start(int brokers, int replicas, long waitMs) {
    acknowledged.clear();
    cluster =
        new SimCluster(11, brokers, 1)
            .withTuning(settings ->
                Modified.of(settings)
                    .with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, waitMs)
                    .with(NodeSettings::journal, NO_JOURNAL)
                    .get())
            .startAll();
    client = new SimClient(cluster);
    client.awaitServing();
    if (replicas < brokers) {
      // Moves the partition under test away from the first controller.
      client.createTopic("other", 1, 1);
    }
    partition = new PartitionId(client.createTopic("t", 1, replicas), 0);
    List<NodeId> nodes = client.controller().image().partition(partition).orElseThrow().replicas();
    healthy = nodes.get(0);
    damaged = nodes.get(1);
    stale = nodes.get(2);
    write(3);
    cluster.runForMs(1_000);
  }

  private void write(int records) {
    for (int i = 0; i < records; i++) {
      String value = "v" + acknowledged.size();
      client.produceUntilCommitted(partition, value);
      acknowledged.add(value);
    }
  }

  /** Leaves the damaged and the stale broker running, neither of which has the newest records. */
  private void loseRecordsByRestoringCopy(Absence absence) {
    DiskCopy copy = cluster.disk(damaged).copyWithUnflushed();
    takeOffline(absence);
    write(3);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.disk(damaged).restore(copy);
    cluster.start(damaged);
    bringOnline(absence);
  }

  private void loseTopicByRestoringCopy() {
    DiskCopy copy = cluster.disk(damaged).copyWithUnflushed();
    takeOffline(Absence.CUT_OFF);
    client.createTopic("later", 1, 2);
    cluster.kill(healthy);
    cluster.kill(damaged);
    cluster.disk(damaged).restore(copy);
    cluster.start(damaged);
    bringOnline(Absence.CUT_OFF);
    cluster.runForMs(5_000);
  }

  /**
   * Takes the stale broker offline. A frozen broker is also disconnected, because it would
   * otherwise read the records when it resumes.
   */
  private void takeOffline(Absence absence) {
    if (absence == Absence.STOPPED) {
      stop(stale);
    } else {
      cluster.voters().forEach(other -> cluster.disconnect(stale, other));
    }
    if (absence == Absence.FROZEN) {
      cluster.sim(stale).freeze();
    }
    cluster.runForMs(3_000);
  }

  private void bringOnline(Absence absence) {
    switch (absence) {
      case STOPPED -> cluster.start(stale);
      case FROZEN -> cluster.sim(stale).thaw();
      case CUT_OFF -> {}
    }
    cluster.reconnectAll();
  }

  private void stop(NodeId node) {
    var closed = new SimClient.Pending<Boolean>();
    cluster.node(node).close(() -> closed.accept(true));
    client.awaitResponse(closed);
    cluster.kill(node);
  }

  private static int usedBytes(byte[] segment) {
    int end = segment.length;
    while (segment[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private boolean hasLeader() {
    return cluster.alive().stream()
        .flatMap(node -> node.node().replicasByLoop().stream())
        .flatMap(shard -> shard.host(partition).stream())
        .anyMatch(host -> host.toString().endsWith(" open"));
  }

  private void assertNoLeaderFor(long ms) {
    cluster.runForMs(ms);
    assertThat(hasLeader()).as("a leader%s", client.state(partition)).isFalse();
  }

  private void assertLeaderWithin(long ms) {
    for (long waitedMs = 0; waitedMs < ms && !hasLeader(); waitedMs += 10) {
      cluster.runForMs(10);
    }
    assertThat(hasLeader()).as("a leader%s", client.state(partition)).isTrue();
  }

  private void assertNothingLost() {
    assertThat(client.values(client.awaitLeader(partition), partition)).isEqualTo(acknowledged);
  }
}
