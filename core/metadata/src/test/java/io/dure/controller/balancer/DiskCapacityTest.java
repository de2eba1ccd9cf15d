package io.dure.controller.balancer;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.config.BalanceKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.PartitionImage;
import io.dure.model.BalanceOutlook;
import io.dure.model.BalanceOutlook.Kind;
import io.dure.model.DiskReport;
import io.dure.model.LoadReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests placement and moves on disks of 100 GiB, unless a test sets another size. */
class DiskCapacityTest extends BalancedCluster {
  private final Map<Integer, Long> capacities = new HashMap<>();
  private final Map<Integer, Long> otherBytes = new HashMap<>();
  private final Set<Integer> ofEarlierRelease = new HashSet<>();
  private boolean isShared;
  private boolean reportsSizes = true;
  private long fullestPercent;

  private long usedBytes(int broker) {
    return otherBytes.getOrDefault(broker, 0L)
        + partitions().stream()
            .filter(it -> it.replicas().contains(node(broker)))
            .mapToLong(bytes)
            .sum();
  }

  private long capacity(int broker) {
    return capacities.getOrDefault(broker, 100 * GB);
  }

  private long percent(int broker) {
    return 100 * usedBytes(broker) / capacity(broker);
  }

  private void reportDisks() {
    Map<NodeId, DiskReport> disks = new HashMap<>();
    for (int broker : live) {
      fullestPercent = Math.max(fullestPercent, percent(broker));
      if (!ofEarlierRelease.contains(broker)) {
        disks.put(
            node(broker),
            new DiskReport(
                isShared ? 0 : broker,
                capacity(broker),
                Math.max(0, capacity(broker) - usedBytes(broker)),
                GB));
      }
    }
    cluster.step(new ControllerEvent.DisksReported(Set.of(), disks));
  }

  @Override
  void simulateBrokers() {
    super.simulateBrokers();
    reportDisks();
  }

  @Override
  void join(int broker) {
    super.join(broker);
    reportDisks();
  }

