package io.dure.bench;

import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares a mirror with MirrorMaker 2, between the same two brokers.
 *
 * <p>The source is Apache Kafka, the target is Dure, and {@code mirrormaker/pom.xml} specifies the
 * release of MirrorMaker 2. Each copier has its own topic, and is suspended while a backlog is
 * written to it. The run fails unless every record of a backlog arrives once and in order. It warms
 * up for a fixed number of turns and reports the compilers' share of the CPU time. It needs 12 GiB
 * of disk space, and stops after {@code --timeout} seconds.
 */
@Command(
    name = "mirror",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Compares a mirror with MirrorMaker 2 while they copy from Apache Kafka to Dure.")
final class Mirroring implements Callable<Integer> {
  private static final int PARTITIONS = 6;
  private static final int LAG_RATE = 5_000;
  private static final int POLL_MS = 20;

  @Option(names = "--mib", description = "Size of each backlog in MiB.")
  int mib = 512;

  @Option(names = "--warm", description = "Catch-up turns of each copier that are not counted.")
  int warm = 2;

  @Option(names = "--runs", description = "Counted turns of each copier.")
  int runs = 3;

  @Option(names = "--seconds", description = "Duration of a lag turn in seconds.")
  int seconds = 8;

  @Option(names = "--partitions", description = "Partitions in the second memory measurement.")
  int manyPartitions = 1_000;

  @Option(names = "--timeout", description = "Seconds after which the run fails.")
  int timeout = 600;

  @Option(names = "--dir", description = "Directory for broker data.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  private final Map<String, Map<String, List<Map<String, Double>>>> results = new LinkedHashMap<>();

  @Override
  public Integer call() throws Exception {
    Thread.ofPlatform().daemon().start(this::exitAfterTimeout);
    try (Cluster source = start(Cluster.System.KAFKA)) {
      compare(source);
      for (int partitions : List.of(PARTITIONS, manyPartitions)) {
        memory(source, partitions);
      }
    }
    return 0;
  }

  private void compare(Cluster source) throws Exception {
    try (Cluster target = start(Cluster.System.DURE)) {
      var mirror = new DureMirror("mirror", target);
      source.clients().createTopic(mirror.name(), PARTITIONS);
      source.clients().createTopic(MirrorMaker.TOPIC, PARTITIONS);
      mirror.create(source);
      try (var mirrorMaker = new MirrorMaker(source, target)) {
        List<Copier> copiers = List.of(mirror, mirrorMaker);
        for (Copier copier : copiers) {
          // The copier has started once a first backlog has arrived.
          var first = new Backlog(source.clients(), copier.name(), PARTITIONS, 1);
          awaitTopic(target, copier);
          first.verify(target.clients());
        }
        for (int turn = -warm; turn < runs; turn++) {
          for (Copier copier : copiers) {
            add(turn < 0 ? "warm-up" : "catch-up", copier, catchUp(source, target, copier));
          }
        }
        for (int turn = 0; turn < runs; turn++) {
          for (Copier copier : copiers) {
            add("lag at 5,000 records/s", copier, lag(source, target, copier));
          }
        }
      }
    }
    results.remove("warm-up");
    Report.print(results);
  }

  private Figures catchUp(Cluster source, Cluster target, Copier copier) throws Exception {
    copier.suspend();
    var backlog = new Backlog(source.clients(), copier.name(), PARTITIONS, mib);
    new ProcessBuilder("sync").start().waitFor();
    FreeMemory.prefault();
    List<Long> pids = Stream.concat(target.pids().stream(), copier.pids().stream()).toList();
    Figures figures = WarmTurn.measureOnce(pids, () -> copy(source, target, copier, backlog));
    backlog.verify(target.clients());
    return figures;
  }

  /** Measures the rate from the first records that arrive, and CPU time from the resumption. */
  private static Figures copy(Cluster source, Cluster target, Copier copier, Backlog backlog)
      throws Exception {
    try (Admin admin = target.clients().admin()) {
      long before = backlog.copied(admin);
      double sourceCpu = ProcStat.cpuSeconds(source.pids());
      double targetCpu = ProcStat.cpuSeconds(target.pids());
      double ownCpu = ProcStat.cpuSeconds(copier.pids());
      // Copying starts before the command that resumes it has exited.
      var resumed =
          new FutureTask<>(() -> {
            copier.resume();
            return copier;
          });
      Thread.ofPlatform().daemon().start(resumed);
      long first = awaitCopied(admin, backlog, before + 1);
      long startedNs = System.nanoTime();
      long last = awaitCopied(admin, backlog, backlog.records());
      double elapsed = (System.nanoTime() - startedNs) / 1e9;
      double gib = Backlog.gib(last - before);
      double inTarget = (ProcStat.cpuSeconds(target.pids()) - targetCpu) / gib;
      double own = (ProcStat.cpuSeconds(copier.pids()) - ownCpu) / gib;
      double inSource = (ProcStat.cpuSeconds(source.pids()) - sourceCpu) / gib;
      resumed.get();
      return new Figures()
          .put("MiB/s", Backlog.gib(last - first) * 1_024 / elapsed)
          .put("CPU s/GiB, target and copier", inTarget + own)
          .put("CPU s/GiB, target", inTarget)
          .put("CPU s/GiB, copier's process", own)
          .put("CPU s/GiB, source", inSource);
    }
  }

  private Figures lag(Cluster source, Cluster target, Copier copier) throws Exception {
    Figures figures =
        new Workloads(source.clients(), List.of())
            .endToEnd(copier.name(), PARTITIONS, LAG_RATE, seconds, target.clients());
    figures.values().remove("brokers CPU us/record");
    // A further backlog has the source's offsets only if every record before it was copied once.
    new Backlog(source.clients(), copier.name(), PARTITIONS, 1).verify(target.clients());
    return figures;
  }

  /** Uses a new target, because a broker keeps the memory that earlier turns have touched. */
  private void memory(Cluster source, int partitions) throws Exception {
    String topic = "memory-" + partitions;
    var backlog = new Backlog(source.clients(), topic, partitions, mib);
    String console = "127.0.0.1:" + FreePorts.next(1).getFirst();
    try (Cluster target = start(Cluster.System.DURE, "--console", console)) {
      var mirror = new DureMirror(topic, target);
      mirror.create(source);
      awaitTopic(target, mirror);
      Figures figures = MirrorMemory.measure(target, console, backlog);
      backlog.verify(target.clients());
      add("memory with " + partitions + " partitions", mirror, figures);
    }
  }

  private static long awaitCopied(Admin target, Backlog backlog, long records) throws Exception {
    long copied;
    while ((copied = backlog.copied(target)) < records) {
      Thread.sleep(POLL_MS);
    }
    return copied;
  }

  private static void awaitTopic(Cluster target, Copier copier) throws Exception {
    try (Admin admin = target.clients().admin()) {
      while (!admin.listTopics().names().get().contains(copier.name())) {
        var _ = copier.pids(); // throws if the copier has exited
        Thread.sleep(5L * POLL_MS);
      }
    }
  }

  private void add(String measurement, Copier copier, Figures figures) {
    System.out.println(copier.name() + "  " + measurement + ": " + Report.format(figures.values()));
    results
        .computeIfAbsent(measurement, _ -> new LinkedHashMap<>())
        .computeIfAbsent(copier.name(), _ -> new ArrayList<>())
        .add(figures.values());
  }

  private Cluster start(Cluster.System system, String... options) throws Exception {
    Cluster cluster = new Cluster(system, 1, dir, false, Optional.empty()).with(options);
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
    cluster.prepare();
    cluster.startAll();
    new Workloads(cluster.clients(), List.of()).untilFirstAck(System.nanoTime(), "first");
    return cluster;
  }

  private void exitAfterTimeout() {
    try {
      TimeUnit.SECONDS.sleep(timeout);
    } catch (InterruptedException e) {
      return;
    }
    System.err.println("The run did not finish within " + timeout + " s. See --timeout.");
    System.exit(1);
  }
}
