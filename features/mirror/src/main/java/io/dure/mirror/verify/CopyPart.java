package io.dure.mirror.verify;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.config.TopicKeys;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.mirror.core.LogComparison;
import io.dure.mirror.source.MirrorServices;
import io.dure.model.CopySeal;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The offsets of a copy, and some of its batches.
 *
 * @param end the end (exclusive) of the committed records from the source
 * @param lastStable at most {@code end}
 * @param lastEpoch the source's epoch of the batch before {@code end}, or -1
 * @param writtenSince whether records follow {@code end}, which compaction may have used
 */
record CopyPart(
    long start,
    long end,
    long lastStable,
    int lastEpoch,
    boolean compacted,
    boolean writtenSince,
    LogComparison.Side side) {

  /**
   * Reads the log. Must be called on the partition's event loop. Returns empty if this node is not
   * the leader or the read fails.
   *
   * @param offset the first offset to read, or -1 to read no batches
   */
  static Optional<CopyPart> read(
      MirrorServices services, PartitionId id, long offset, int maxBytes, boolean readCommitted) {
    ClusterImage image = services.cluster().image();
    Optional<LeaderLog> found = services.partitions().leaderLog(id);
    Optional<TopicImage> topic = image.topic(id.topic());
    if (found.isEmpty() || topic.isEmpty() || image.mirrors().topic(id.topic()).isEmpty()) {
      return Optional.empty();
    }
    LeaderLog log = found.get();
    MirroredPartition state = image.mirrors().partition(id);
    Optional<CopySeal> seal = image.mirrors().finalSeal(id);
    long end = seal.map(CopySeal::end).orElse(log.highWatermark());
    // A failover aborts transactions that the source may have committed.
    long firstOpen =
        seal.stream()
            .flatMap(it -> it.transactions().stream())
            .mapToLong(CopySeal.OpenTransaction::firstOffset)
            .min()
            .orElse(end);
    var settings =
        TopicSettings.effective(
            topic.get(), image, services.cluster().self(), services.settings().staticDefaults());
    try {
      return Optional.of(
          new CopyPart(
              log.startOffset(),
              end,
              Math.min(firstOpen, log.visibleEnd(Isolation.READ_COMMITTED)),
              end >= state.origin().orElse(0L) ? state.epochs().lastAt(end) : -1,
              settings.get(TopicKeys.CLEANUP_POLICY).contains("compact"),
              log.highWatermark() > end,
              batches(log, offset, maxBytes, readCommitted)));
    } catch (DiskException e) {
      return Optional.empty();
    }
  }

  private static LogComparison.Side batches(
      LeaderLog log, long offset, int maxBytes, boolean readCommitted) {
    if (offset < 0 || offset > log.highWatermark()) {
      return new LogComparison.Side(ByteBuffer.allocate(0), List.of());
    }
    ReadOutcome.Found found =
        log.read(
            Math.max(offset, log.startOffset()),
            maxBytes,
            readCommitted ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED);
    LogSlice slice = found.slice();
    if (slice.isLoading()) {
      throw new DiskException("the records are still being loaded from tiered storage");
    }
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    if (slice.sizeBytes() > 0) {
      slice.file().read(slice.position(), bytes);
    }
    return new LogComparison.Side(
        bytes.flip(),
        found.aborted().stream()
            .map(it -> new LogComparison.Aborted(it.producerId(), it.firstOffset()))
            .toList());
  }
}
