package io.dure.sim.backup;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.format.Keys;
import io.dure.backup.store.BucketReader;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.format.LogRecord;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.ObservedLogs;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The records that compaction, retention and DeleteRecords have removed from all replicas at one
 * instant. They must leave the store within a bounded time.
 */
final class Erasure {
  private static final int POINTS = 6;

  /**
   * @param start the log start offset of both tiers
   * @param end the offset up to which {@code kept} is complete
   * @param kept the offsets that some replica has
   */
  private record Remaining(long start, long end, Set<Long> kept) {
    static final Remaining ALL = new Remaining(0, 0, Set.of());

    Remaining plus(Remaining other) {
      Set<Long> both = new HashSet<>(kept);
      both.addAll(other.kept);
      return new Remaining(Math.min(start, other.start), Math.min(end, other.end), both);
    }
  }

  private final Deployment site;
  private final Map<PartitionId, Remaining> partitions = new HashMap<>();
  private final Set<String> cleanKeys = new HashSet<>();

  /** Notes what is removed now. All nodes must be running. */
  Erasure(Deployment site) {
    this.site = site;
    for (CompleteBrokers.Broker broker : site.brokers.alive()) {
      NodeProbe.eachLog(
          broker.sim().node(),
          (id, log, committed) ->
              partitions.merge(id, remaining(id, log, committed), Remaining::plus));
    }
  }

  private Remaining remaining(PartitionId id, PartitionLog log, long highWatermark) {
    long start = site.image().backup().remoteOf(id).logStart(log.startOffset());
    if (site.image()
        .topic(id.topic())
        .filter(it -> Deployment.isCompacted(it.configs()))
        .isEmpty()) {
      return new Remaining(start, 0, Set.of());
    }
    long end = Math.min(highWatermark, log.endOffset());
    Set<Long> kept = new HashSet<>();
    try {
      for (long next = start; next < end; ) {
        ByteBuffer batches = ObservedLogs.bytesOf(log.read(next, 1 << 20, end));
        LogRecord.in(batches).forEach(it -> kept.add(it.offset()));
        next = LogRecord.endOf(batches);
      }
    } catch (DiskException _) {
      return Remaining.ALL;
    }
    return new Remaining(start, end, kept);
  }

  /**
   * Waits until no chunk has them. A series is replaced within half the retention, the points that
   * use it expire after another, and each step waits for a point. Points are counted, because they
   * fail while the balancer moves leaders.
   */
  void await() {
    // A change of a range that the faults have lost must time out first.
    site.await(
        "the ranges of deleted records are removed",
        () ->
            site.image().backup().remote().values().stream()
                .filter(it ->
                    !it.range().spans().isEmpty()
                        && site.image().forClients().topic(it.partition().topic()).isPresent())
                .allMatch(it ->
                    it.range().end()
                        >= partitions.getOrDefault(it.partition(), Remaining.ALL).start()));
    BackupProfile profile = site.profile;
    long dueMs = site.wallMs() + 3 * profile.retentionMs() + POINTS * profile.intervalMs() + 3_000;
    BucketReader bucket = site.store.contents().open(site.url());
    long earlier = Keys.points(bucket).size();
    Set<Long> points = new HashSet<>();
    site.await(
        "points are stored",
        () -> {
          points.addAll(Keys.points(bucket));
          return firstRemoved().isEmpty()
              || (site.wallMs() >= dueMs && points.size() - earlier > POINTS);
        });
    site.cluster.await(
        () -> "removed records leave the store: " + firstRemoved().orElse(""),
        profile.intervalMs(),
        () -> firstRemoved().isEmpty());
  }

  private Optional<String> firstRemoved() {
    BucketReader bucket = site.store.contents().open(site.url());
    for (BucketReader.Entry entry : bucket.listAll(Keys.LOGS)) {
      // A damaged object cannot be stored again without its first records.
      boolean isDamaged = site.store.contents().isFlawed(site.url() + "/" + entry.key());
      if (!isDamaged && !cleanKeys.contains(entry.key())) {
        Optional<Long> offset = removedIn(Keys.chunk(entry.key()).orElseThrow());
        if (offset.isPresent()) {
          PartitionId id = Keys.chunk(entry.key()).orElseThrow().partition();
          return Optional.of(
              "%s has offset %d, with %s and %s"
                  .formatted(
                      entry.key(),
                      offset.get(),
                      partitions.get(id),
                      site.image().backup().remoteOf(id)));
        }
        cleanKeys.add(entry.key());
      }
    }
    return Optional.empty();
  }

  /**
   * A batch is deleted as a whole, and before {@code dure.version} 2, so is a chunk, and only from
   * the lowest series. A deleted topic keeps its series as long as its deletion can be undone.
   */
  private Optional<Long> removedIn(Keys.ChunkKey key) {
    if (site.image().forClients().topic(key.partition().topic()).isEmpty()) {
      return Optional.empty();
    }
    Remaining remaining = partitions.getOrDefault(key.partition(), Remaining.ALL);
    // An extension of the range that was in flight undoes a deletion that was not acknowledged.
    long start = site.image().backup().remoteOf(key.partition()).logStart(remaining.start());
    BucketReader intact = site.store.objects().open(site.url());
    int batchBytes = ChunkFooter.read(intact, key.partition(), key.chunk()).batchBytes();
    ByteBuffer batches = intact.get(Keys.ofChunk(key.partition(), key.chunk()), 0, batchBytes);
    for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
      long unitEnd = batch.nextOffset();
      for (Record record : batch) {
        long offset = record.offset();
        boolean isCompacted =
            remaining.start() <= offset
                && offset < remaining.end()
                && !remaining.kept().contains(offset);
        if (!batch.isControlBatch() && (unitEnd <= start || isCompacted)) {
          return Optional.of(offset);
        }
      }
    }
    return Optional.empty();
  }
}
