package io.dure.backup.tier;

import io.dure.backup.format.ChunkReader;
import io.dure.backup.host.BackupServices;
import io.dure.base.PartitionId;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.log.segment.TimedOffset;
import io.dure.metadata.backup.RemoteRange.Span;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Finds remote records by time: first the chunk by its key, then the block by the footer. Blocks.
 */
record TimeSearch(BackupServices services, PartitionId id, List<Span> spans) {
  private static final TimedOffset NONE = new TimedOffset(-1, -1);

  /** Returns the first record with the largest timestamp, if that is at least {@code minMs}. */
  TimedOffset largest(long minMs) {
    long highMs = spans.stream().mapToLong(Span::maxTimestampMs).max().orElseThrow();
    TimedOffset best = NONE;
    // The first attempt succeeds, unless the newest record has been deleted.
    for (long lowMs = minMs, ms = highMs; lowMs <= highMs; ms = lowMs + (highMs - lowMs) / 2) {
      TimedOffset found = first(ms);
      if (found.offset() < 0) {
        highMs = ms - 1;
      } else if (found.timestampMs() >= highMs) {
        return found;
      } else {
        best = found;
        lowMs = found.timestampMs() + 1;
      }
    }
    return best;
  }

  TimedOffset first(long timestampMs) {
    for (Span span : spans) {
      if (span.maxTimestampMs() < timestampMs) {
        continue;
      }
      ChunkReader reader = ChunkReader.open(services.reader(span.url()), id, span.last());
      for (long next = reader.skipOlder(span.from(), timestampMs); next < span.end(); ) {
        reader = reader.at(next);
        ChunkReader.Part block = reader.blockAt(next);
        TimedOffset found =
            block.maxTimestampMs() < timestampMs
                ? NONE
                : firstIn(reader.read(next, 0).upTo(span.end()).bytes(), next, timestampMs);
        if (found.offset() >= 0) {
          return found;
        }
        next =
            block.end() < reader.chunk().end()
                ? block.end()
                : reader.skipOlder(block.end(), timestampMs);
      }
    }
    return NONE;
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
