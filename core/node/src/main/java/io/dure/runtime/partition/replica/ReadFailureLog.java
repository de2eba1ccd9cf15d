package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the failed reads of clients at a limited rate, because a consumer retries a corrupt offset
 * at once. Accessed only from one event loop.
 */
public final class ReadFailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(ReadFailureLog.class);
  private static final long INTERVAL_MS = 10_000;

  private long nextLineMs = Long.MIN_VALUE;
  private long omitted;

  ReadFailureLog() {}

  /**
   * @param action what has failed, as in "read at offset 7"
   */
  public void onFailure(String topic, int partition, String action, DiskException e, long nowMs) {
    if (nowMs < nextLineMs) {
      omitted++;
      return;
    }
    LOG.error(
        "topic {}, partition {}: failed to {}: {}{}",
        topic,
        partition,
        action,
        e.getMessage(),
        omitted == 0 ? "" : " (%d earlier failures were not logged)".formatted(omitted));
    nextLineMs = nowMs + INTERVAL_MS;
    omitted = 0;
  }
}
