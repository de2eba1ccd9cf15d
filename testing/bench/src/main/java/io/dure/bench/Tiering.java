package io.dure.bench;

import io.dure.s3.S3Server;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures a tiered topic whose history is in SeaweedFS, on the same machine.
 *
 * <p>{@code ./dev bench tiered} starts SeaweedFS and three brokers, and writes a topic with six
 * partitions and segments of 8 MiB. It measures the time from the launch of a fourth broker until
 * that has four replicas in sync and none moves. Each turn has new clusters, and the one without
 * tiering needs 20 GiB of disk.
 */
@Command(
    name = "tiered",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the time to fill a fourth broker, with and without tiered storage.")
final class Tiering implements Callable<Integer> {
  private static final String TOPIC = "history";
  private static final int NODES = 3;
  private static final int MAX_WRITE_SECONDS = 3_600;
  private static final long SEGMENT_BYTES = 8 << 20;
  private static final int POLL_MS = 100;

  @Option(names = "--history-mib", description = "MiB in the topic when the fourth broker joins.")
  int historyMib = 5_120;

  @Option(names = "--local-mib", description = "MiB of these that stay on the disks.")
  int localMib = 200;

  @Option(names = "--runs", description = "Counted turns.")
  int runs = 3;

  @Option(names = "--timeout", description = "Seconds after which the run fails.")
  int timeout = 1_800;

  @Option(names = "--dir", description = "Directory for broker data and the store.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws Exception {
    Turns.limit(timeout);
    var fills = new Turns(runs, Optional.empty());
    for (int turn = 0; turn < runs; turn++) {
      try (Cluster cluster = cluster();
          S3Server store = startStore(cluster)) {
        startTiered(cluster, store, historyMib, localMib);
        fills.measure("fourth broker", new Subject("tiered", cluster), turn, () -> fill(cluster));
      }
      try (Cluster cluster = cluster()) {
        start(cluster);
        write(cluster, historyMib);
        fills.measure("fourth broker", new Subject("local", cluster), turn, () -> fill(cluster));
      }
    }
    fills.print();
    return 0;
  }

  private Cluster cluster() throws Exception {
    var cluster = new Cluster(Cluster.System.DURE, NODES, dir, false, Optional.empty());
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
    return cluster;
  }

  private static void start(Cluster cluster) throws Exception {
    cluster.startAll();
    new Workloads(cluster.clients(), List.of()).untilFirstAck(System.nanoTime(), "first");
  }

  private static void write(Cluster cluster, int mib, String... settings) throws Exception {
    var create = new ArrayList<>(List.of("create", TOPIC, "-p", "" + LoadTopic.PARTITIONS));
    create.add("-c=segment.bytes=" + SEGMENT_BYTES);
    List.of(settings).forEach(it -> create.add("-c=" + it));
    DureCommand.run(cluster, "topic", create.toArray(String[]::new));
    System.out.println("writing " + mib + " MiB");
    new EncodedLoads(cluster.clients(), cluster.pids())
        .produce(TOPIC, MAX_WRITE_SECONDS, (long) mib << 20, false);
  }

  private static S3Server startStore(Cluster cluster) throws IOException, InterruptedException {
    return S3Server.start(
        Path.of(System.getenv("DURE_HOME")),
        cluster.directory().resolve("s3"),
        FreePorts.next(S3Server.PORTS));
  }

  /** Writes the history, and waits until only about {@code localMib} of it are on the disks. */
  private static void startTiered(Cluster cluster, S3Server store, int mib, int localMib)
      throws Exception {
    cluster
        .withEnvironment(S3Server.ENVIRONMENT)
        .with("-c", "backup.url=s3://" + S3Server.BUCKET + "/bench")
        .with("-c", "backup.s3.endpoint.url=" + store.endpoint());
    // Only whole segments leave, so half of one remains on average.
    long localBytes = ((long) localMib << 20) / LoadTopic.PARTITIONS - SEGMENT_BYTES / 2;
    String limit = localBytes > 0 ? "local.retention.bytes=" + localBytes : "local.retention.ms=1";
    start(cluster);
    DureCommand.run(cluster, "backup", "create");
    write(cluster, mib, "remote.storage.enable=true", limit);
    DureCommand.run(cluster, "backup", "create");
    double mostMib = 1 + localMib + (localMib > 0 ? LoadTopic.PARTITIONS * SEGMENT_BYTES >> 21 : 0);
    try (Admin admin = cluster.clients().admin()) {
      var polling = new Polling("records to leave the disks", POLL_MS);
      for (int node = 1; node <= NODES; node++) {
        while (Clients.mibOn(admin, node, TOPIC) > mostMib) {
          polling.pause();
        }
      }
    }
    // The store's own writes must not disturb the turns.
    Leftovers.sync();
  }

  /** Measures from the launch of a fourth broker until it has its share, and no replica moves. */
  private static Figures fill(Cluster cluster) throws Exception {
    int share = NODES * LoadTopic.PARTITIONS / (NODES + 1);
    try (Admin admin = cluster.clients().admin(Map.of("retry.backoff.ms", POLL_MS))) {
      double localMib = Clients.mibOn(admin, 1, TOPIC);
      long startedNs = System.nanoTime();
      int node = cluster.join();
      var figures = new Figures();
      long inSync = 0;
      var polling = new Polling("the replicas of the new broker", POLL_MS);
      for (boolean moves = false; moves || inSync < share; polling.pause()) {
        inSync = inSyncOn(admin, node);
        moves = !admin.listPartitionReassignments().reassignments().get().isEmpty();
        double seconds = (System.nanoTime() - startedNs) / 1e9;
        figures.put("seconds", seconds);
        if (moves) {
          figures.values().putIfAbsent("until the first move", seconds);
        }
        if (inSync > 0) {
          figures.values().putIfAbsent("until " + inSync + " in sync", seconds);
        }
      }
      return figures
          .put("local MiB", localMib)
          .put("copied MiB", Clients.mibOn(admin, node, TOPIC));
    }
  }

  private static long inSyncOn(Admin admin, int node) throws Exception {
    return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().values().stream()
        .flatMap(it -> it.partitions().stream())
        .filter(it -> it.isr().stream().map(Node::id).anyMatch(id -> id == node))
        .count();
  }
}
