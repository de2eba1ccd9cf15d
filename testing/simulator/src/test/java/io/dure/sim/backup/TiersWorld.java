package io.dure.sim.backup;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.format.Keys;
import io.dure.base.DiskException;
import io.dure.broker.request.InternalTopics;
import io.dure.log.PartitionLog;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.backup.RemoteRange;
import io.dure.runtime.partition.NodeProbe;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.store.StoreContents;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One run with tiered topics, which are written and read during the faults. Afterward their records
 * must leave all disks, and be readable when the restore points that had them have expired.
 *
 * <p>The level {@code tiers} has the store, events and checks of {@link BackupWorld}. Transactions
 * abort, and records are deleted and expire by time and size. Every record within retention must
 * stay readable and be found by time, also with {@code read_committed}. In a quarter of the runs, a
 * quiet partition has enough small chunks to be merged. A run can also have one of these events:
 *
 * <ul>
 *   <li>{@code backup.url} changes to an empty location, to a moved backup with or without an
 *       alias, or to a copy that was made while the cluster ran: All records are readable after the
 *       old location is given up, which happens as soon as the status no longer lists it.
 *   <li>The store corrupts some uploads: No range comes to depend on them.
 *   <li>A partition loses its only disk: It keeps its remote records, and new records follow them.
 *   <li>A topic is restored from the oldest point: The copy has the point's records, and its
 *       history is copied.
 *   <li>Another cluster restores a topic, while the source deletes records and expires their
 *       chunks: Each record is readable, or within a gap that the status reports.
 * </ul>
 *
 * <p>The statistics of a run count each kind of event.
 */
final class TiersWorld {
  /** Few records leave the disks while nodes fail, so for this long only the backup has faults. */
  private static final long STABLE_MS = 1_000;

  private static final long FAULTS_MS = 1_200;
  private static final long TIMEOUT_MS = 40_000;
  private static final long FOREVER_MS = 1_000_000_000;
  private static final long LOCAL_BYTES = 300;
  private static final int LARGE_CHUNK_BYTES = 256 << 10;
  private static final List<Plot> PLOTS =
      Stream.concat(
              Stream.of(Plot.values()),
              Stream.of(Plot.RELOCATION, Plot.LOST_OBJECT, Plot.RESTORE, Plot.DISAPPEARANCE))
          .toList();

  /** The main event of a run. */
  private enum Plot {
    RELOCATION,
    LOST_OBJECT,
    DISAPPEARANCE,
    CORRUPT_UPLOADS,
    RIVAL_CLAIM,
    LOST_DISK,
    RESTORE,
    SECOND_CLUSTER
  }

  private final Trace.Sink sink;
  private final SimRng rng;
  private final Plot plot;
  private final boolean hasQuietTopic;
  private final PointRules rules;
  private final Deployment site;
  private final List<TieredPartition> partitions = new ArrayList<>();

  TiersWorld(long seed, Trace.Sink sink) {
    this.sink = sink;
    rng = new SimRng(seed ^ 0x71E25L);
    BackupProfile usual = BackupProfile.pick(rng);
    plot = rng.pick(PLOTS);
    hasQuietTopic = rng.below(4) == 0;
    var profile =
        new BackupProfile(
            rng.pick(List.of(150L, 300L)),
            rng.pick(List.of(200L, 600L)),
            usual.requestTimeoutMs(),
            hasQuietTopic ? LARGE_CHUNK_BYTES : usual.chunkBytes(),
            usual.segmentBytes(),
            usual.maxStepMs(),
            usual.faults());
    var cluster = new FaultyCluster(seed, sink, Map.of());
    if (rng.below(6) > 0 || plot == Plot.RELOCATION || plot == Plot.LOST_DISK) {
      cluster.skipReplicaChecks();
    }
    site =
        new Deployment(cluster, new StoreContents(new MemoryBuckets()), profile, rng.split(), sink);
    rules = new PointRules(site, this::checkStarts);
  }

