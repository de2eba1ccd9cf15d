package io.dure.sim.sites;

import io.dure.base.NodeId;
import io.dure.sim.SimCluster;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;

/** Entry point of {@code ./dev sim --sites}: prints the table of {@code docs/deploy/sites.md}. */
public final class SitesMain {
  private static final int SEEDS = 25;

  private SitesMain() {}

  public static void printTable() {
    System.out.println(
        "| Round trip | Commit p99, 10 batches/s | Commit p99, 1,000 batches/s | Leader killed"
            + " | Leader and controller killed | Leader and controller frozen |");
    System.out.println("|---|---|---|---|---|---|");
    for (long roundTripMs : new long[] {2, 20, 60, 150, 300}) {
      var cluster = new DistantCluster(DistantCluster.threeSites(0, roundTripMs));
      System.out.printf(
          "| %d ms | %d ms | %d ms | %s | %s | %s |%n",
          roundTripMs,
          cluster.commitP99Ms(100, 100_000, 100),
          cluster.commitP99Ms(2_000, 1_000, 100),
          failover(roundTripMs, false, SimCluster::kill),
          failover(roundTripMs, true, SimCluster::kill),
          failover(roundTripMs, true, (nodes, node) -> nodes.sim(node).freeze()));
    }
  }

  /** Returns the median and, in parentheses, the maximum of the seeds. */
  private static String failover(
      long roundTripMs, boolean ofController, BiConsumer<SimCluster, NodeId> fault) {
    long[] timesMs =
        LongStream.range(0, SEEDS)
            .map(seed -> {
              var cluster = new DistantCluster(DistantCluster.threeSites(seed, roundTripMs));
              return cluster.failoverMs(
                  cluster.partition(ofController), node -> fault.accept(cluster.nodes(), node));
            })
            .sorted()
            .toArray();
    return "%,d (%,d) ms".formatted(timesMs[SEEDS / 2], timesMs[SEEDS - 1]);
  }
}
