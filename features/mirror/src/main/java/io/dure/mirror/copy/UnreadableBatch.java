package io.dure.mirror.copy;

import io.dure.mirror.source.SourcePartition;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the time for which copying waits for the last batch of a copy, which the store of either
 * cluster may be unable to return. Newer records would otherwise not be copied during a failure of
 * that store, and a failover would lose them.
 */
final class UnreadableBatch {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadableBatch.class);

  private static final long LIMIT_MS = 30_000;

  private Optional<Long> sinceMs = Optional.empty();
  private long loggedEnd = -1;

  /**
   * Records a failed read, and returns whether copying continues without the comparison.
   *
   * @param end the log end offset of the copy
   */
  boolean onFailure(SourcePartition partition, long end, long nowMs) {
    sinceMs = sinceMs.or(() -> Optional.of(nowMs));
    if (nowMs - sinceMs.orElseThrow() < LIMIT_MS) {
      return false;
    }
    clear();
    if (end != loggedEnd) {
      loggedEnd = end;
      LOG.warn(
          "Offset {} of the mirrored partition {} cannot be read from storage, so copying continues without comparing it. If the source was restored from a snapshot, run mirror verify.",
          end - 1,
          partition);
    }
    return true;
  }

  /** Makes the time begin again with the next failure. */
  void clear() {
    sinceMs = Optional.empty();
  }
}