  private void checkStarts(StoredPoint found) {
    for (TieredPartition partition : partitions) {
      found
          .logStart(partition.id)
          .ifPresent(it -> partition.checkStart(it, "the point " + found.point().name()));
    }
  }

  Simulation.Stats run() {
    try {
      return runCluster();
    } finally {
      site.store.close();
    }
  }

  private Simulation.Stats runCluster() {
    site.log(() -> plot + " with " + site.profile);
    if (rng.below(4) == 0) {
      site.postponeFinalization(rng.pick(List.of(STABLE_MS, STABLE_MS + FAULTS_MS, FOREVER_MS)));
    }
    site.start();
    site.createTopic(InternalTopics.TRANSACTIONS, 1, Map.of("cleanup.policy", "compact"));
    site.await("the backup is claimed", () -> site.image().backup().claim().isPresent());
    TieredPartition kept = create("kept", FOREVER_MS, "local.retention.bytes", LOCAL_BYTES);
    if (!hasQuietTopic && rng.below(2) == 0) {
      create("expiring", rng.pick(List.of(1_200L, 2_500L)), "local.retention.ms", 100);
    }
    if (!hasQuietTopic && rng.below(4) > 0) {
      String limit = rng.pick(List.of("700", "2000", "20000"));
      create("limited", FOREVER_MS, Map.of("retention.bytes", limit, "local.retention.bytes", "1"));
    }
    var writers = new TierWriters(site, List.copyOf(partitions));
    var readers = new TierReaders(site);
    if (hasQuietTopic) {
      writers.trickle(create("quiet", FOREVER_MS, "local.retention.bytes", 1), rules);
    }
    List<Incident> incidents = incidents(readers);
    // The quiet topic's chunks are replaced when their points expire, which the faults should meet.
    long stableMs = hasQuietTopic ? site.profile.retentionMs() / 2 : STABLE_MS;
    incidents.forEach(it -> it.begin(stableMs + FAULTS_MS));
    writers.start();
    readers.start(partitions);
    site.scheduler.afterMs(rng.between(0, stableMs), site::beginBackupFaults);
    site.scheduler.runForMs(stableMs);
    long offloadedEarly = partitions.stream().mapToLong(this::remoteRecords).sum();
    site.cluster.runFaults(FAULTS_MS, writers::stop);
    long loadsDuringFaults = readers.loads();
    site.endBackupFaults();
    var erasure = new Erasure(site);
    if (plot == Plot.LOST_OBJECT) {
      readers.stop(); // they would keep an intact copy of a flipped object in the cache
    }
    incidents.forEach(Incident::finish);
    site.await(
        "the transactions end",
        () -> partitions.stream().allMatch(it -> it.log.lastStable() == it.log.end()));
    site.cluster.await(
        () -> "the records leave all disks: " + oversized(),
        TIMEOUT_MS,
        () -> oversized().isEmpty());
    readers.stop();
    long offloaded = partitions.stream().mapToLong(this::remoteRecords).sum();
    long sinceMs = site.wallMs();
    Simulation.Stats ofSecond = Simulation.Stats.NONE;
    if (plot == Plot.LOST_DISK) {
      new LostDisk(site, kept).run();
      // A deletion that only the lost disk had recorded is gone, and its offsets are used again.
      erasure = new Erasure(site);
      sinceMs = site.wallMs();
    } else if (plot == Plot.SECOND_CLUSTER) {
      ofSecond = new SecondCluster(site, kept, sink).run(rules);
    }
    awaitExpiry(sinceMs);
    erasure.await();
    incidents.forEach(Incident::checkAfterExpiry);
    site.await(
        "the records beyond retention.bytes expire",
        () -> partitions.stream().noneMatch(it -> site.sizes.isExceeded(it.id)));
    for (TieredPartition partition : partitions) {
      readers.readAll(partition, Isolation.READ_COMMITTED);
    }
    return site.stats(
            Map.of(
                "records only in the store",
                offloaded,
                "records in the store before nodes fail",
                offloadedEarly,
                "chunks deleted",
                rules.deletedChunks(),
                "reads",
                readers.reads(),
                "lookups",
                readers.lookups(),
                "loads during faults",
                loadsDuringFaults,
                "aborts",
                writers.aborts(),
                "deletions",
                writers.deletions()))
        .plus(ofSecond);
  }

