package io.dure.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures backups and tiered topics in a store that has the latency and bandwidth of S3.
 *
 * <ul>
 *   <li>{@code read} ({@code --read-mib}, {@code --warm}, {@code --runs}) has two partitions on one
 *       broker. They have no followers, which take no part in a read. The run fails unless the
 *       consumer receives all records.
 *   <li>{@code latency} (also {@code --rate}) is prepared like {@code read}. A producer then sends
 *       single records to another topic: alone, beside the consumer of remote records, and beside
 *       that consumer with a limit of 30 MiB/s. It runs only when selected. The run fails unless
 *       all records are acknowledged.
 *   <li>In {@code quiet} ({@code --partitions}, {@code --points}), the source runs without the
 *       optimizing compiler and writes its backup to a directory, which is then copied into the
 *       store. {@code --prepared DIR} keeps that backup for later runs; delete it when the stored
 *       objects change. The run fails unless a consumer receives one record for each partition and
 *       point.
 *   <li>In {@code history} ({@code --history-mib}, {@code --local-mib}), the source writes one
 *       replica, and adds the followers after the history has left its disks. The run fails unless
 *       the first, middle and last record of each partition equal the source's.
 *   <li>In {@code idle} ({@code --partitions}, {@code --idle-points}, {@code --interval-ms}), the
 *       brokers run without the optimizing compiler. The same topic is counted before and after it
 *       becomes tiered. The run fails unless all records leave the disks.
 * </ul>
 *
 * <p>In {@code read}, {@code % from the store} and {@code % from the disk} show whether a cache has
 * served the records. If {@code idle} reports fewer sweeps than points, the machine was too slow
 * for {@code --interval-ms}.
 */
