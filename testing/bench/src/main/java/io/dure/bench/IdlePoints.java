package io.dure.bench;

import static io.dure.bench.BackedUpCluster.sweptMs;

import io.dure.model.BackupStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/** Counts the requests of a cluster whose partitions have records, but receive no new ones. */
record IdlePoints(BackedUpCluster cluster, StoreProcess store) {
  private static final String TOPIC = "idle";

  private static final int RETAINED_POINTS = 10;

  /** Starts the cluster, and waits until points expire, as they do in any older backup. */
  void prepare(int partitions, int intervalMs) throws Exception {
    cluster
        .brokers()
        .withQuickCompiler()
        .with("-c", "backup.interval.ms=" + intervalMs)
        .with("-c", "backup.retention.ms=" + (long) RETAINED_POINTS * intervalMs);
    cluster.start();
    cluster.create(new NewTopic(TOPIC, partitions, (short) BackedUpCluster.NODES));
    new FirstWrites(cluster.brokers(), TOPIC, partitions).writeToAll();
    awaitExpiry();
  }

  /** Moves all records to the store, where they expire after a year. */
  void enableTiering() throws Exception {
    Map<String, String> settings =
        Map.of(
            "remote.storage.enable", "true",
            "local.retention.ms", "1",
            "retention.ms", "" + Duration.ofDays(365).toMillis());
    cluster.clients().configure(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), settings);
    cluster.awaitOffload(TOPIC, 0);
    awaitExpiry();
  }

  /** Waits until all points from before this call have expired. */
  private void awaitExpiry() throws Exception {
    long nowMs = System.currentTimeMillis();
    cluster.await(status -> status.oldestMs().filter(ms -> ms > nowMs).isPresent());
  }

  /** Counts from the end of a sweep to the end of the first one after this number of points. */
  Figures count(int minPoints) throws Exception {
    Set<BackupStatus.Point> points = new HashSet<>();
    BackupStatus first = awaitEndOfSweep(new HashSet<>());
    StoreProcess.Usage before = store.usage();
    int sweeps = 0;
    while (points.size() < minPoints) {
      awaitEndOfSweep(points);
      first.newest().ifPresent(points::remove);
      sweeps++;
    }
    Figures figures = store.usage().since(before).addTo(new Figures(), "/point", points.size());
    return figures.put("points", points.size()).put("sweeps", sweeps);
  }

  /** Adds the points that are the newest meanwhile. */
  private BackupStatus awaitEndOfSweep(Set<BackupStatus.Point> points) throws Exception {
    Optional<Long> lastMs = sweptMs(cluster.status());
    return cluster.await(status -> {
      status.newest().ifPresent(points::add);
      return sweptMs(status).isPresent() && !sweptMs(status).equals(lastMs);
    });
  }
}
