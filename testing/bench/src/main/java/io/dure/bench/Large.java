package io.dure.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures brokers that hold much data, with cold caches and a small heap.
 *
 * <p>The broker is restarted, and its files are evicted from the page cache, before each part.
 *
 * <ul>
 *   <li>{@code commands} and {@code console} run the read-only commands and pages in turn.
 *   <li>In {@code readers}, 100 connections fetch 1 MiB at random offsets. {@code lookups} looks up
 *       a random time in each partition.
 *   <li>{@code restart} lasts until each partition has acknowledged a record.
 *   <li>In {@code expiry}, a lower retention deletes half of the segments beside a producer.
 *   <li>In {@code failover}, one of three brokers is killed, gets an unreplicated batch in each
 *       log, and returns.
 *   <li>In {@code compaction}, Dure and Kafka compact two large segments.
 * </ul>
 *
 * <p>{@code LoopAgent} attaches to the started broker, and instruments {@code EventLoop}, {@code
 * OpenFile} and {@code FileDisk}. The run prints the most frequent stacks of long turns, index
 * reads and frees. {@code --flame-graphs DIR} profiles all parts except {@code restart} and {@code
 * failover}.
 *
 * <ul>
 *   <li>{@code longest turn CPU ms}: The thread's CPU time between the starts of two turns, without
 *       the agent's own work.
 *   <li>{@code index reads on loops}: Reads of an index file during which the thread's {@code
 *       read_bytes} in {@code /proc} grew.
 *   <li>{@code frees on loops}: Deletions, replacements and truncations of segments and indexes,
 *       and closes of deleted ones. Linked files count too.
 *   <li>{@code MiB read on loops}: All {@code read_bytes} of the event loops, including the
 *       readahead that they start.
 *   <li>{@code written MiB}: The process's {@code write_bytes}, including temporary files that
 *       never reach the device.
 *   <li>{@code extra space MiB}: The peak growth of the partition's files, including deleted ones
 *       that are open, sampled about ten times a second.
 * </ul>
 */
