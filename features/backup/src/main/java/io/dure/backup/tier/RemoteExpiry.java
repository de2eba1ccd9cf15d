package io.dure.backup.tier;

import io.dure.backup.core.RemoteRetention;
import io.dure.backup.core.RemoteRetention.Block;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.GapException;
import io.dure.backup.store.Workers;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.MeasuredSize;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.ChunkSeries;
import io.dure.runtime.loop.Async;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the remote records that total retention has expired. It remembers the first block of each
 * partition, so the store is read only when that block is due. Confined to the home event loop.
 */
final class RemoteExpiry {
  private record First(ChunkSeries series, Block block) {}

  /**
   * The end of a range when this leader first saw it. That time bounds the age of the blocks that
   * an earlier release has stored without one.
   */
  private record Seen(long end, long wallMs) {
    List<Block> date(List<Block> blocks) {
      return blocks.stream()
          .map(it ->
              it.timeMs().isEmpty() && it.size().end() <= end
                  ? new Block(it.size(), Optional.of(wallMs))
                  : it)
          .toList();
    }
  }

  private record Scan(Block first, MeasuredSize expired) {}

  private final BackupServices services;
  private final Map<PartitionId, First> firstBlocks = new HashMap<>();
  private final Map<PartitionId, Seen> firstSeen = new HashMap<>();

  RemoteExpiry(BackupServices services) {
    this.services = services;
  }

  void retainOnly(Set<PartitionId> led) {
    firstBlocks.keySet().retainAll(led);
    firstSeen.keySet().retainAll(led);
  }

  /**
   * Returns the range without some of its expired records, if it has any. Fails if its first offset
   * is unreadable.
   */
  Async<Optional<RemoteRange>> next(PartitionId id, RemoteRange range, RemoteRetention retention) {
    Optional<RemoteRange> rest = retention.withoutFirstSpan(range);
    Span span = range.spans().getFirst();
    MeasuredSize none = MeasuredSize.emptyAt(span.from());
    boolean isKnownToStay =
        Optional.ofNullable(firstBlocks.get(id))
            .filter(it -> it.series().equals(span.last().series()))
            .map(First::block)
            .filter(it -> it.size().from() == span.from() && it.size().end() <= span.end())
            .filter(it -> it.timeMs().isPresent())
            .filter(it -> retention.expired(range, none, List.of(it)).equals(none))
            .isPresent();
    if (rest.isPresent() || isKnownToStay || span.from() == span.end()) {
      return Async.of(rest);
    }
    var cursor = new BlockCursor(services, id, span);
    Seen seen =
        Optional.ofNullable(firstSeen.get(id))
            .filter(_ -> !isFirstUndated(id))
            .orElseGet(() -> new Seen(range.end(), services.wallMs()));
    firstSeen.put(id, seen);
    return services
        .work(Workers.Lane.UPLOAD, () -> scan(cursor, seen, range, retention))
        .map(scan -> {
          firstBlocks.put(id, new First(span.last().series(), scan.first()));
          return Optional.of(scan.expired())
              .filter(it -> !it.equals(none))
              .map(range::withoutFirst);
        });
  }

  private boolean isFirstUndated(PartitionId id) {
    return Optional.ofNullable(firstBlocks.get(id))
        .filter(it -> it.block().timeMs().isEmpty())
        .isPresent();
  }

  /** Reads up to the first block that has not expired, or is unreadable. Blocks. */
  private static Scan scan(
      BlockCursor cursor, Seen seen, RemoteRange range, RemoteRetention retention) {
    Span span = range.spans().getFirst();
    List<Block> blocks = seen.date(cursor.read(span.from(), span.end()));
    Block first = blocks.getFirst();
    MeasuredSize expired = retention.expired(range, MeasuredSize.emptyAt(span.from()), blocks);
    while (expired.end() == blocks.getLast().size().end()
        && expired.end() < span.end()
        && cursor.mayContinue()) {
      try {
        blocks = seen.date(cursor.read(expired.end(), span.end()));
      } catch (GapException _) {
        break; // the next scan begins here, and reports the gap
      }
      expired = retention.expired(range, expired, blocks);
    }
    return new Scan(first, expired);
  }
}