  private void runSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      partitions()
          .forEach(it -> it.leader().filter(_ -> reportsSizes).ifPresent(by -> reportLoad(it, by)));
      advanceTime(1_000);
    }
  }

  private List<Kind> problems() {
    return describeBalance().outlook().problems().stream()
        .map(it -> Kind.valueOf(it.kind()))
        .toList();
  }

  private void fillFourBrokersTo76Percent() {
    join(4);
    create("t", 12);
    bytes = _ -> 76 * GB / 9;
    runSeconds(2);
  }

  @Test
  void lossOfTheOnlyReplicaIsNoShortageOfSpace() {
    assertThat(cluster.create("single", 1, 1).result().isDone()).isTrue();
    bytes = _ -> 0;
    live.forEach(it -> otherBytes.put(it, 98 * GB));
    runSeconds(2);

    assertThat(problems()).doesNotContain(Kind.BROKER_LOSS_LACKS_SPACE, Kind.RACK_LOSS_LACKS_SPACE);
  }

  @Test
  void repairThatDoesNotFitIsPredictedAndWaitsForSpace() {
    fillFourBrokersTo76Percent();
    assertThat(problems()).containsExactly(Kind.BROKER_LOSS_LACKS_SPACE);

    kill(4);
    runSeconds(1);
    assertThat(
            describeBalance()
                .outlook()
                .problem(Kind.BROKER_LOSS_LACKS_SPACE)
                .orElseThrow()
                .brokers())
        .contains(4);
    runSeconds(25);

    assertThat(fullestPercent).isEqualTo(84);
    assertThat(noMovesInProgress()).isTrue();
    assertThat(describeBalance().outlook().problem(Kind.REPLICAS_WAIT_FOR_SPACE))
        .map(BalanceOutlook.Problem::replicas)
        .hasValue(6);

    join(5);
    runSeconds(30);
    assertThat(replicaCounts(5)).containsExactly(9, 9, 9, 0, 9);
  }

  @Test
  void thirdReplicasWaitForSpace() {
    kill(3);
    join(4);
    join(5);
    List.of(4, 5).forEach(this::kill);
    runSeconds(1);
    cluster.create("t", 6, 2);
    bytes = _ -> 10 * GB;
    runSeconds(2);

    otherBytes.put(3, 50 * GB);
    join(3);
    runSeconds(30);

    assertThat(replicaCounts(3)).containsExactly(6, 6, 3);
    assertThat(problems()).contains(Kind.REPLICAS_WAIT_FOR_SPACE);

    otherBytes.remove(3);
    runSeconds(30);
    assertThat(replicaCounts(3)).containsExactly(6, 6, 6);
  }

  @Test
  void decommissionDropsNoReplicaForLackOfSpaceOrDuringARestart() {
    fillFourBrokersTo76Percent();
    list(BalanceKeys.DECOMMISSIONED.key(), 4);
    runSeconds(15);
    kill(2);
    runSeconds(3);
    join(2);
    runSeconds(10);

    assertThat(partitions()).allMatch(it -> it.replicas().size() == 3);
    assertThat(problems()).contains(Kind.REPLICAS_WAIT_FOR_SPACE);
  }

  @Test
  void smallDiskIsFilledToItsLimit() {
    fillFourBrokersTo76Percent();
    capacities.put(5, 50 * GB);
    join(5);
    runSeconds(30);

    assertThat(percent(5)).isEqualTo(67);
    assertThat(problems()).contains(Kind.UNEVEN_FOR_SPACE);

    bytes = it -> it.id().topic().equals(cluster.topic("t").id()) ? 76 * GB / 9 : 0;
    cluster.create("new", 5, 1);
    runSeconds(10);
    assertThat(cluster.topic("new").partitions())
        .map(PartitionImage::firstReplica)
        .doesNotHaveDuplicates();
  }

  @Test
  @Tag("slow")
  void unequalDisksBecomeEquallyFull() {
    capacities.put(1, 50 * GB);
    cluster.create("t", 24, 1);
    bytes = it -> it.id().index() < 12 ? 6 * GB : GB;
    runSeconds(150);

    assertThat(replicaCounts(3)).containsExactly(8, 8, 8);
    assertThat(percent(1)).isLessThan(40);
  }

  @Test
  @Tag("slow")
  void overfullBrokerShedsDownToTheLimitAndNoFurther() {
    cluster.create("t", 30, 1);
    bytes = _ -> 4 * GB;
    otherBytes.put(1, 47 * GB);
    runSeconds(70);
    assertThat(percent(1)).isEqualTo(87);

    otherBytes.put(1, 50 * GB);
    runSeconds(130);

    assertThat(percent(1)).isEqualTo(78);
  }

  @Test
  void sharedFileSystemIsBalancedAlthoughNearlyFull() {
    isShared = true;
    List.of(1, 2, 3, 4).forEach(it -> otherBytes.put(it, 95 * GB));
    create("t", 12);
    bytes = _ -> GB / 100;
    join(4);
    runSeconds(20);

    assertThat(replicaCounts(4)).containsExactly(9, 9, 9, 9);
    assertThat(problems()).isEmpty();
  }

  @Test
  void brokerWithoutAReportIsFilledAndReportedAsUnknown() {
    ofEarlierRelease.add(4);
    create("t", 12);
    join(4);
    runSeconds(20);

    assertThat(replicaCounts(4)).containsExactly(9, 9, 9, 9);
    assertThat(problems()).containsExactly(Kind.BALANCE_UNKNOWN);
  }

  @Test
  void copyWaitsForTheSizeOfItsPartition() {
    reportsSizes = false;
    create("t", 12);
    join(4);
    runSeconds(3);
    assertThat(noMovesInProgress()).isTrue();

    reportsSizes = true;
    completesCopies = false;
    runSeconds(1);
    assertThat(noMovesInProgress()).isFalse();
  }

  @Test
  void copiesInProgressCountAndAreCanceledWhenTheDiskFills() {
    completesCopies = false;
    create("t", 4);
    bytes = _ -> 20 * GB;
    otherBytes.put(4, 50 * GB);
    join(4);
    runSeconds(3);
    assertThat(partitions()).filteredOn(it -> it.isLearner(node(4))).hasSize(1);

    set(ConfigResource.ALL_BROKERS, BalanceKeys.BALANCE.key(), "false");
    otherBytes.put(4, 89 * GB);
    runSeconds(1);
    assertThat(partitions()).noneMatch(it -> it.hasMember(node(4)));
  }

  @Test
  void moveToALostBrokerIsCanceledIfNoOtherDiskHasRoom() {
    completesCopies = false;
    create("t", 4);
    bytes = _ -> 19 * GB;
    join(4);
    runSeconds(3);
    assertThat(noMovesInProgress()).isFalse();

    kill(4);
    runSeconds(25);

    assertThat(noMovesInProgress()).isTrue();
    assertThat(replicaCounts(4)).containsExactly(4, 4, 4, 0);
  }

  @Test
  void newPartitionsAvoidFullDisks() {
    otherBytes.putAll(Map.of(2, 99 * GB, 4, 81 * GB));
    join(4);
    join(5);
    create("t", 10);
    runSeconds(10);

    assertThat(replicaCounts(5)).containsExactly(10, 0, 10, 0, 10);
  }

  @Test
  void manualReassignmentsAreRejectedUnlessAllFit() {
    completesCopies = false;
    set(ConfigResource.ALL_BROKERS, BalanceKeys.BALANCE.key(), "false");
    create("t", 3);
    bytes = _ -> 20 * GB;
    otherBytes.put(4, 50 * GB);
    join(4);
    runSeconds(1);

    assertThat(reassign(0, 1, 2))
        .hasSize(3)
        .allMatch(it -> it.contains("has room for 49 GB, but this request would copy 60 GB"));
    assertThat(noMovesInProgress()).isTrue();
    assertThat(reassign(0, 1)).isEmpty();
    assertThat(reassign(2))
        .singleElement()
        .asString()
        .contains("copies in progress need up to 40 GB");

    otherBytes.put(4, 65 * GB);
    reportDisks();
    cluster.step(
        new ControllerEvent.LoadsReported(
            node(4),
            List.of(new LoadReport(cluster.partition("t", 0).id(), 15 * GB, 0, 0, 0, false, 0))));
    assertThat(reassign(2)).singleElement().asString().contains("need up to 25 GB");
    assertThat(describeBalance().outlook().brokers().values())
        .last()
        .extracting(BalanceOutlook.Broker::plannedDiskPercent)
        .isEqualTo(Optional.of(90L));
  }

  private List<String> reassign(Integer... indexes) {
    var moves =
        Stream.of(indexes)
            .map(it -> new Command.Reassignment("t", it, Optional.of(nodes(1, 2, 4))))
            .toList();
    var decided =
        (CommandResult.PartitionsDecided)
            cluster.execute(new Command.AlterReassignments(moves, true));
    return decided.partitions().stream().flatMap(it -> it.result().message().stream()).toList();
  }

  /** The disk has 99 GiB before its reserve, and receives 1 MiB/s. */
  @ParameterizedTest
  @CsvSource({
    "retention.ms, -1, 101376000",
    "retention.ms, 172800000, 101376000",
    "retention.ms, 86400000,",
    "retention.bytes, 50000000000,",
    "cleanup.policy, compact,"
  })
  void forecastAllowsForRetention(String key, String value, @Nullable Long fullInMs) {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(), "t", 1, 3, List.of(), Map.of(key, Optional.of(value))));
    rates = _ -> 1 << 20;
    runSeconds(1);

    assertThat(describeBalance().outlook().brokers().values())
        .map(BalanceOutlook.Broker::fullInMs)
        .containsOnly(Optional.ofNullable(fullInMs));
  }

  @Test
  void repairLeavesSpaceOnASharedFileSystem() {
    isShared = true;
    join(4);
    create("t", 4);
    bytes = _ -> GB / 2;
    live.forEach(it -> otherBytes.put(it, 96 * GB));
    runSeconds(1);

    kill(4);
    runSeconds(8);

    assertThat(noMovesInProgress()).isTrue();
    assertThat(problems()).containsExactly(Kind.REPLICAS_WAIT_FOR_SPACE);
  }

  @Test
  @Tag("slow")
  void sheddingBrokerReceivesNoReplicaAlthoughSpaceIsFreed() {
    cluster.create("t", 30, 1);
    bytes = _ -> 4 * GB;
    otherBytes.put(1, 50 * GB);
    runSeconds(70);
    otherBytes.put(1, 0L);
    runSeconds(2);
    assertThat(noMovesInProgress()).isTrue();

    runSeconds(35);
    assertThat(replicaCounts(3)).containsExactly(10, 10, 10);
  }
}