@Command(
    name = "large",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures brokers that hold much data.")
final class Large implements Callable<Integer> {
  static final double MIB = 1 << 20;
  private static final int HEAP_MIB = 256;

  /** 40% of the Helm chart's memory limit. */
  private static final int CHART_HEAP_MIB = 819;

  enum Part {
    COMMANDS,
    CONSOLE,
    READERS,
    LOOKUPS,
    RESTART,
    EXPIRY,
    FAILOVER,
    COMPACTION,
    HISTORY
  }

  @Option(names = "--what", split = ",", description = "The parts to run.")
  Set<Part> what = EnumSet.allOf(Part.class);

  @Option(names = "--gib", description = "Size of the topic of linked segments.")
  int gib = 1_024;

  @Option(names = "--partitions", description = "Its number of partitions.")
  int partitions = 1_000;

  @Option(names = "--segments", description = "Closed segments in each of them.")
  int segments = 4;

  @Option(names = "--originals", description = "Partitions whose segments are really written.")
  int originals = 4;

  @Option(names = "--readers", description = "Readers at random offsets.")
  int readers = 100;

  @Option(names = "--seconds", description = "Duration of the readers, and of the lookups by time.")
  int seconds = 10;

  @Option(names = "--failover-mib", description = "Size of the logs on each of three brokers.")
  long failoverMib = 10_240;

  @Option(names = "--runs", description = "Failovers with empty logs, and with large ones.")
  int runs = 3;

  @Option(names = "--compaction-mib", description = "Size of the log that is compacted.")
  int compactionMib = 2_048;

  @Option(names = "--segment-mib", description = "Size of its segments.")
  int segmentMib = 1_024;

  @Option(names = "--keys", description = "Its number of distinct keys.")
  int keys = 10_000_000;

  @Option(names = "--objects", description = "Objects of the tiered partition.")
  int objects = 105_000;

  @Option(names = "--tree", description = "Working tree whose Dure is measured.")
  String tree = System.getenv("DURE_HOME");

  @Option(names = "--dir", description = "Parent of the data directories.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = "--flame-graphs",
      paramLabel = "DIR",
      description = "Writes profiles of the brokers.")
  Optional<Path> flameGraphs = Optional.empty();

  @Option(names = "--timeout", description = "Time limit of the run in seconds.")
  int timeout = 1_800;

  @Override
  public Integer call() throws Exception {
    Turns.limit(timeout);
    if (!Collections.disjoint(what, EnumSet.range(Part.COMMANDS, Part.EXPIRY))) {
      linked();
    }
    if (what.contains(Part.FAILOVER)) {
      failover();
    }
    if (what.contains(Part.COMPACTION)) {
      compaction();
    }
    if (what.contains(Part.HISTORY)) {
      LargeHistory.compare(objects, dir);
    }
    return 0;
  }

  private void linked() throws Exception {
    var turns = new Turns(1, flameGraphs);
    try (Cluster cluster = cluster(Cluster.System.DURE, 1).withHeapMib(HEAP_MIB)) {
      start(cluster);
      var topic = new LinkedTopic(cluster, partitions, segments, (long) gib << 30);
      topic.create(Math.min(originals, partitions));
      var loads = new LinkedLoads(cluster, topic);
      var views = new ReadOnlyViews(cluster, topic);
      Map<Part, Callable<Figures>> parts = new EnumMap<>(Part.class);
      parts.put(Part.COMMANDS, views::commands);
      parts.put(Part.CONSOLE, views::console);
      parts.put(Part.READERS, () -> loads.readers(readers, seconds));
      parts.put(Part.LOOKUPS, () -> loads.lookups(seconds));
      parts.put(Part.RESTART, loads::restarts);
      parts.put(Part.EXPIRY, loads::expiry);
      parts.keySet().retainAll(what);
      for (var part : parts.entrySet()) {
        topic.stop();
        topic.startCold();
        String name = part.getKey().name().toLowerCase(Locale.ROOT);
        var subject = new Subject("dure", cluster);
        if (part.getKey() == Part.RESTART) {
          turns.record(name, subject, 0, part.getValue().call());
        } else {
          turns.measure(name, subject, 0, probed(cluster, part.getValue()));
        }
      }
      turns.print();
      views.requireSuccess();
    }
  }

  private static Callable<Figures> probed(Cluster cluster, Callable<Figures> load)
      throws Exception {
    var probe = new LoopProbe(cluster, 1);
    return () -> {
      try {
        return probe
            .addTo(load.call())
            .put("open files", (double) ProcStat.openFiles(cluster.pids()));
      } catch (Exception e) {
        throw new IOException("the broker's log ends with:\n" + cluster.process(1).logTail(), e);
      }
    };
  }

  private void failover() throws Exception {
    var turns = new Turns(runs, Optional.empty());
    try (Cluster large = cluster(Cluster.System.DURE, 3).withHeapMib(HEAP_MIB)) {
      failover(turns, new Subject("large", large), failoverMib);
    }
    try (Cluster empty = cluster(Cluster.System.DURE, 3).withHeapMib(HEAP_MIB)) {
      failover(turns, new Subject("empty", empty), 0);
    }
    turns.print();
  }

  private void failover(Turns turns, Subject subject, long mib) throws Exception {
    start(subject.cluster());
    var leader = new DivergedLeader(subject.cluster(), mib << 20);
    for (int turn = 0; turn < runs; turn++) {
      turns.record("failover", subject, turn, leader.killAndReturn());
    }
  }

  private void compaction() throws Exception {
    var turns = new Turns(1, flameGraphs);
    for (Cluster.System system : Cluster.System.values()) {
      try (Cluster cluster = cluster(system, 1).withHeapMib(CHART_HEAP_MIB)) {
        start(
            cluster.withSetting("num.network.threads=8").withSetting("log.cleaner.backoff.ms=100"));
        var log = new ManyKeys(cluster, keys);
        log.write(Math.ceilDiv(compactionMib, segmentMib), segmentMib << 20);
        turns.measure(
            "compaction",
            new Subject(system.name().toLowerCase(Locale.ROOT), cluster),
            0,
            log::compact);
        log.verify();
      }
    }
    turns.print();
  }

  private Cluster cluster(Cluster.System system, int nodes) throws IOException {
    var cluster = new Cluster(system, nodes, dir, false, Optional.empty(), tree);
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
    return cluster;
  }

  private static void start(Cluster cluster) throws Exception {
    cluster.prepare();
    cluster.startAll();
    new Workloads(cluster.clients(), List.of()).untilFirstAck(System.nanoTime(), "first");
  }
}
