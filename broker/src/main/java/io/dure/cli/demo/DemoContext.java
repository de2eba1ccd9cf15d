package io.dure.cli.demo;

import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Ink;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/**
 * What every step of the demonstration uses: the processes, an Admin client, the ledger and the
 * output.
 */
record DemoContext(
    DemoBrokers demoBrokers,
    Admin admin,
    Ledger ledger,
    PromiseResults promiseResults,
    TerminalOutput terminalOutput,
    MachineSpeed pace,
    long startedNs) {
  static final String TOPIC = "order-topic";
  static final int PARTITIONS = 6;
  static final List<Integer> ALL_PARTITIONS = IntStream.range(0, PARTITIONS).boxed().toList();
  static final List<Integer> FOUNDERS = List.of(1, 2, 3);

  /** Prints a line with the seconds since the start. */
  void tell(String text) {
    double seconds = (System.nanoTime() - startedNs) / 1e9;
    terminalOutput.line(terminalOutput.ink(Ink.DIM, String.format("[%5.1f s] ", seconds)) + text);
  }

  void act(String title) {
    terminalOutput.blank();
    tell(terminalOutput.ink(Ink.BOLD, title));
  }

  List<ClusterView.Partition> partitions() throws ExecutionException, InterruptedException {
    return DemoBrokers.partitions(admin, TOPIC);
  }

  void picture(Set<Integer> dead) throws ExecutionException, InterruptedException {
    PartitionDiagram.draw(terminalOutput, partitions(), FOUNDERS, dead);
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

  /** Returns whether every founder leads equally many partitions and all replicas are in sync. */
  boolean evenAndWhole() throws ExecutionException, InterruptedException {
    List<ClusterView.Partition> now = partitions();
    return now.stream().noneMatch(ClusterView.Partition::behind)
        && FOUNDERS.stream()
            .allMatch(broker -> ledBy(now, broker).size() == PARTITIONS / FOUNDERS.size());
  }

  static String leadersTold(List<ClusterView.Partition> partitions, List<Integer> brokers) {
    var counts = new ArrayList<String>();
    for (int broker : brokers) {
      counts.add("broker " + broker + " leads " + ledBy(partitions, broker).size());
    }
    return counts.stream().collect(Collectors.joining(", "));
  }
}
