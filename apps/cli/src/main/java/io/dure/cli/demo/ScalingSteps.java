package io.dure.cli.demo;

import static io.dure.cli.demo.DemoOutput.duration;

import io.dure.cli.client.ClusterView;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.cluster.BalanceView;
import io.dure.cli.terminal.CommandException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;

/** The part of the demo in which a broker joins the cluster and is then decommissioned. */
final class ScalingSteps {
  private static final List<Integer> ALL = List.of(1, 2, 3, DemoBrokers.JOINING_BROKER);

  private final DemoContext demoContext;

  ScalingSteps(DemoContext demoContext) {
    this.demoContext = demoContext;
  }

  void addFourthBroker() throws Exception {
    demoContext.beginStep("Adding a fourth broker to the running cluster");
    long startedNs = System.nanoTime();
    demoContext.demoBrokers().start(DemoBrokers.JOINING_BROKER);
    DemoBrokers.await(
        "the cluster lists four brokers",
        () -> demoContext.admin().describeCluster().nodes().get().size() == 4);
    demoContext.log("broker 4 joined after " + (System.nanoTime() - startedNs) / 1_000_000 + " ms");
    boolean filled = becomesTrue(() -> isBalanced(ALL));
    long filledMs = (System.nanoTime() - startedNs) / 1_000_000;
    PartitionDiagram.draw(demoContext.output().terminal(), demoContext.partitions(), ALL, Set.of());
    demoContext.check(
        12,
        "a new broker receives partitions automatically",
        new Observation(
            filled,
            "balanced " + duration(filledMs) + " after its start",
            "no manual reassignment; %d ms after launch: replicas %s, leaders %s"
                .formatted(filledMs, describeReplicas(), describeLeaders())));
    newTopic();
  }

  private void newTopic() throws Exception {
    demoContext.admin().createTopics(List.of(new NewTopic("new-orders", 8, (short) 3))).all().get();
    DemoBrokers.await(
        "all partitions of the new topic have a leader and are in sync",
        () ->
            DemoBrokers.partitions(demoContext.admin(), "new-orders").stream()
                .allMatch(p -> p.leader().isPresent() && !p.isUnderReplicated()));
    List<ClusterView.Partition> fresh = DemoBrokers.partitions(demoContext.admin(), "new-orders");
    demoContext.check(
        12,
        "a new broker receives its share of new topics",
        new Observation(
            DemoContext.ledBy(fresh, DemoBrokers.JOINING_BROKER).size() == 2,
            "it leads 2 of 8 new partitions",
            DemoContext.describeLeaders(fresh, ALL)));
  }

  void decommissionFourthBroker() throws Exception {
    demoContext.beginStep("Decommissioning broker 4: moving its replicas, then stopping it");
    long startedNs = System.nanoTime();
    BalanceView.updateBrokerList(
        demoContext.admin(), BalanceView.DECOMMISSIONED, DemoBrokers.JOINING_BROKER, true);
    boolean empty =
        becomesTrue(() -> replicaCount(allPartitions(), DemoBrokers.JOINING_BROKER) == 0);
    long emptyMs = (System.nanoTime() - startedNs) / 1_000_000;
    int status = demoContext.demoBrokers().stop(DemoBrokers.JOINING_BROKER);
    DureAdmin balancer =
        DureAdmin.of(Map.of("bootstrap.servers", demoContext.demoBrokers().bootstrap()), 60_000);
    boolean unregistered =
        becomesTrue(
            () -> !BalanceView.read(balancer).brokers().containsKey(DemoBrokers.JOINING_BROKER));
    boolean even = becomesTrue(() -> isBalanced(DemoContext.INITIAL_BROKERS));
    demoContext.check(
        12,
        "a decommissioned broker hands over its replicas first",
        new Observation(
            empty && status == 0 && unregistered && even,
            "empty after " + duration(emptyMs),
            "empty after %d ms, exited with status %d, unregistered; replicas %s, leaders %s"
                .formatted(emptyMs, status, describeReplicas(), describeLeaders())));
  }

  private static boolean becomesTrue(Callable<Boolean> condition) throws InterruptedException {
    try {
      DemoBrokers.await("", condition);
      return true;
    } catch (CommandException late) {
      return false;
    }
  }

  private List<ClusterView.Partition> allPartitions()
      throws ExecutionException, InterruptedException {
    return ClusterView.read(demoContext.admin(), true).topics();
  }

  /**
   * Returns whether the replica and leader counts of the brokers, across all topics, differ by at
   * most one, and no reassignment is in progress.
   */
  private boolean isBalanced(List<Integer> brokers)
      throws ExecutionException, InterruptedException {
    List<ClusterView.Partition> all = allPartitions();
    var copies = brokers.stream().mapToLong(id -> replicaCount(all, id)).summaryStatistics();
    var leads = brokers.stream().mapToLong(id -> leaderCount(all, id)).summaryStatistics();
    return copies.getMax() - copies.getMin() <= 1
        && leads.getMax() - leads.getMin() <= 1
        && all.stream().noneMatch(p -> p.isReassigning() || p.isUnderReplicated());
  }

  private static long replicaCount(List<ClusterView.Partition> partitions, int broker) {
    return partitions.stream().filter(p -> p.replicas().contains(broker)).count();
  }

  private static long leaderCount(List<ClusterView.Partition> partitions, int broker) {
    return partitions.stream()
        .filter(p -> p.leader().filter(id -> id == broker).isPresent())
        .count();
  }

  private String describeReplicas() throws ExecutionException, InterruptedException {
    List<ClusterView.Partition> all = allPartitions();
    return ALL.stream().map(id -> "" + replicaCount(all, id)).collect(Collectors.joining("/"));
  }

  private String describeLeaders() throws ExecutionException, InterruptedException {
    List<ClusterView.Partition> all = allPartitions();
    return ALL.stream().map(id -> "" + leaderCount(all, id)).collect(Collectors.joining("/"));
  }
}
