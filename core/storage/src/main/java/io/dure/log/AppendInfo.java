package io.dure.log;

import io.dure.log.format.BatchSpan;

/**
 * The result of a leader append.
 *
 * @param records the batches as written to the log, to be pushed to followers
 * @param appendTimeMs the log append time assigned to all records, or -1 if they keep the
 *     producer's timestamps
 */
public record AppendInfo(BatchSpan records, long appendTimeMs) {
  /** Offset of the first record (inclusive). */
  public long baseOffset() {
    return records.from();
  }

  /** Offset after the last record (exclusive). */
  public long endOffset() {
    return records.end();
  }
}
