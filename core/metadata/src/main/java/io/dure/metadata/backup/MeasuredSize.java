package io.dure.metadata.backup;

import io.dure.base.Check;

/**
 * The exact size of consecutive batches in a series, as read from the store. It names its offsets,
 * so it stays true when its span is shortened or divided, and is never scaled.
 *
 * @param from an offset in the first batch
 * @param end the offset after the last batch
 */
public record MeasuredSize(long from, long end, long bytes) {
  public static MeasuredSize emptyAt(long offset) {
    return new MeasuredSize(offset, offset, 0);
  }

  /** Returns the size of these batches and of those that directly follow them. */
  public MeasuredSize plus(MeasuredSize next) {
    Check.that(next.from == end, "%s does not follow %s", next, this);
    return new MeasuredSize(from, next.end, bytes + next.bytes);
  }

  /** Returns the size without the first batches. */
  public MeasuredSize minus(MeasuredSize first) {
    Check.that(first.from == from && first.end <= end, "%s does not begin %s", first, this);
    return new MeasuredSize(first.end, end, Math.max(0, bytes - first.bytes));
  }
}
