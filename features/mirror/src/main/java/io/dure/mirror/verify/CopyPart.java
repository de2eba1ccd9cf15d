package io.dure.mirror.verify;

import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.config.TopicKeys;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.mirror.core.LogComparison;
import io.dure.mirror.source.MirrorServices;
import io.dure.model.CopySeal;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.LogReading;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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
public record CopyPart(
    long start,
    long end,
    long lastStable,
    int lastEpoch,
    boolean compacted,
    boolean writtenSince,
    LogComparison.Side side) {
  private static final long LOAD_TIMEOUT_MS = 10_000;

  /** Reads the batch at an offset from either tier. The step completes on the home event loop. */
  public static Async<Optional<ByteBuffer>> batchAt(
      MirrorServices services, PartitionId id, long offset) {
    return read(services, id, offset, 1, false)
        .map(it -> Optional.of(it.side().batches()).filter(ByteBuffer::hasRemaining));
  }

  /**
   * Reads the log. The step completes on the home event loop.
   *
   * @param offset the first offset to read, or -1 to read no batches
   */
  static Async<CopyPart> read(
      MirrorServices services, PartitionId id, long offset, int maxBytes, boolean readCommitted) {
    Loop home = services.home();
    return (done, failed) ->
        services
            .partitions()
            .loopOf(id)
            .execute(() ->
                readOnItsLoop(services, id, offset, maxBytes, readCommitted)
                    .run(
                        part -> home.execute(() -> done.accept(part)),
                        e -> home.execute(() -> failed.accept(e))));
  }

  private static Async<CopyPart> readOnItsLoop(
      MirrorServices services, PartitionId id, long offset, int maxBytes, boolean readCommitted) {
    List<CopyPart> read = new ArrayList<>();
    LogReading.Reader reader =
        log -> {
          switch (batches(log, offset, maxBytes, readCommitted)) {
            case ReadOutcome.Loading loading -> {
              return Optional.of(loading);
            }
            case ReadOutcome.Found found -> of(services, id, log, side(found)).ifPresent(read::add);
          }
          return Optional.empty();
        };
    return LogReading.run(services.partitions(), id, LOAD_TIMEOUT_MS, reader)
        .map(_ ->
            read.stream()
                .findFirst()
                .orElseThrow(() ->
                    new StepException(
                        "The topic is no longer mirrored, or its leader has changed.")));
  }

  private static Optional<CopyPart> of(
      MirrorServices services, PartitionId id, LeaderLog log, LogComparison.Side side) {
    ClusterImage image = services.cluster().image();
    Optional<TopicImage> topic = image.topic(id.topic());
    // An image from before the election may lack the latest remote records.
    boolean leads =
        image
            .partition(id)
            .flatMap(PartitionImage::leader)
            .equals(Optional.of(services.cluster().self()));
    if (topic.isEmpty() || !leads || image.mirrors().topic(id.topic()).isEmpty()) {
      return Optional.empty();
    }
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
    return Optional.of(
        new CopyPart(
            log.startOffset(),
            end,
            Math.min(firstOpen, log.visibleEnd(Isolation.READ_COMMITTED)),
            end >= state.origin().orElse(0L) ? state.epochs().lastAt(end) : -1,
            settings.get(TopicKeys.CLEANUP_POLICY).contains("compact"),
            log.highWatermark() > end,
            side));
  }

  private static ReadOutcome.InLog batches(
      LeaderLog log, long offset, int maxBytes, boolean readCommitted) {
    long end = log.highWatermark();
    return log.read(
        offset < 0 ? end : Math.clamp(offset, Math.min(log.startOffset(), end), end),
        maxBytes,
        readCommitted ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED);
  }

  private static LogComparison.Side side(ReadOutcome.Found found) {
    LogSlice slice = found.slice();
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
