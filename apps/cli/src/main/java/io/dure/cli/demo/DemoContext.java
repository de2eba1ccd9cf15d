package io.dure.cli.demo;

import io.dure.cli.client.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/**
 * The state shared by all demo steps: the processes, an Admin client, the ledger, and the output.
 */
record DemoContext(
    DemoBrokers demoBrokers,
    Admin admin,
    Ledger ledger,
    GuaranteeResults results,
    DemoOutput output) {
  static final String TOPIC = "order-topic";
  static final int PARTITIONS = 6;
  static final List<Integer> ALL_PARTITIONS = IntStream.range(0, PARTITIONS).boxed().toList();
  static final List<Integer> INITIAL_BROKERS = List.of(1, 2, 3);

  /** Prints a detail of the current step, if details are requested. */
  void log(String text) {
    output.detail(text);
  }

  void beginStep(String title) {
    output.beginStep(title);
  }

  void check(int number, String promised, Observation observation) {
    results.check(number, promised, observation);
  }

  List<ClusterView.Partition> partitions() throws ExecutionException, InterruptedException {
    return DemoBrokers.partitions(admin, TOPIC);
  }

  void drawPartitions(Set<Integer> dead) throws ExecutionException, InterruptedException {
    PartitionDiagram.draw(output.terminal(), partitions(), INITIAL_BROKERS, dead);
  }

  int controller() throws ExecutionException, InterruptedException {
    return admin.describeCluster().controller().get().id();
  }

  static List<Integer> ledBy(List<ClusterView.Partition> partitions, int broker) {
    return partitions.stream()
        .filter(p -> p.leader().filter(id -> id == broker).isPresent())
        .map(ClusterView.Partition::index)
        .toList();
  }

  /**
   * Returns whether each initial broker leads the same number of partitions and all replicas are in
   * sync.
   */
  boolean isBalancedAndInSync() throws ExecutionException, InterruptedException {
    List<ClusterView.Partition> now = partitions();
    return now.stream().noneMatch(ClusterView.Partition::isUnderReplicated)
        && INITIAL_BROKERS.stream()
            .allMatch(broker -> ledBy(now, broker).size() == PARTITIONS / INITIAL_BROKERS.size());
  }

  static String describeLeaders(List<ClusterView.Partition> partitions, List<Integer> brokers) {
    var counts = new ArrayList<String>();
    for (int broker : brokers) {
      counts.add("broker " + broker + " leads " + ledBy(partitions, broker).size());
    }
    return counts.stream().collect(Collectors.joining(", "));
  }
}
