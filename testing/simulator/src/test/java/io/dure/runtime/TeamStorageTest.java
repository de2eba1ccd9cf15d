package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Percentage.withPercentage;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.team.TeamStorage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests storage limits on complete simulated nodes. The invariant is that a team never stores twice
 * its limit, however fast it writes and whichever one broker fails, and that no other topic is
 * affected.
 */
class TeamStorageTest {
  private static final long LIMIT = 600_000;
  private static final int REPLICAS = 3;
  private static final String VALUE = "x".repeat(1_000);

  private final SimCluster cluster = new SimCluster(1, 3, 2).startAll();
  private final SimClient client = new SimClient(cluster);
  private final List<PartitionId> web;
  private final PartitionId other;
  private long committedBytes;

  TeamStorageTest() {
    client.awaitServing();
    limit(LIMIT);
    TopicId topic = client.createTopic("web.a", 3, REPLICAS);
    web = IntStream.range(0, 3).mapToObj(it -> new PartitionId(topic, it)).toList();
    other = new PartitionId(client.createTopic("pay.a", 1, REPLICAS), 0);
    cluster.runForMs(3_000);
  }

  private void limit(long bytes) {
    var limits =
        new Team.Limits(Optional.of(bytes), Optional.empty(), Optional.empty(), Optional.empty());
    var before = client.controller().image().teams().team("web");
    client.execute(
        new Command.ChangeTeam(
            new TeamChange.Define(before, new Team("web", "web.", List.of(), limits))));
  }

  /** Offers several times the limit each second, to every broker. */
  private void flood(long ms) {
    List<SimClient.Pending<AppendOutcome>> sent = new ArrayList<>();
    for (long passed = 0; passed < ms; passed += 5) {
      for (PartitionId partition : web) {
        client.leader(partition).ifPresent(it -> sent.add(client.send(it, partition, VALUE)));
      }
      cluster.runForMs(5);
    }
    cluster.runForMs(100);
    committedBytes +=
        REPLICAS
            * (long) VALUE.length()
            * sent.stream()
                .filter(it -> it.isDone() && it.get() instanceof AppendOutcome.Committed)
                .count();
  }

