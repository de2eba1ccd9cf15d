package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares a cluster that has a backup in a directory with one that has none. The latter is also
 * the target of the restores and mirrors.
 *
 * <p>{@code ./dev bench backup} alternates between two clusters of three brokers. One has a backup
 * in a directory on the same disk, and takes a restore point every two seconds, also while it is
 * idle. {@code --what} selects the parts, and {@code --flame-graphs DIR} profiles the brokers in
 * the last turn of each.
 *
 * <ul>
 *   <li>{@code cpu}: The brokers' CPU time per GiB of pre-encoded requests, until a point has all
 *       of the records.
 *   <li>{@code restore}: A restore and a mirror without a rate limit copy that topic to the other
 *       cluster. The time runs from the creation of the topic until clients see all end offsets.
 *       The mirror's source shares the machine.
 *   <li>{@code latency}: The latency of acknowledgements at a fixed rate of requests.
 *   <li>{@code hold}: The time for which points hold the commits of four transactional producers,
 *       with 6 and with 1,000 partitions.
 * </ul>
 */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Measures the cost of a backup to a directory, and compares a restore with a mirror.")
final class Backups implements Callable<Integer> {
  enum Part {
    CPU,
    RESTORE,
    LATENCY,
    HOLD
  }

  private static final int NODES = 3;
  private static final int MAX_FILL_SECONDS = 60;
  private static final int POLL_MS = 20;

  @Option(names = "--what", split = ",", description = "Any of: ${COMPLETION-CANDIDATES}.")
  Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(names = "--mib", description = "MiB that a turn writes, restores and mirrors.")
  int mib = 512;

  @Option(names = "--warm", description = "Turns that are not counted.")
  int warm = 2;

  @Option(names = "--runs", description = "Counted turns.")
  int runs = 3;

  @Option(names = "--seconds", description = "Duration of a latency turn in seconds.")
  int seconds = 6;

  @Option(names = "--rate", description = "Requests per second in a latency turn.")
  int rate = 2_000;

  @Option(names = "--batch", description = "Records of 1 KB in each of these requests.")
  int batch = 15;

  @Option(names = "--interval-ms", description = "Interval between restore points.")
  int intervalMs = 2_000;

  @Option(names = "--points", description = "Points in each measurement of the hold.")
  int points = 7;

  @Option(names = "--partitions", description = "Partitions in the second of these.")
  int manyPartitions = 1_000;

  @Option(
      names = "--flame-graphs",
      description = "Profile the brokers in the last turns, into this directory.")
  Optional<Path> flameGraphs = Optional.empty();

  @Option(names = "--timeout", description = "Seconds after which the run fails.")
  int timeout = 600;

  @Option(names = "--dir", description = "Directory for broker data and the backup.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws Exception {
    Turns.limit(timeout);
    var costs = new Turns(runs, flameGraphs);
    var copies = new Turns(runs, flameGraphs);
    var holds = new Turns(runs, flameGraphs);
    try (Cluster backedUp = cluster()) {
      start(
          backedUp.with(
              "-c", "backup.url=" + url(backedUp), "-c", "backup.interval.ms=" + intervalMs));
      try (Cluster plain = cluster()) {
        start(plain);
        compare(new Subject("backup", backedUp), new Subject("none", plain), costs, copies);
      }
      if (parts.contains(Part.HOLD)) {
        for (int partitions : List.of(LoadTopic.PARTITIONS, manyPartitions)) {
          var subject = new Subject("backup", backedUp);
          holds.measure(
              "hold with " + partitions + " partitions",
              subject,
              runs - 1,
              () -> new CommitHolds(backedUp, intervalMs).measure(partitions, points));
        }
      }
    }
    List.of(costs, copies, holds).forEach(Turns::print);
    return 0;
  }

  private void compare(Subject backedUp, Subject plain, Turns costs, Turns copies)
      throws Exception {
    List<Subject> both = List.of(backedUp, plain);
    boolean writes = parts.contains(Part.CPU) || parts.contains(Part.RESTORE);
    for (int turn = -warm; writes && turn < runs; turn++) {
      String suffix = "-" + (warm + turn);
      for (Subject it : both) {
        costs.measure("write", it, turn, () -> write(it, it.name() + suffix, it == backedUp));
      }
      if (parts.contains(Part.RESTORE)) {
        copy(backedUp.cluster(), backedUp.name() + suffix, plain.cluster(), copies, turn);
      }
      for (Subject it : both) {
        it.cluster().clients().deleteTopic(it.name() + suffix);
      }
    }
    for (int turn = -warm; parts.contains(Part.LATENCY) && turn < runs; turn++) {
      for (Subject it : both) {
        costs.measure("latency", it, turn, () -> latency(it));
        // The rest of the upload must not disturb the other cluster's turn.
        DureCommand.run(backedUp.cluster(), "backup", "create");
      }
    }
  }