@Command(
    name = "store",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures remote reads, restores and idle points with a model of Amazon S3.")
final class DistantStore implements Callable<Integer> {
  enum Part {
    READ,
    LATENCY,
    QUIET,
    HISTORY,
    IDLE
  }

  @Option(names = "--what", split = ",", description = "Any of: ${COMPLETION-CANDIDATES}.")
  Set<Part> parts = EnumSet.complementOf(EnumSet.of(Part.LATENCY));

  @Option(names = "--latency-ms", description = "The store's delay of each request.")
  int latencyMs = 30;

  @Option(names = "--connection-mb", description = "The store's MB/s on each connection.")
  int connectionMb = 80;

  @Option(names = "--read-mib", description = "read, latency: MiB in the partition.")
  int readMib = 1_024;

  @Option(names = "--warm", description = "read, latency: turns that are not counted.")
  int warm = 5;

  @Option(names = "--runs", description = "read, latency: counted turns.")
  int runs = 3;

  @Option(names = "--rate", description = "latency: records of 1 KB per second.")
  int rate = 2_000;

  @Option(names = "--partitions", description = "quiet, idle: partitions.")
  int partitions = 1_000;

  @Option(names = "--points", description = "quiet: points with a record in each partition.")
  int points = 200;

  @Option(
      names = "--prepared",
      description = "quiet: keep the backup in this directory, and use it again in later runs.")
  Optional<Path> prepared = Optional.empty();

  @Option(names = "--history-mib", split = ",", description = "history: MiB in each backup.")
  List<Integer> historyMib = List.of(10_240, 1_024);

  @Option(names = "--local-mib", description = "history: MiB of these that stay on the disks.")
  int localMib = 200;

  @Option(names = "--interval-ms", description = "idle: interval between restore points.")
  int intervalMs = 2_000;

  @Option(names = "--idle-points", description = "idle: points that are counted.")
  int idlePoints = 12;

  @Option(
      names = "--flame-graphs",
      description = "Profile the brokers in the restores and last turns, into this directory.")
  Optional<Path> flameGraphs = Optional.empty();

  @Option(names = "--timeout", description = "Seconds after which the run fails.")
  int timeout = 1_800;

  @Option(names = "--dir", description = "Directory for broker data.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = "--store-dir",
      description = "Directory for the store, and for the cluster that prepares quiet.")
  Path storeDir = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws Exception {
    Turns.limit(timeout);
    checkSpace();
    for (Part part : parts) {
      long startedNs = System.nanoTime();
      Turns turns =
          switch (part) {
            case READ, LATENCY -> read(part);
            case QUIET -> restoreQuiet();
            case HISTORY -> restoreHistories();
            case IDLE -> countIdle();
          };
      turns.print();
      System.out.printf(
          "%n%s took %.0f s%n%n",
          part.name().toLowerCase(Locale.ROOT), (System.nanoTime() - startedNs) / 1e9);
    }
    return 0;
  }

  /** The source's disks and the store can each have all records, and may share a file system. */
  private void checkSpace() throws IOException {
    long mib = parts.contains(Part.READ) || parts.contains(Part.LATENCY) ? 2L * readMib : 0;
    if (parts.contains(Part.HISTORY)) {
      mib = Math.max(mib, Collections.max(historyMib));
    }
    boolean isShared = Files.getFileStore(dir).equals(Files.getFileStore(storeDir));
    long neededMib = isShared ? 2 * mib : mib;
    for (Path each : List.of(dir, storeDir)) {
      long freeMib = Files.getFileStore(each).getUsableSpace() >> 20;
      if (freeMib < neededMib) {
        throw new IOException(
            "%s has %d MiB free, but the run needs %d MiB. See --dir and --store-dir."
                .formatted(each, freeMib, neededMib));
      }
    }
  }

  private Turns read(Part part) throws Exception {
    var turns = new Turns(runs, flameGraphs);
    try (StoreProcess store = startStore();
        var cluster = new BackedUpCluster(dir, store, "reads")) {
      var reads = new RemoteReads(cluster, store);
      reads.prepare(readMib);
      slowDown(store);
      for (int turn = -warm; turn < runs; turn++) {
        if (part == Part.READ) {
          reads.measureRates(turns, turn);
        } else {
          reads.measureLatencies(turns, turn, rate);
        }
      }
    }
    return turns;
  }

  private Turns restoreQuiet() throws Exception {
    var turns = new Turns(1, flameGraphs);
    var quiet = new QuietRestore(partitions, points);
    try (StoreProcess store = startStore()) {
      long objects = quiet.prepare(store, storeDir, prepared);
      slowDown(store);
      try (var target = new BackedUpCluster(dir, store, "target")) {
        target.start();
        turns.measure(
            "quiet",
            target.as("restore"),
            0,
            () -> quiet.restore(target, store).put("objects", objects));
        quiet.verify(target);
      }
    }
    return turns;
  }

  private Turns restoreHistories() throws Exception {
    var turns = new Turns(1, flameGraphs);
    for (int mib : historyMib) {
      try (StoreProcess store = startStore()) {
        var history = HistoryRestore.prepare(store, dir, mib, localMib);
        slowDown(store);
        try (var target = new BackedUpCluster(dir, store, "target")) {
          target.start();
          turns.measure("history", target.as(mib + " MiB"), 0, () -> history.restore(target));
        }
      }
    }
    return turns;
  }

  private Turns countIdle() throws Exception {
    var turns = new Turns(1, Optional.empty());
    try (StoreProcess store = startStore();
        var cluster = new BackedUpCluster(dir, store, "idle")) {
      var idle = new IdlePoints(cluster, store);
      idle.prepare(partitions, intervalMs);
      slowDown(store);
      turns.measure("idle", cluster.as("not tiered"), 0, () -> idle.count(idlePoints));
      store.setSpeed(0, Long.MAX_VALUE);
      idle.enableTiering();
      slowDown(store);
      turns.measure("idle", cluster.as("tiered"), 0, () -> idle.count(idlePoints));
    }
    return turns;
  }

  /** Starts a store, whose files are also deleted if the run is interrupted. */
  private StoreProcess startStore() throws IOException {
    var store = new StoreProcess(storeDir);
    Runnable abandon =
        () -> {
          try {
            store.close();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(abandon));
    return store;
  }

  private void slowDown(StoreProcess store) throws IOException {
    store.setSpeed(latencyMs, connectionMb * 1_000_000L);
  }
}
