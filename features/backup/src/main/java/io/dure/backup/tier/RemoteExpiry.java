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

  private record Scan(Block first, MeasuredSize expired) {}

  private final BackupServices services;
  private final Map<PartitionId, First> firstBlocks = new HashMap<>();

  RemoteExpiry(BackupServices services) {
    this.services = services;
  }

  void retainOnly(Set<PartitionId> led) {
    firstBlocks.keySet().retainAll(led);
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
            .filter(it -> retention.expired(range, none, List.of(it)).equals(none))
            .isPresent();
    if (rest.isPresent() || isKnownToStay || span.from() == span.end()) {
      return Async.of(rest);
    }
    var cursor = new BlockCursor(services, id, span);
    return services
        .work(Workers.Lane.UPLOAD, () -> scan(cursor, range, retention))
        .map(scan -> {
          firstBlocks.put(id, new First(span.last().series(), scan.first()));
          return Optional.of(scan.expired())
              .filter(it -> !it.equals(none))
              .map(range::withoutFirst);
        });
  }

  /** Reads up to the first block that has not expired, or is unreadable. Blocks. */
  private static Scan scan(BlockCursor cursor, RemoteRange range, RemoteRetention retention) {
    Span span = range.spans().getFirst();
    List<Block> blocks = cursor.read(span.from(), span.end());
    Block first = blocks.getFirst();
    MeasuredSize expired = retention.expired(range, MeasuredSize.emptyAt(span.from()), blocks);
    while (expired.end() == blocks.getLast().size().end()
        && expired.end() < span.end()
        && cursor.mayContinue()) {
      try {
        blocks = cursor.read(expired.end(), span.end());
      } catch (GapException _) {
        break; // the next scan begins here, and reports the gap
      }
      expired = retention.expired(range, expired, blocks);
    }
    return new Scan(first, expired);
  }
}
