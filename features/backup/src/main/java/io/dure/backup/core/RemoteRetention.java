package io.dure.backup.core;

import io.dure.log.settings.Retention;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import java.util.List;
import java.util.Optional;

/**
 * Applies a topic's total retention to its remote records. Whole spans expire without the bucket.
 *
 * @param localBytes the size of the local records
 * @param wallMs empty while the clock is implausible
 */
public record RemoteRetention(Retention retention, long localBytes, Optional<Long> wallMs) {
  /** A block of a chunk, or a gap, with the offset after it. */
  public record Block(long end, long sizeBytes, long maxTimestampMs) {}

  /**
   * Returns whether the first records of a range have expired.
   *
   * @param rangeBytes the size of the range, including the block
   */
  public boolean hasExpired(Block first, long rangeBytes) {
    long keptBytes = localBytes + rangeBytes - first.sizeBytes();
    boolean isOld =
        retention.ms() >= 0
            && first.maxTimestampMs() >= 0
            && wallMs.filter(ms -> ms - first.maxTimestampMs() > retention.ms()).isPresent();
    return keptBytes >= retention.sparedBytes()
        && (isOld || (retention.bytes() >= 0 && keptBytes >= retention.bytes()));
  }

  public Optional<RemoteRange> withoutFirstSpan(RemoteRange range) {
    Span first = range.spans().getFirst();
    var whole = new Block(first.end(), first.sizeBytes(), first.maxTimestampMs());
    return first.from() < first.end() && hasExpired(whole, range.sizeBytes())
        ? Optional.of(range.startAt(first.end()))
        : Optional.empty();
  }

  /**
   * Returns the range without the expired blocks of its first span, if there are any.
   *
   * @param blocks the first blocks of that span
   */
  public Optional<RemoteRange> withoutFirstBlocks(RemoteRange range, List<Block> blocks) {
    Span span = range.spans().getFirst();
    long start = span.from();
    long bytes = range.sizeBytes();
    for (Block block : blocks) {
      if (block.end() > span.end() || !hasExpired(block, bytes)) {
        break;
      }
      start = block.end();
      bytes -= block.sizeBytes();
    }
    return start > span.from() ? Optional.of(range.startAt(start, bytes)) : Optional.empty();
  }
}
