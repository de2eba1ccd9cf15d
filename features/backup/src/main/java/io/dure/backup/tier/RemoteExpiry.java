package io.dure.backup.tier;

import io.dure.backup.core.RemoteRetention;
import io.dure.backup.core.RemoteRetention.Block;
import io.dure.backup.format.ChunkFooter;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Series;
import io.dure.backup.read.SeriesCursor;
import io.dure.backup.store.Workers;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.ChunkSeries;
import io.dure.runtime.loop.Async;
import java.util.ArrayList;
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
  /** These limit the duration and the memory of one task. */
  private static final int MAX_CHUNKS = 100;

  private static final int MAX_BLOCKS = 10_000;

  private record First(ChunkSeries series, long from, Block block) {}

  private final BackupServices services;
  private final Map<PartitionId, First> firstBlocks = new HashMap<>();

  RemoteExpiry(BackupServices services) {
    this.services = services;
  }

  void retainOnly(Set<PartitionId> led) {
    firstBlocks.keySet().retainAll(led);
  }

  /** Returns the range without some of its expired records, if it has any. */
  Async<Optional<RemoteRange>> next(PartitionId id, RemoteRange range, RemoteRetention retention) {
    Optional<RemoteRange> rest = retention.withoutFirstSpan(range);
    Span span = range.spans().getFirst();
    boolean isKnownToStay =
        Optional.ofNullable(firstBlocks.get(id))
            .filter(it -> it.series().equals(span.last().series()) && it.from() == span.from())
            .filter(it -> retention.withoutFirstBlocks(range, List.of(it.block())).isEmpty())
            .isPresent();
    if (rest.isPresent() || isKnownToStay || span.from() == span.end()) {
      return Async.of(rest);
    }
    Series series = Series.of(services::reader, services.ownUrl(), id, span);
    return services
        .work(Workers.Lane.UPLOAD, () -> firstBlocks(series, range, retention))
        .map(blocks -> {
          firstBlocks.put(id, new First(span.last().series(), span.from(), blocks.getFirst()));
          return retention.withoutFirstBlocks(range, blocks);
        });
  }

  /** Returns the blocks up to the first that has not expired. Blocks. */
  private static List<Block> firstBlocks(
      Series series, RemoteRange range, RemoteRetention retention) {
    Span span = range.spans().getFirst();
    var cursor = new SeriesCursor(series);
    List<Block> blocks = new ArrayList<>();
    long bytes = range.sizeBytes();
    long next = span.from();
    for (int i = 0; i < MAX_CHUNKS && blocks.size() < MAX_BLOCKS && next < span.end(); i++) {
      for (Block block : blocksFrom(cursor, next, span)) {
        blocks.add(block);
        if (!retention.hasExpired(block, bytes)) {
          return blocks;
        }
        bytes -= block.sizeBytes();
        next = block.end();
      }
    }
    return blocks;
  }

  /** Lost records must not stop retention. They expire with the block that follows them. */
  private static List<Block> blocksFrom(SeriesCursor cursor, long offset, Span span) {
    SeriesCursor.Opened chunk;
    try {
      chunk = cursor.open(offset);
    } catch (GapException e) {
      return e.gap().end() < span.end()
          ? blocksFrom(cursor, e.gap().end(), span)
          : List.of(new Block(span.end(), 0, span.maxTimestampMs()));
    }
    List<Block> blocks = new ArrayList<>();
    for (long next = offset; next < chunk.stored().chunk().end(); next = blocks.getLast().end()) {
      ChunkFooter.Range block = chunk.footer().range(next, next, 0);
      blocks.add(new Block(block.end(), block.sizeBytes(), block.maxTimestampMs()));
    }
    return blocks;
  }
}
