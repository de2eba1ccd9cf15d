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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One run with tiered topics, which are written and read during the faults. Afterward their records
 * must leave all disks, and be readable when the restore points that had them have expired.
 */
final class TiersWorld {
  /** Few records leave the disks while nodes fail, so for this long only the backup has faults. */
  private static final long STABLE_MS = 1_000;

  private static final long FAULTS_MS = 1_200;
  private static final long TIMEOUT_MS = 40_000;
  private static final long FOREVER_MS = 1_000_000_000;
  private static final long LOCAL_BYTES = 300;

  private final SimRng rng;
  private final Deployment site;
  private final List<TieredPartition> partitions = new ArrayList<>();
  private long deletedChunks;

  TiersWorld(long seed, Trace.Sink sink) {
    rng = new SimRng(seed ^ 0x71E25L);
    BackupProfile usual = BackupProfile.pick(rng);
    var profile =
        new BackupProfile(
            rng.pick(List.of(150L, 300L)),
            rng.pick(List.of(200L, 600L)),
            usual.requestTimeoutMs(),
            usual.chunkBytes(),
            usual.segmentBytes(),
            usual.maxStepMs(),
            usual.faults());
    var cluster = new FaultyCluster(seed, sink, Map.of());
    if (rng.below(8) > 0) {
      cluster.skipReplicaChecks();
    }
    site = new Deployment(cluster, new MemoryBuckets(), profile, rng.split(), sink);
  }

  Simulation.Stats run() {
    site.log(site.profile::toString);
    site.store.onChange(
        it -> deletedChunks += !it.isPut() && it.url().contains("/" + Keys.LOGS) ? 1 : 0);
    site.cluster.start(site);
    site.createTopic(InternalTopics.TRANSACTIONS, 1, Map.of("cleanup.policy", "compact"));
    site.await("the backup is claimed", () -> site.image().backup().claim().isPresent());
    create("kept", FOREVER_MS, "local.retention.bytes", LOCAL_BYTES);
    if (rng.below(2) == 0) {
      create("expiring", rng.pick(List.of(1_200L, 2_500L)), "local.retention.ms", 100);
    }
    var writers = new TierWriters(site, partitions);
    var readers = new TierReaders(site);
    writers.start();
    readers.start(partitions);
    site.scheduler.afterMs(rng.between(0, STABLE_MS), site::beginBackupFaults);
    site.scheduler.runForMs(STABLE_MS);
    long offloadedEarly = partitions.stream().mapToLong(this::remoteRecords).sum();
    site.cluster.runFaults(FAULTS_MS, writers::stop);
    long loadsDuringFaults = readers.loads();
    site.endBackupFaults();
    site.await(
        "the transactions end",
        () -> partitions.stream().allMatch(it -> it.log.lastStable() == it.log.end()));
    site.cluster.await(
        () -> "the records leave all disks: " + oversized(),
        TIMEOUT_MS,
        () -> oversized().isEmpty());
    readers.stop();
    long offloaded = partitions.stream().mapToLong(this::remoteRecords).sum();
    awaitExpiry();
    for (TieredPartition partition : partitions) {
      readers.readAll(partition, Isolation.READ_COMMITTED);
    }
    return site.cluster.stats(
        Map.of(
            "records only in the store",
            offloaded,
            "records in the store before nodes fail",
            offloadedEarly,
            "chunks deleted",
            deletedChunks,
            "reads",
            readers.reads(),
            "lookups",
            readers.lookups(),
            "loads during faults",
            loadsDuringFaults,
            "aborts",
            writers.aborts(),
            "deletions",
            writers.deletions()));
  }

  private void create(String name, long retentionMs, String localKey, long localLimit) {
    site.createTopic(
        name,
        1,
        Map.of(
            "remote.storage.enable",
            "true",
            "retention.ms",
            Long.toString(retentionMs),
            localKey,
            Long.toString(localLimit)));
    partitions.add(new TieredPartition(site, name, 0, retentionMs));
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

  /** Waits until every point from before now has been deleted. */
  private void awaitExpiry() {
    long sinceMs = site.wallMs();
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