  private List<Incident> incidents(TierReaders readers) {
    List<Incident> incidents = new ArrayList<>();
    if (rng.below(6) == 0) {
      incidents.add(new RetentionLock(site, rules));
    }
    switch (plot) {
      case RELOCATION -> incidents.add(new Relocation(site, rules));
      case LOST_OBJECT ->
          incidents.add(
              new LostObject(site, rules).withConsumer(() -> partitions.forEach(readers::consume)));
      case DISAPPEARANCE -> incidents.add(new Disappearance(site, rules));
      case CORRUPT_UPLOADS -> incidents.add(new CorruptUploads(site));
      case RIVAL_CLAIM -> incidents.add(new RivalClaim(site));
      case RESTORE ->
          incidents.add(
              new TierRestore(site, partitions.getFirst(), rules::oldest, partitions::add));
      case LOST_DISK, SECOND_CLUSTER -> {}
    }
    return incidents;
  }

  private TieredPartition create(String name, long retentionMs, String localKey, long localLimit) {
    return create(name, retentionMs, Map.of(localKey, Long.toString(localLimit)));
  }

  private TieredPartition create(String name, long retentionMs, Map<String, String> limits) {
    Map<String, String> settings = new HashMap<>(limits);
    settings.put("remote.storage.enable", "true");
    settings.put("retention.ms", Long.toString(retentionMs));
    site.createTopic(name, 1, plot == Plot.LOST_DISK ? 1 : 3, settings);
    partitions.add(new TieredPartition(site, name, 0, retentionMs));
    return partitions.getLast();
  }

  /**
   * Returns the partitions whose replicas start at different offsets, or all exceed the local
   * retention by more than two segments. Only the leader's segments determine the start.
   */
  private List<String> oversized() {
    long limitBytes = LOCAL_BYTES + 2L * Math.max(600, site.profile.segmentBytes());
    List<String> found = new ArrayList<>();
    for (TieredPartition partition : partitions) {
      List<PartitionLog> logs = logsOf(partition);
      List<Long> starts = logs.stream().map(PartitionLog::startOffset).distinct().toList();
      if (starts.size() != 1
          || logs.stream().allMatch(it -> bytesAfterFirstSegment(it) > limitBytes)) {
        RemoteRange range = site.image().backup().remoteOf(partition.id);
        found.add("%s starts at %s, with %s".formatted(partition, starts, range));
      }
    }
    return found;
  }

  private List<PartitionLog> logsOf(TieredPartition partition) {
    List<PartitionLog> logs = new ArrayList<>();
    for (CompleteBrokers.Broker broker : site.brokers.alive()) {
      NodeProbe.eachLog(
          broker.sim().node(),
          (id, log, _) -> {
            if (id.equals(partition.id)) {
              logs.add(log);
            }
          });
    }
    return logs;
  }

  /** A replica that catches up writes many batches to one segment, which is then too large. */
  private static long bytesAfterFirstSegment(PartitionLog log) {
    try {
      LogSlice first = log.read(log.startOffset(), 1 << 20, log.endOffset());
      return first.sizeBytes() == 0 ? 0 : log.sizeBytes() - first.position() - first.sizeBytes();
    } catch (DiskException _) {
      return Long.MAX_VALUE; // until the replica is repaired
    }
  }

  private long remoteRecords(TieredPartition partition) {
    RemoteRange range = site.image().backup().remoteOf(partition.id);
    return range.spans().stream().mapToLong(it -> it.end() - it.from()).sum();
  }

  /** Waits until every point from before this time has been deleted. */
  private void awaitExpiry(long sinceMs) {
    site.await(
        "the earlier points expire",
        () ->
            Keys.points(site.store.objects().open(site.url())).stream()
                .findFirst()
                .filter(it -> it >= sinceMs)
                .isPresent());
    site.scheduler.runForMs(50);
  }
}
