package io.dure.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/** Restores a topic to whose partitions each point has added one small record. */
record QuietRestore(int partitions, int points) {
  private static final String TOPIC = "quiet";
  private static final String PREFIX = "source";
  private static final int INTERVAL_MS = 1_000;

  /** With default settings, at most an hour's points follow the last sweep. */
  private static final int POINTS_PER_HOUR = 12;

  private static final int POINTS_PER_REPORT = 20;

  /**
   * Puts the backup into the store, and returns the number of its objects. The source writes to a
   * directory, because that needs a fraction of the CPU time of as many requests.
   *
   * @param parent the directory for the source's files
   * @param kept the directory that keeps backups between runs
   */
  long prepare(StoreProcess store, Path parent, Optional<Path> kept) throws Exception {
    Optional<Path> earlier = kept.map(it -> it.resolve("quiet-" + partitions + "-" + points));
    if (earlier.filter(Files::exists).isPresent()) {
      System.out.println("using the backup in " + earlier.get());
      return store.load(PREFIX, earlier.get());
    }
    try (var source = new BackedUpCluster(parent)) {
      Path backup = source.brokers().directory().toAbsolutePath().resolve("backup");
      takePoints(source, backup);
      source.brokers().killAll();
      if (earlier.isPresent()) {
        keep(backup, earlier.get());
      }
      return store.load(PREFIX, backup);
    }
  }

  /** The pauses between sweeps follow the interval, so a short one stands for the passing hours. */
  private void takePoints(BackedUpCluster source, Path backup) throws Exception {
    source
        .brokers()
        .withQuickCompiler()
        .with("-c", "backup.url=file://" + backup)
        .with("-c", "backup.interval.ms=" + INTERVAL_MS);
    source.start();
    source.create(new NewTopic(TOPIC, partitions, (short) BackedUpCluster.NODES));
    var writes = new FirstWrites(source.brokers(), TOPIC, partitions);
    long startedNs = System.nanoTime();
    for (int point = 1; point <= points; point++) {
      writes.writeToAll();
      source.takePoint();
      if (point == points - POINTS_PER_HOUR) {
        source.awaitSweep();
      }
      if (point % POINTS_PER_REPORT == 0) {
        System.out.printf("%d points after %.0f s%n", point, (System.nanoTime() - startedNs) / 1e9);
      }
    }
  }

  /** The copy gets its name last, so that an interrupted run leaves no partial backup there. */
  private static void keep(Path backup, Path target) throws Exception {
    Path partial = Path.of(target + ".partial");
    Leftovers.delete(partial);
    Files.createDirectories(partial);
    try (Stream<Path> files = Files.walk(backup)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, partial.resolve(backup.relativize(file)));
      }
    }
    Files.move(partial, target);
  }

  /** Measures from the launch of the command until it reports that the restore is complete. */
  Figures restore(BackedUpCluster target, StoreProcess store) throws Exception {
    StoreProcess.Usage before = store.usage();
    var meter = new CpuMeter(target.brokers().pids());
    target.restore(PREFIX);
    CpuMeter.Usage cpu = meter.read();
    var figures = new Figures().put("seconds", cpu.elapsed()).put("brokers CPU s", cpu.brokers());
    return store.usage().since(before).addTo(figures, "", 1);
  }

  /** Throws unless a consumer receives one record for each partition and point. */
  void verify(BackedUpCluster target) {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(it -> new TopicPartition(TOPIC, it)).toList();
    try (var consumer = target.clients().consumer()) {
      consumer.assign(all);
      consumer
          .endOffsets(all)
          .forEach((partition, end) -> {
            if (end != points) {
              throw new IllegalStateException(partition + " ends at " + end + ", not at " + points);
            }
          });
      for (long left = (long) partitions * points; left > 0; ) {
        int count = consumer.poll(Duration.ofSeconds(30)).count();
        if (count == 0) {
          throw new IllegalStateException(left + " restored records did not arrive");
        }
        left -= count;
      }
    }
  }
}
