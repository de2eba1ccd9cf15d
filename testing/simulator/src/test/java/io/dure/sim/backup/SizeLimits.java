package io.dure.sim.backup;

import static io.dure.sim.Violation.require;

import io.dure.backup.read.Directory;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimRng;
import io.dure.sim.broker.RecordLog;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * What {@code retention.bytes} must keep: the newest batches that add up to the limit. An untiered
 * topic keeps these, and the same rule checks tiered and untiered ones.
 */
final class SizeLimits implements NodeProbe.LogVisitor {
  private final Deployment site;

  /** The most bytes that any replica has appended. As in Kafka, uncommitted ones count too. */
  private final Map<PartitionId, Long> appended = new HashMap<>();

  private final Map<PartitionId, Long> localStarts = new LinkedHashMap<>();

  SizeLimits(Deployment site) {
    this.site = site;
  }

  /** Returns a value whose size is usually tiny, and sometimes a thousand times larger. */
  static String unevenValue(SimRng rng) {
    return "v".repeat(rng.below(rng.below(25) == 0 ? 20_000 : 20));
  }

  Optional<Long> limitOf(PartitionId id) {
    return site.image()
        .topic(id.topic())
        .map(it -> it.configs().get("retention.bytes"))
        .map(Long::parseLong);
  }

  @Override
  public void visit(PartitionId id, PartitionLog log, long highWatermark) {
    if (limitOf(id).isEmpty()) {
      return;
    }
    RecordLog committed = site.committed(id);
    long from =
        Math.clamp(Math.min(highWatermark, committed.end()), log.startOffset(), log.endOffset());
    appended.merge(id, committed.bytesBefore(from) + bytesFrom(log, from), Math::max);
    localStarts.merge(id, log.startOffset(), Math::max);
  }

  private static long bytesFrom(PartitionLog log, long offset) {
    long bytes = 0;
    try {
      for (long next = offset; next < log.endOffset(); ) {
        LogSlice slice = log.read(next, 1 << 20, log.endOffset());
        bytes += slice.sizeBytes();
        next = slice.end();
      }
      return bytes;
    } catch (DiskException _) {
      return log.sizeBytes();
    }
  }

  /** Returns the first offset that the size limit cannot have removed. */
  long firstKept(PartitionId id) {
    long spareBytes = limitOf(id).map(limit -> appended.getOrDefault(id, 0L) - limit).orElse(-1L);
    RecordLog committed = site.committed(id);
    long kept = 0;
    while (kept < committed.end() && committed.bytesBefore(kept + 1) <= spareBytes) {
      kept++;
    }
    return kept;
  }

  /** Checks the log start offsets, in a cluster where only their size limits move them. */
  void checkStarts() {
    localStarts.forEach((id, localStart) -> {
      long start = site.image().backup().remoteOf(id).logStart(localStart);
      require(
          limitOf(id).isEmpty()
              || LongStream.range(firstKept(id), start)
                  .allMatch(it -> site.health.isAccepted(id, it)),
          "records within retention.bytes stay in the log",
          () -> "%s starts at %d, above %d".formatted(id, start, firstKept(id)));
    });
  }

  /** Returns whether the remote records after the first chunk still reach the limit. */
  boolean isExceeded(PartitionId id) {
    RemoteRange range = site.image().backup().remoteOf(id);
    if (limitOf(id).isEmpty() || !range.hasRecords()) {
      return false;
    }
    Span first = range.spans().getFirst();
    long chunkEnd =
        new Directory(site.store.objects().open(site.url()), id, first.last().series())
            .listFrom(first.from()).chunks().stream()
                .filter(it -> it.from() <= first.from())
                .mapToLong(Chunk::end)
                .max()
                .orElse(first.end());
    RecordLog log = site.committed(id);
    return range.startAt(chunkEnd).spans().stream()
            .mapToLong(it -> log.bytesBefore(it.end()) - log.bytesBefore(it.from()))
            .sum()
        >= limitOf(id).orElseThrow();
  }
}