  /** The CPU time includes the upload of all records. */
  private Figures write(Subject subject, String topic, boolean hasBackup) throws Exception {
    Cluster cluster = subject.cluster();
    LoadTopic.create(cluster.clients(), topic);
    FreeMemory.prefault();
    double before = ProcStat.cpuSeconds(cluster.pids());
    Figures written = subject.encoded().produce(topic, MAX_FILL_SECONDS, (long) mib << 20, false);
    if (hasBackup) {
      DureCommand.run(cluster, "backup", "create");
    }
    double cpu = ProcStat.cpuSeconds(cluster.pids()) - before;
    return new Figures()
        .put("brokers CPU s/GiB", cpu / gib(ends(cluster, topic)))
        .put("MiB/s", written.values().getOrDefault(EncodedLoads.MIB_PER_SECOND, Double.NaN));
  }

  private Figures latency(Subject subject) throws Exception {
    var topic = LoadTopic.create(subject.cluster().clients(), "latency");
    long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    var producer = new PacedProducer(new Shape(batch, 1_024), rate);
    return new Figures().latencies(producer.runUntil(topic, () -> System.nanoTime() >= untilNs));
  }

  private void copy(Cluster source, String topic, Cluster target, Turns copies, int turn)
      throws Exception {
    Map<TopicPartition, Long> ends = ends(source, topic);
    String[] restore = {"restore", "--from", url(source), "--topic", topic, "--yes"};
    copies.measure(
        "copy",
        new Subject("restore", target),
        turn,
        () ->
            copy(
                target,
                topic,
                ends,
                new FutureTask<>(() -> {
                  DureCommand.run(target, "backup", restore);
                  return topic;
                })));
    target.clients().deleteTopic(topic);
    while (Files.exists(replica(target, topic))) {
      Thread.sleep(POLL_MS);
    }
    copies.measure(
        "copy",
        new Subject("mirror", target),
        turn,
        () ->
            copy(
                target,
                topic,
                ends,
                new FutureTask<>(() -> {
                  new DureMirror(topic, target).create(source);
                  return topic;
                })));
    DureCommand.run(target, "mirror", "delete", topic, "--erase-topics", "--yes");
  }

  /** Measures from the creation of the topic until clients can read all of it. */
  private static Figures copy(
      Cluster target, String topic, Map<TopicPartition, Long> ends, FutureTask<String> command)
      throws Exception {
    Map<String, Object> prompt =
        Map.of("retry.backoff.ms", POLL_MS, "retry.backoff.max.ms", POLL_MS);
    FreeMemory.prefault();
    try (Admin admin = target.clients().admin(prompt)) {
      double before = ProcStat.cpuSeconds(target.pids());
      Thread.ofPlatform().daemon().start(command);
      while (!Files.exists(replica(target, topic))) {
        pause(command);
      }
      long startedNs = System.nanoTime();
      while (!hasEnds(admin, topic, ends)) {
        pause(command);
      }
      double elapsed = (System.nanoTime() - startedNs) / 1e9;
      double cpu = ProcStat.cpuSeconds(target.pids()) - before;
      command.get();
      return new Figures()
          .put("MiB/s", 1_024 * gib(ends) / elapsed)
          .put("target CPU s/GiB", cpu / gib(ends));
    }
  }

  private static Path replica(Cluster cluster, String topic) {
    return cluster.directory().resolve("node-1").resolve(topic + "-0");
  }

  /** Throws if the command has failed. */
  private static void pause(FutureTask<String> command) throws Exception {
    if (command.isDone()) {
      command.get();
    }
    Thread.sleep(POLL_MS);
  }

  private static boolean hasEnds(Admin admin, String topic, Map<TopicPartition, Long> ends)
      throws Exception {
    try {
      return Backlog.ends(admin, topic, LoadTopic.PARTITIONS).equals(ends);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RetriableException) {
        return false;
      }
      throw e;
    }
  }

  private static Map<TopicPartition, Long> ends(Cluster cluster, String topic) throws Exception {
    try (Admin admin = cluster.clients().admin()) {
      return Backlog.ends(admin, topic, LoadTopic.PARTITIONS);
    }
  }

  private static double gib(Map<TopicPartition, Long> ends) {
    return Backlog.gib(ends.values().stream().mapToLong(Long::longValue).sum());
  }

  private static String url(Cluster cluster) {
    return "file://" + cluster.directory().toAbsolutePath().resolve("backup");
  }

  private Cluster cluster() throws IOException {
    var cluster = new Cluster(Cluster.System.DURE, NODES, dir, false, Optional.empty());
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
    return cluster;
  }

  private static void start(Cluster cluster) throws Exception {
    cluster.startAll();
    new Workloads(cluster.clients(), List.of()).untilFirstAck(System.nanoTime(), "first");
  }
}
