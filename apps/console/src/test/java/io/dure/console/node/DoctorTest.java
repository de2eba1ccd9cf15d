package io.dure.console.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.Feature;
import io.dure.console.FakeNode;
import io.dure.doctor.Finding;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.SampleBackup;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.InSyncChanged;
import io.dure.metadata.PartitionImage;
import io.dure.model.BalanceOutlook;
import io.dure.model.LagProblem;
import io.dure.model.MirrorPhase;
import io.dure.model.QueueProblem;
import io.dure.operations.ClusterClient;
import io.dure.operations.Doctor;
import io.dure.operations.LagProblems;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.CompactionBacklog;
import io.dure.rpc.CorruptRange;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.RegistryStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorTest {
  private static final Doctor.Visibility ALL =
      new Doctor.Visibility(_ -> true, _ -> true, _ -> true);
  private static final LagProblems NO_LAG = new LagProblems(List.of(), 0, List.of(), false);
  private static final List<NodeId> THREE = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));

  private final FakeNode node = new FakeNode();
  private Supplier<LagProblems> lag = () -> NO_LAG;
  private final Doctor doctor = new Doctor(node, () -> lag.get(), Runnable::run);

  DoctorTest() {
    node.brokers(3);
    node.topic("orders", 1, 3);
    node.voters = THREE;
    node.responsiveNodes = Set.copyOf(THREE);
  }

  private List<Finding> findings() {
    return doctor.examine(ALL, Map.of()).findings();
  }

  private List<Code> codes() {
    return findings().stream().map(Finding::code).toList();
  }

  @Test
  void fullDiskNamesItsLargestVisibleTopics() {
    node.topic("logs", 2, 3);
    node.topic("empty", 1, 1);
    node.replicas =
        List.of(
            new LocalNode.LocalReplica(FakeNode.partition("orders", 0), 300, 0),
            new LocalNode.LocalReplica(FakeNode.partition("logs", 0), 200, 0),
            new LocalNode.LocalReplica(FakeNode.partition("logs", 1), 200, 0),
            new LocalNode.LocalReplica(FakeNode.partition("empty", 0), 0, 0));
    node.usableBytes = 10;

    assertThat(FindingTexts.ENGLISH.description(findings().getFirst()))
        .endsWith(" Largest topics: logs (400 B), orders (300 B).");
    var restricted = new Doctor.Visibility("orders"::equals, _ -> true, _ -> true);
    assertThat(doctor.examine(restricted, Map.of()).findings().getFirst().facts())
        .containsEntry("largest", "…, orders (300 B)");
  }

  @Test
  void drainedBrokerIsReportedWhileItLeadsAPartitionThatNoOtherCanTakeOver() {
    node.apply(
        new MetadataRecord.ConfigChanged(
            ConfigResource.ALL_BROKERS, "brokers.drained", Optional.of("1")));
    assertThat(codes()).doesNotContain(Code.DRAIN_INCOMPLETE);

    node.topic("single", 1, 1);
    assertThat(findings().getFirst().code()).isEqualTo(Code.DRAIN_INCOMPLETE);
    assertThat(findings().getFirst().facts()).containsEntry("partitions", "single-0");
    var restricted = new Doctor.Visibility("orders"::equals, _ -> true, _ -> true);
    assertThat(doctor.examine(restricted, Map.of()).findings().getFirst().facts())
        .containsEntry("count", "1")
        .containsEntry("partitions", "…");
  }

  @ParameterizedTest
  @CsvSource({
    // replicas, commit quorum, the number of first replicas that have failed, the finding
    "1, 1, 1, REPLICAS_LOST",
    "2, 1, 1, REPLICAS_LOST",
    "2, 2, 1, REPLICA_FAILED",
    "3, 2, 1, REPLICA_FAILED",
    "3, 2, 2, REPLICAS_LOST"
  })
  void replicasAreLostIfNoElectionCanSucceedWithoutThem(
      int replicas, int quorum, int failed, Code expected) {
    PartitionId id = FakeNode.partition("orders", 0);
    node.apply(
        new MetadataRecord.LeaderAppointed(
            id, 50, THREE.getFirst(), Incarnation.NONE, THREE.subList(0, replicas), quorum),
        new MetadataRecord.EpochOpened(id, 50),
        new MetadataRecord.LeaderLost(id, 50));
    node.failedReplicas =
        THREE.stream().limit(failed).collect(Collectors.toMap(it -> it, _ -> List.of("orders-0")));

    assertThat(codes())
        .filteredOn(it -> it == Code.REPLICAS_LOST || it == Code.REPLICA_FAILED)
        .containsOnly(expected);
    assertThat(codes().contains(Code.PARTITION_OFFLINE)).isEqualTo(expected != Code.REPLICAS_LOST);
  }

  @Test
  void upgradeIsMentionedOnceAllBrokersSupportItAndUntilItIsFinalized() {
    for (int id = 1; id <= 3; id++) {
      assertThat(codes()).doesNotContain(Code.UPGRADE_NOT_FINALIZED);
      BrokerImage old = node.image().broker(NodeId.of(id)).orElseThrow();
      node.apply(
          new MetadataRecord.BrokerRegistered(
              old.node(),
              old.process(),
              new Incarnation(10 + id),
              old.endpoint(),
              old.rack(),
              Feature.supported(),
              false,
              false));
    }
    assertThat(codes()).contains(Code.UPGRADE_NOT_FINALIZED);

    node.apply(new MetadataRecord.FeatureLevelSet("dure.version", Feature.DURE_VERSION.max()));

    assertThat(codes()).doesNotContain(Code.UPGRADE_NOT_FINALIZED);
  }

  private Map<String, String> facts(Code code) {
    return findings().stream().filter(it -> it.code() == code).findFirst().orElseThrow().facts();
  }

  @Test
  void healthyClusterHasNoFindings() {
    assertThat(doctor.examine(ALL, Map.of()))
        .isEqualTo(new Doctor.Report(List.of(), 3, 1, Optional.empty()));
  }

  @Test
  void writesAreRefusedIfTheCommitQuorumExceedsTheLiveReplicas() {
    node.topic("strict", 1, 3);
    var strict = FakeNode.partition("strict", 0);
    node.apply(
        new MetadataRecord.LeaderAppointed(strict, 1, NodeId.of(1), new Incarnation(1), THREE, 3),
        new InSyncChanged(strict, 1, Set.copyOf(THREE)));
    node.fence(3);

    assertThat(facts(Code.WRITES_REFUSED))
        .isEqualTo(Map.of("count", "1", "partitions", "strict-0", "brokers", "3"));
    assertThat(facts(Code.UNDER_REPLICATED)).containsEntry("partitions", "orders-0");
  }

  @Test
  void gracePeriodAppliesOnlyIfTheCallerProvidesTheTimes() {
    var orders = FakeNode.partition("orders", 0);
    node.apply(new InSyncChanged(orders, 0, Set.of(NodeId.of(1), NodeId.of(2))));

    assertThat(codes()).contains(Code.UNDER_REPLICATED);
    assertThat(doctor.examine(ALL, Map.of(orders, node.wallMs - 9_000)).findings()).isEmpty();
  }

  @Test
  void liveBrokerThatDoesNotRespondIsReported() {
    node.responsiveNodes = Set.of(NodeId.of(2));

    assertThat(codes()).containsExactly(Code.BROKER_UNRESPONSIVE);
    assertThat(facts(Code.BROKER_UNRESPONSIVE)).containsEntry("brokers", "3");
  }

  @Test
  void onlySurvivorReportsTheOutageAndWhatItDidNotCheck() {
    node.topic("spread", 2, 3);
    node.controller = Optional.empty();
    node.responsiveNodes = Set.of();

    assertThat(codes())
        .containsExactly(
            Code.NO_CONTROLLER,
            Code.PARTITION_OFFLINE,
            Code.WRITES_REFUSED,
            Code.BROKER_UNRESPONSIVE,
            Code.LAG_UNKNOWN);
    assertThat(facts(Code.PARTITION_OFFLINE)).containsEntry("partitions", "spread-1");
    assertThat(facts(Code.WRITES_REFUSED))
        .containsEntry("count", "2")
        .containsEntry("brokers", "2, 3");
  }

  @Test
  void damageOfAHiddenTopicIsCountedButNotNamed() {
    node.backup = new SampleBackup().withPoint(0).damaged("salaries", true).reported();
    var visibility =
        new Doctor.Visibility(topic -> !topic.equals("salaries"), _ -> true, _ -> true);

    Doctor.Report report = doctor.examine(visibility, Map.of());

    assertThat(codes()).containsExactly(Code.RECORDS_UNREADABLE);
    assertThat(report.findings())
        .containsExactly(
            Finding.of(Code.BACKUP_DAMAGE_UNLISTED, Finding.Severity.HIGH, "count", "1"));
    assertThat(report.toString()).doesNotContain("salaries");
  }

  @Test
  void corruptRangeOfALeaderIsNamedAndItsFollowersAreNotCalledSlow() {
    var id = new PartitionId(node.image().topic("orders").orElseThrow().id(), 0);
    PartitionImage partition = node.image().partition(id).orElseThrow();
    NodeId leader = partition.leader().orElseThrow();
    node.apply(new InSyncChanged(id, partition.epoch(), Set.of(leader)));
    assertThat(codes()).contains(Code.SLOW_FOLLOWER);

    node.corruptRanges =
        Map.of(leader, List.of(new CorruptRange("orders", 0, 50, 60, "checksum mismatch", true)));

    assertThat(codes()).containsExactly(Code.RECORDS_UNREADABLE, Code.UNDER_REPLICATED);
    assertThat(FindingTexts.ENGLISH.description(findings().getFirst()))
        .contains("offsets 50 to 59 of orders-0");
    assertThat(FindingTexts.ENGLISH.remedy(findings().getFirst()))
        .endsWith("broker accept-damage --topic=orders --partition 0");
    Doctor.Report hidden =
        doctor.examine(new Doctor.Visibility(_ -> false, _ -> true, _ -> true), Map.of());
    assertThat(hidden.findings()).extracting(Finding::code).containsExactly(Code.REPLICA_CORRUPT);
    assertThat(hidden.toString()).doesNotContain("orders");
  }

  @Test
  void recordsThatTheRegistrySkipsAreReported() {
    node.registry = Optional.of(new RegistryStatus(1, 1, 2, Optional.of("offset 7: why")));

    assertThat(codes()).containsExactly(Code.REGISTRY_RECORDS_SKIPPED);
    assertThat(facts(Code.REGISTRY_RECORDS_SKIPPED)).containsEntry("first", "offset 7: why");
  }

  @Test
  void blockedRegistryAndForeignTopicsAreReported() {
    node.registry =
        Optional.of(
            new RegistryStatus(1, 1, 0, Optional.empty(), 2, List.of("hidden", "orders"), true));

    assertThat(codes()).containsOnly(Code.REGISTRY_NOT_SERVED, Code.SCHEMA_IDS_AMBIGUOUS);
    assertThat(facts(Code.SCHEMA_IDS_AMBIGUOUS).get("topics")).doesNotContain("hidden");
  }

  @Test
  void corruptRangeOfAFollowerAndKeptDirectoriesAreReported() {
    node.corruptRanges =
        Map.of(NodeId.of(2), List.of(new CorruptRange("orders", 0, 5, 6, "checksum", false)));
    node.keptDirectories = Map.of(NodeId.of(2), 0, NodeId.of(3), 8);

    assertThat(codes()).containsExactly(Code.REPLICA_CORRUPT, Code.DIRECTORIES_KEPT);
    assertThat(facts(Code.REPLICA_CORRUPT)).containsEntry("partitions", "orders-0");
    assertThat(facts(Code.DIRECTORIES_KEPT)).containsEntry("count", "8");
  }

  @Test
  void partsThatCannotBeReadAreReported() {
    node.mirror("orders", MirrorPhase.FOLLOWING);
    node.apply(
        new MetadataRecord.TopicConfigured(
            FakeNode.topicId("orders"), "remote.storage.enable", Optional.of("true")));
    node.isLost =
        it ->
            it instanceof DescribeMirrors
                || it instanceof DescribeTiers
                || it instanceof ListClients;
    lag =
        () -> {
          throw new ClusterClient.Rejected("this broker is still starting");
        };

    assertThat(codes())
        .containsExactlyInAnyOrder(
            Code.MIRRORS_UNKNOWN, Code.TIERS_UNKNOWN, Code.LAG_UNKNOWN, Code.CLIENTS_UNKNOWN);
  }

  @Test
  void skewedClockIsReportedButASlowResponseIsNot() {
    node.statusDelayMs = 5_000;
    assertThat(codes()).isEmpty();

    node.statusDelayMs = 0;
    node.clocksAheadMs = Map.of(NodeId.of(2), -3_000L);
    assertThat(facts(Code.CLOCK_SKEW)).isEqualTo(Map.of("broker", "2", "seconds", "-3.0"));
  }

  @Test
  void controllerOnlyNodeIsNotAnEmptyBroker() {
    node.topic("wide", 9, 3);
    node.broker(4);
    node.apply(
        new MetadataRecord.BrokerRegistered(
            NodeId.of(5),
            new UUID(0, 5),
            new Incarnation(5),
            new Endpoint("127.0.0.1", 9095),
            Optional.empty(),
            List.of(),
            true,
            false));
    node.responsiveNodes = Set.of(NodeId.of(2), NodeId.of(3), NodeId.of(4), NodeId.of(5));

    Doctor.Report report = doctor.examine(ALL, Map.of());

    assertThat(report.findings())
        .containsExactly(Finding.of(Code.BROKER_EMPTY, Finding.Severity.LOW, "broker", "4"));
    assertThat(report.brokers()).isEqualTo(4);
  }

  @Test
  void findingsOmitTheTopicsAndGroupsThatTheUserMayNotDescribe() {
    node.topic("hidden", 1, 3);
    node.fence(3);
    List<LagProblem> stuck = new ArrayList<>();
    List<QueueProblem> queues = new ArrayList<>();
    for (String names : List.of("shown orders", "hidden orders", "other hidden")) {
      String[] name = names.split(" ", -1);
      stuck.add(new LagProblem(name[0], LagProblem.Kind.STUCK, name[1], 0, 60_000));
      queues.add(new QueueProblem(name[0], name[1] + "-0", Optional.of("It is blocked."), 0));
    }
    lag = () -> new LagProblems(stuck, 0, List.of("hidden"), false);
    node.queueProblems = queues;
    var restricted =
        new Doctor.Visibility(it -> !it.equals("hidden"), it -> !it.equals("hidden"), _ -> false);

    Doctor.Report report = doctor.examine(restricted, Map.of());

    assertThat(report.partitions()).isOne();
    assertThat(report.findings())
        .map(Finding::code)
        .containsOnlyOnce(Code.UNDER_REPLICATED, Code.GROUP_STUCK, Code.QUEUE_PROBLEM);
    assertThat(report.toString()).doesNotContain("hidden");
    assertThat(findings().toString()).contains("hidden-0", "group=hidden");
  }

  @Test
  void callersThatWaitShareOneSurveyThatStartsAfterTheirCalls() throws InterruptedException {
    var surveys = new AtomicInteger();
    var started = new Semaphore(0);
    var mayFinish = new Semaphore(0);
    lag =
        () -> {
          if (surveys.incrementAndGet() == 1) {
            started.release();
            mayFinish.acquireUninterruptibly();
          }
          return NO_LAG;
        };
    Thread first = Thread.ofPlatform().start(this::codes);
    started.acquire();
    node.fence(3);
    var results = new ConcurrentLinkedQueue<List<Code>>();
    List<Thread> waiting = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      Thread thread = Thread.ofPlatform().start(() -> results.add(codes()));
      waiting.add(thread);
      while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
    }

    mayFinish.release();
    first.join();
    for (Thread thread : waiting) {
      thread.join();
    }

    assertThat(surveys).hasValue(2);
    assertThat(results).hasSize(5).allMatch(it -> it.contains(Code.BROKER_AWAY));
  }

  @Test
  void compactionBacklogIsReportedIfItIsOldOrBlocked() {
    node.compaction =
        Map.of(NodeId.of(2), new CompactionBacklog(3, 5 << 20, 3_599_999, 0, 0, List.of()));
    assertThat(codes()).isEmpty();

    node.compaction =
        Map.of(NodeId.of(2), new CompactionBacklog(3, 5 << 20, 3_600_000, 0, 0, List.of()));
    assertThat(findings())
        .map(FindingTexts.ENGLISH::description)
        .containsExactly(
            "Broker 2 has 5 MiB to compact in 3 partitions, due for up to 60 minutes.");

    node.compaction = Map.of(NodeId.of(2), new CompactionBacklog(3, 5 << 20, 0, 2, 1, List.of()));
    assertThat(facts(Code.COMPACTION_LACKS_SPACE)).containsEntry("count", "2");
    assertThat(facts(Code.COMPACTION_FAILED)).containsEntry("count", "1");
  }

  @Test
  void batchThatKeepsTombstonesIsReportedToUsersOfItsTopic() {
    var batch = new CompactionBacklog.Retained(new PartitionId(FakeNode.topicId("orders"), 0), 7);
    node.compaction = Map.of(NodeId.of(2), CompactionBacklog.of(batch));

    assertThat(findings())
        .map(FindingTexts.ENGLISH::description)
        .containsExactly(
            "Broker 2 cannot compact the batch at offset 7 of partition orders-0, so it retains"
                + " that batch and all later tombstones.");
    var noTopics = new Doctor.Visibility(_ -> false, _ -> true, _ -> true);
    assertThat(doctor.examine(noTopics, Map.of()).findings()).isEmpty();
  }

  @Test
  void lackOfSpaceIsReportedWithItsSizeAndTime() {
    var filling =
        new BalanceOutlook.Broker(
            Optional.empty(),
            Optional.empty(),
            Optional.of(18_100_000L),
            Optional.empty(),
            Optional.empty());
    var waiting =
        new BalanceOutlook.Problem(
            "REPLICAS_WAIT_FOR_SPACE", List.of(3), List.of(), List.of("orders-0"), 2, 3L << 30);
    node.outlook =
        new BalanceOutlook(Map.of(1, filling, 2, filling), List.of(waiting), 0, Optional.empty());

    assertThat(findings())
        .map(FindingTexts.ENGLISH::description)
        .containsExactly(
            "2 replicas with 3.0 GB wait for disk space, and cannot be restored or moved: orders-0, ….",
            "The disks of brokers 1, 2 will fill up at the current write rate, before retention takes effect, the first in about 5h.");
  }
}
