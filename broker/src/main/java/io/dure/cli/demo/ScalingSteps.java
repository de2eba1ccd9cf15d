package io.dure.cli.demo;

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

/** The last part of the demonstration: a broker joins the cluster and leaves it again. */
final class ScalingSteps {
  private static final List<Integer> ALL = List.of(1, 2, 3, DemoBrokers.LATECOMER);
  private static final long MOVED_WITHIN_MS = 60_000;

  private final DemoContext demoContext;

  ScalingSteps(DemoContext demoContext) {
    this.demoContext = demoContext;
  }

  void fourthBroker() throws Exception {
    demoContext.act("A fourth broker joins the running cluster");
    long startedNs = System.nanoTime();
    demoContext.demoBrokers().start(DemoBrokers.LATECOMER);
    DemoBrokers.await(
        "the cluster lists four brokers",
        10_000,
        () -> demoContext.admin().describeCluster().nodes().get().size() == 4);
    demoContext.tell("a member after " + (System.nanoTime() - startedNs) / 1_000_000 + " ms");
    boolean filled = isWithin(() -> isEven(ALL));
    PartitionDiagram.draw(demoContext.terminalOutput(), demoContext.partitions(), ALL, Set.of());
    demoContext
        .promiseResults()
        .judge(
            12,
            "a new broker fills by itself",
            filled,
            "nobody asked for it; %d ms after its launch: copies %s, leaders %s"
                .formatted(
                    (System.nanoTime() - startedNs) / 1_000_000, copiesTold(), leadersTold()));
    newTopic();
  }

  private void newTopic() throws Exception {
    demoContext.admin().createTopics(List.of(new NewTopic("new-orders", 8, (short) 3))).all().get();
    DemoBrokers.await(
        "its partitions have leaders and all copies",
        10_000,
        () ->
            DemoBrokers.partitions(demoContext.admin(), "new-orders").stream()
                .allMatch(p -> p.leader().isPresent() && !p.behind()));
    List<ClusterView.Partition> fresh = DemoBrokers.partitions(demoContext.admin(), "new-orders");
    demoContext
        .promiseResults()
        .judge(
            12,
            "it takes its share of new topics",
            DemoContext.ledBy(fresh, DemoBrokers.LATECOMER).size() == 2,
            DemoContext.leadersTold(fresh, ALL));
  }

  void itLeaves() throws Exception {
    demoContext.act("Broker 4 is decommissioned: emptied first, then stopped");
    long startedNs = System.nanoTime();
    BalanceView.list(demoContext.admin(), BalanceView.DECOMMISSIONED, DemoBrokers.LATECOMER, true);
    boolean empty = isWithin(() -> copiesOf(everything(), DemoBrokers.LATECOMER) == 0);
    long emptyMs = (System.nanoTime() - startedNs) / 1_000_000;
    int status = demoContext.demoBrokers().stop(DemoBrokers.LATECOMER);
    DureAdmin balancer =
        DureAdmin.of(Map.of("bootstrap.servers", demoContext.demoBrokers().bootstrap()), 10_000);
    boolean forgotten =
        isWithin(() -> !BalanceView.read(balancer).brokers().containsKey(DemoBrokers.LATECOMER));
    boolean even = isWithin(() -> isEven(DemoContext.FOUNDERS));
    demoContext
        .promiseResults()
        .judge(
            12,
            "a broker that leaves is emptied first",
            empty && status == 0 && forgotten && even,
            "empty after %d ms, ended with status %d, forgotten; copies %s, leaders %s"
                .formatted(emptyMs, status, copiesTold(), leadersTold()));
  }

  private static boolean isWithin(Callable<Boolean> condition) throws InterruptedException {
    try {
      DemoBrokers.await("", MOVED_WITHIN_MS, condition);
      return true;
    } catch (CommandException late) {
      return false;
    }
  }

  private List<ClusterView.Partition> everything() throws ExecutionException, InterruptedException {
    return ClusterView.read(demoContext.admin(), true).topics();
  }

  /**
   * Returns whether the brokers differ by at most one replica and one leader, over all topics, and
   * nothing is moving.
   */
  private boolean isEven(List<Integer> brokers) throws ExecutionException, InterruptedException {
    List<ClusterView.Partition> all = everything();
    var copies = brokers.stream().mapToLong(id -> copiesOf(all, id)).summaryStatistics();
    var leads = brokers.stream().mapToLong(id -> leadsOf(all, id)).summaryStatistics();
    return copies.getMax() - copies.getMin() <= 1
        && leads.getMax() - leads.getMin() <= 1
        && all.stream().noneMatch(p -> p.moves() || p.behind());
  }

  private static long copiesOf(List<ClusterView.Partition> partitions, int broker) {
    return partitions.stream().filter(p -> p.replicas().contains(broker)).count();
  }

  private static long leadsOf(List<ClusterView.Partition> partitions, int broker) {
    return partitions.stream()
        .filter(p -> p.leader().filter(id -> id == broker).isPresent())
        .count();
  }

  private String copiesTold() throws ExecutionException, InterruptedException {
    List<ClusterView.Partition> all = everything();
    return ALL.stream().map(id -> "" + copiesOf(all, id)).collect(Collectors.joining("/"));
  }

  private String leadersTold() throws ExecutionException, InterruptedException {
    List<ClusterView.Partition> all = everything();
    return ALL.stream().map(id -> "" + leadsOf(all, id)).collect(Collectors.joining("/"));
  }
}
