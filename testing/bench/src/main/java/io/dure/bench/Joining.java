package io.dure.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how a fourth broker takes its share from three, and how it is emptied again.
 *
 * <p>The times begin when the cluster lists the new broker, and when it is decommissioned. Kafka is
 * given an unthrottled reassignment of as many replicas at these moments. Each turn has new
 * clusters, and needs four times {@code --mib} of disk.
 */
@Command(
    name = "join",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the time in which a fourth broker is filled, and emptied again.")
final class Joining implements Callable<Integer> {
  private static final String RECORDS = "records";
  private static final int RECORD_PARTITIONS = 12;
  private static final int NODES = 3;
  private static final int TOPICS_PER_REQUEST = 1_000;

  @Option(
      names = "--systems",
      split = ",",
      description = "dure, kafka, or NAME=DIR for another built checkout.")
  List<String> systems = List.of("dure");

  @Option(names = "--topics", description = "Empty topics with one partition.")
  int topics;

  @Option(names = "--mib", description = "MiB of records in a topic with 12 partitions.")
  int mib;

  @Option(names = "--tiered", description = "Makes that topic tiered, and uploads it first.")
  boolean isTiered;

  @Option(names = "--load", description = "Records of 1 KB per second that are produced meanwhile.")
  int load;

  @Option(names = "--settle", description = "Seconds before the join, in which sizes are reported.")
  int settleSeconds = 12;

  @Option(names = "--runs", description = "Counted turns.")
  int runs = 1;

  @Option(names = "--timeout", description = "Seconds after which the run fails.")
  int timeout = 1_800;

  @Option(names = "--dir", description = "Directory for broker data and the store.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws Exception {
    Turns.limit(timeout);
    var turns = new Turns(runs, Optional.empty());
    for (int turn = 0; turn < runs; turn++) {
      for (String system : systems) {
        try (Cluster cluster = cluster(system)) {
          Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
          fill(cluster);
          measure(new Subject(system.split("=", 2)[0], cluster), turns, turn);
        }
      }
    }
    turns.print();
    return 0;
  }

  private Cluster cluster(String system) throws Exception {
    String home = system.contains("=") ? system.split("=", 2)[1] : System.getenv("DURE_HOME");
    var kind = system.equals("kafka") ? Cluster.System.KAFKA : Cluster.System.DURE;
    var cluster = new Cluster(kind, NODES, dir, false, Optional.empty(), home);
    if (load > 0) {
      cluster.withSetting("log.retention.check.interval.ms=1000");
    }
    return isTiered
        ? cluster.with("-c", "backup.url=" + cluster.directory().resolve("store").toUri())
        : cluster;
  }

  private void fill(Cluster cluster) throws Exception {
    cluster.prepare();
    cluster.startAll();
    Clients clients = cluster.clients();
    if (Double.isNaN(new Workloads(clients, List.of()).untilFirstAck(System.nanoTime(), "first"))) {
      throw new IllegalStateException("the brokers have not started");
    }
    try (Admin admin = clients.admin()) {
      Clients.erase(admin, "first");
      for (int from = 0; from < topics; from += TOPICS_PER_REQUEST) {
        List<NewTopic> some =
            IntStream.range(from, Math.min(topics, from + TOPICS_PER_REQUEST))
                .mapToObj(i -> new NewTopic("small-" + i, 1, (short) NODES))
                .toList();
        create(admin, some);
      }
    }
    if (mib > 0) {
      clients.createTopic(RECORDS, RECORD_PARTITIONS);
      if (isTiered) {
        DureCommand.run(cluster, "backup", "create");
        clients.configureTopic(
            RECORDS, Map.of("remote.storage.enable", "true", "local.retention.ms", "86400000"));
      }
      var _ = new Backlog(clients, RECORDS, RECORD_PARTITIONS, mib);
      if (isTiered) {
        DureCommand.run(cluster, "backup", "create");
      }
    }
    Leftovers.sync();
  }

  /** A request that the client has repeated finds its own topics. */
  private static void create(Admin admin, List<NewTopic> topics) throws Exception {
    for (KafkaFuture<Void> created : admin.createTopics(topics).values().values()) {
      try {
        created.get();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof TopicExistsException)) {
          throw e;
        }
      }
    }
  }

  private void measure(Subject subject, Turns turns, int turn) throws Exception {
    Cluster cluster = subject.cluster();
    try (var producer = new DelayWatch(cluster.clients(), load);
        var moves = new BrokerMoves(cluster)) {
      Thread.sleep(settleSeconds * 1_000L);
      if (load > 0) {
        turns.record("before", subject, turn, producer.drain(new Figures()));
      }
      int node = cluster.join();
      moves.awaitListed(node);
      System.out.println("broker " + node + " has joined");
      for (boolean joins : List.of(true, false)) {
        var meter = new CpuMeter(cluster.pids());
        if (joins) {
          moves.fill(node);
        } else {
          moves.empty(node);
        }
        CpuMeter.Usage usage = meter.read();
        var figures =
            new Figures().put("seconds", usage.elapsed()).put("brokers CPU s", usage.brokers());
        if (joins && mib > 0) {
          figures.put("copied MiB", moves.mibOn(node, RECORDS));
        }
        turns.record(joins ? "join" : "decommission", subject, turn, producer.drain(figures));
      }
    }
  }
}
