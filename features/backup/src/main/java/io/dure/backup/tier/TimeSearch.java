package io.dure.backup.tier;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Series;
import io.dure.backup.read.SeriesCursor;
import io.dure.backup.read.StoredChunk;
import io.dure.base.PartitionId;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.log.segment.TimedOffset;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.metadata.backup.TimeSection;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Finds remote records by time: first the section by the index, then the chunk by its key, and then
 * the block by the footer. Blocks.
 */
record TimeSearch(BackupServices services, PartitionId id, List<Span> spans) {
  private static final TimedOffset NONE = new TimedOffset(-1, -1);

  /** The result for one chunk, with the offset at which the search continues. */
  private record Searched(TimedOffset found, long end) {}

  /** Returns the first record with the largest timestamp, if that is at least {@code minMs}. */
  TimedOffset largest(long minMs) {
    long highMs = spans.stream().mapToLong(Span::maxTimestampMs).max().orElseThrow();
    TimedOffset best = NONE;
    // The first attempt succeeds, unless the newest record has been deleted or has no timestamp.
    for (long lowMs = minMs, ms = highMs; lowMs <= highMs; ) {
      TimedOffset found = first(ms);
      if (found.offset() < 0) {
        highMs = ms - 1;
      } else if (found.timestampMs() >= highMs) {
        return found;
      } else {
        best = found;
        lowMs = found.timestampMs() + 1;
      }
      ms = best.equals(NONE) ? lowMs : lowMs + (highMs - lowMs) / 2;
    }
    return best;
  }

  TimedOffset first(long timestampMs) {
    for (Span span : spans) {
      if (span.maxTimestampMs() < timestampMs) {
        continue;
      }
      var cursor = new SeriesCursor(Series.of(services::reader, services.ownUrl(), id, span));
      for (long next = candidate(span, span.from(), timestampMs); next < span.end(); ) {
        long from = next;
        Searched chunk = cursor.read(from, it -> search(cursor, it, from, span.end(), timestampMs));
        if (chunk.found().offset() >= 0) {
          return chunk.found();
        }
        next = candidate(span, chunk.end(), timestampMs);
      }
    }
    return NONE;
  }

  /** Returns the first offset from this one on that the index does not rule out. */
  private static long candidate(Span span, long from, long timestampMs) {
    long next = from;
    for (TimeSection it : span.times()) {
      if (it.end() > next && it.maxTimestampMs() >= timestampMs) {
        break;
      }
      next = Math.max(next, it.end());
    }
    return next;
  }

  private static Searched search(
      SeriesCursor cursor, StoredChunk stored, long from, long end, long timestampMs) {
    long limit = Math.min(end, stored.chunk().end());
    if (stored.chunk().maxTimestampMs() < timestampMs) {
      return new Searched(NONE, limit);
    }
    SeriesCursor.Opened chunk = cursor.open(stored);
    TimedOffset found = NONE;
    for (long next = from; next < limit && found.offset() < 0; ) {
      ChunkFooter.Range block = chunk.footer().range(next, next, 0);
      if (block.maxTimestampMs() >= timestampMs) {
        found = firstIn(chunk.block(next, limit), next, timestampMs);
      }
      next = block.end();
    }
    return new Searched(found, limit);
  }

  private static TimedOffset firstIn(ByteBuffer batches, long from, long timestampMs) {
    var search =
        new RecordWalk.Reader() {
          TimedOffset found = NONE;

          @Override
          public boolean record(LogRecord record) {
            if (record.offset() >= from && record.timestampMs() >= timestampMs) {
              found = new TimedOffset(record.offset(), record.timestampMs());
            }
            return found.offset() < 0;
          }

          // A reader that starts here misses no record.
          @Override
          public boolean unreadable(long first, long end) {
            found = new TimedOffset(Math.max(first, from), timestampMs);
            return false;
          }
        };
    RecordWalk.replay(batches, from, search);
    return search.found;
  }
}
