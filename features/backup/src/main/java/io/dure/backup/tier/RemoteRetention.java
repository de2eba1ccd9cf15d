package io.dure.backup.tier;

import io.dure.backup.format.ChunkReader;
import io.dure.log.settings.Retention;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import java.util.Optional;

/**
 * Applies a topic's total retention to its remote records. Whole spans expire without the bucket.
 *
 * @param localBytes the size of the local records
 * @param wallMs empty while the clock is implausible
 */
record RemoteRetention(Retention retention, long localBytes, Optional<Long> wallMs) {
  /** Limits the duration of one task. */
  private static final int MAX_CHUNKS = 100;

  private boolean hasExpired(long maxTimestampMs, long remainingBytes) {
    long keptBytes = localBytes + remainingBytes;
    boolean isOld =
        retention.ms() >= 0
            && maxTimestampMs >= 0
            && wallMs.filter(ms -> ms - maxTimestampMs > retention.ms()).isPresent();
    return keptBytes >= retention.sparedBytes()
        && (isOld || (retention.bytes() >= 0 && keptBytes >= retention.bytes()));
  }

  Optional<RemoteRange> withoutFirstSpan(RemoteRange range) {
    Span first = range.spans().getFirst();
    boolean expires =
        first.from() < first.end()
            && hasExpired(first.maxTimestampMs(), range.sizeBytes() - first.sizeBytes());
    return expires ? Optional.of(range.startAt(first.end())) : Optional.empty();
  }

  /** Returns the range without the expired blocks of its first span, if there are any. Blocks. */
  Optional<RemoteRange> withoutFirstBlocks(RemoteRange range, ChunkReader opened) {
    Span span = range.spans().getFirst();
    long start = span.from();
    long bytes = range.sizeBytes();
    ChunkReader reader = opened;
    for (int chunks = 0; chunks < MAX_CHUNKS && start < span.end(); ) {
      reader = reader.at(start);
      ChunkReader.Part block = reader.blockAt(start);
      if (block.end() > span.end()
          || !hasExpired(block.maxTimestampMs(), bytes - block.sizeBytes())) {
        break;
      }
      start = block.end();
      bytes -= block.sizeBytes();
      chunks += start == reader.chunk().end() ? 1 : 0;
    }
    return start > span.from() ? Optional.of(range.startAt(start, bytes)) : Optional.empty();
  }
}