  private void assertFull(PartitionId partition) {
    assertThat(client.produce(client.awaitLeader(partition), partition, VALUE))
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class,
            it -> {
              assertThat(it.error()).isEqualTo(WireError.KAFKA_STORAGE_ERROR);
              assertThat(it.reason()).contains("team 'web' has reached its storage limit");
            });
  }

  private AppendOutcome append(ByteBuffer batch) {
    var outcome = client.send(client.awaitLeader(web.getFirst()), web.getFirst(), batch, 5_000);
    client.awaitResponse(outcome);
    return outcome.get();
  }

  private static BatchBuilder batch() {
    return new BatchBuilder().add(Optional.empty(), Optional.of(new byte[1]), 1_700_000_000_000L);
  }

  @Test
  void floodStopsNearTheLimitAndOtherTeamsContinue() {
    flood(5_000);

    assertThat(committedBytes).isBetween(LIMIT * 9 / 10, 2 * LIMIT);
    web.forEach(it -> assertFull(it));
    assertThat(client.produce(client.awaitLeader(other), other, VALUE))
        .isInstanceOf(AppendOutcome.Committed.class);
    for (SimNode node : cluster.alive()) {
      TeamStorage.Reading reading = node.node().teamStorage().reading("web").orElseThrow();
      assertThat(reading.isComplete()).isTrue();
      assertThat(reading.usage().storedBytes()).isCloseTo(committedBytes, withPercentage(10));
      assertThat(reading.usage().bytesInPerSecond()).isPositive();
    }
  }

  /** A turn through all idle replicas takes longer than this test waits. */
  @Test
  @Tag("slow")
  void usageFollowsWritesAndDeletionsAmongManyIdlePartitions() {
    TopicId idle = client.createTopic("web.idle", 6_000, 1);
    cluster.runForMs(10_000);

    for (int i = 0; i < 20; i++) {
      client.produceUntilCommitted(new PartitionId(idle, 299 * i), VALUE);
    }
    cluster.runForMs(2_100);
    TeamStorage.Reading written = reading();
    client.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ByName("web.idle"))));
    cluster.runForMs(2_100);

    assertThat(written.isComplete()).isTrue();
    assertThat(written.usage().partitions()).isEqualTo(6_003);
    assertThat(written.usage().liveBytes()).isCloseTo(20L * VALUE.length(), withPercentage(10));
    assertThat(reading().isComplete()).isTrue();
    assertThat(reading().usage().liveBytes()).isZero();
  }

  private TeamStorage.Reading reading() {
    return client.controller().teamStorage().reading("web").orElseThrow();
  }

  @Test
  void fullTeamWritesNothingWhileControllersAndLeadersFail() {
    flood(5_000);
    long before = committedBytes;
    limit(before); // so that a sum without one broker is below the limit

    for (int round = 0; round < 3; round++) {
      NodeId controller = client.controller().metadata().leader().orElseThrow();
      cluster.kill(controller);
      flood(round == 0 ? 12_000 : 3_000);
      cluster.start(controller);
      flood(4_000);
    }

    assertThat(committedBytes).isEqualTo(before);
  }

  @Test
  void limitAppliesAgainTwoSecondsAfterAllBrokersHaveStarted() {
    flood(5_000);
    cluster.voters().forEach(cluster::stop);
    cluster.startAll();
    client.awaitServing();
    cluster.runForMs(2_100);

    web.forEach(it -> assertFull(it));
  }

  @Test
  void writesResumeAfterATopicIsDeleted() {
    flood(5_000);
    TopicId topic = web.getFirst().topic();
    client.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))));
    var next = new PartitionId(client.createTopic("dlq.web.b", 1, REPLICAS), 0);
    cluster.runForMs(3_000);

    assertThat(client.produce(client.awaitLeader(next), next, VALUE))
        .isInstanceOf(AppendOutcome.Committed.class);
  }

  @Test
  void writesResumeAfterTruncation() {
    flood(5_000);
    for (PartitionId partition : web) {
      var outcome = new SimClient.Pending<Partitions.DeleteOutcome>();
      cluster
          .node(client.awaitLeader(partition))
          .partitions()
          .deleteRecords(
              partition, -1, cluster.scheduler().nowMs() + 5_000, Runnable::run, outcome);
      client.awaitResponse(outcome);
    }
    cluster.runForMs(3_000);

    assertThat(append(batch().build())).isInstanceOf(AppendOutcome.Committed.class);
  }

  @Test
  void idempotentProducerKeepsItsOrderAndItsRetriesAreAcknowledged() {
    AppendOutcome first = append(batch().buildIdempotent(7, (short) 0, 0));
    flood(5_000);

    assertThat(append(batch().buildIdempotent(7, (short) 0, 0))).isEqualTo(first);
    assertThat(append(batch().buildIdempotent(7, (short) 0, 1)))
        .isInstanceOf(AppendOutcome.Rejected.class);
    assertThat(append(batch().buildIdempotent(8, (short) 0, 0)))
        .isInstanceOf(AppendOutcome.Rejected.class);
    limit(10 * LIMIT);
    cluster.runForMs(100);

    assertThat(append(batch().buildIdempotent(8, (short) 0, 1)))
        .as("a batch that would overtake a rejected one")
        .isInstanceOf(AppendOutcome.Rejected.class);
    assertThat(append(batch().buildIdempotent(8, (short) 0, 0)))
        .isInstanceOf(AppendOutcome.Committed.class);
    assertThat(append(batch().buildIdempotent(7, (short) 0, 1)))
        .isInstanceOf(AppendOutcome.Committed.class);
  }
}
