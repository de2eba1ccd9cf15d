package io.dure.runtime.team;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the rules that prevent automatic creations, because a Metadata response has no room for
 * them. The rate is limited, since clients retry. Thread-safe.
 */
public final class ViolationLog {
  private static final Logger LOG = LoggerFactory.getLogger(ViolationLog.class);
  private static final long INTERVAL_MS = 10_000;

  private long nextLineMs = Long.MIN_VALUE;

  public synchronized void onRejected(String topic, String reason, long nowMs) {
    if (nowMs >= nextLineMs) {
      nextLineMs = nowMs + INTERVAL_MS;
      LOG.warn("topic {} was not created automatically: {}", topic, reason);
    }
  }
}
