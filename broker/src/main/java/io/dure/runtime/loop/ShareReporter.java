package io.dure.runtime.loop;

import io.dure.base.Clock;
import io.dure.base.MemoryShare;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the usage of one share to the {@link MemoryAccounts}, and logs its rejections at most
 * once a minute. Thread-safe.
 */
public final class ShareReporter {
  private static final Logger LOG = LoggerFactory.getLogger(ShareReporter.class);

  private static final long LOG_INTERVAL_MS = 60_000;

  private final MemoryAccounts accounts;
  private final MemoryShare share;
  private final Clock clock;
  private final String advice;
  private final AtomicLong nextLogMs = new AtomicLong(Long.MIN_VALUE);

  /**
   * Creates the reporter of a share.
   *
   * @param advice log text that explains what is rejected and what the operator can do
   */
  public ShareReporter(MemoryAccounts accounts, MemoryShare share, Clock clock, String advice) {
    this.accounts = accounts;
    this.share = share;
    this.clock = clock;
    this.advice = advice;
  }

  public long limitBytes() {
    return accounts.limit(share);
  }

  public long usedBytes() {
    return accounts.used(share);
  }

  /** Reports that more bytes are in use, or fewer if {@code bytes} is negative. */
  public void add(long bytes) {
    if (bytes != 0) {
      accounts.add(share, bytes);
    }
  }

  public void countEvictions(long count) {
    accounts.countEvictions(share, count);
  }

  /**
   * Counts rejections, if there are any.
   *
   * @param where the partition or component that is out of memory
   */
  public void countRejections(long count, Object where) {
    for (long i = 0; i < count; i++) {
      accounts.countRejection(share);
    }
    if (count > 0) {
      warn(where);
    }
  }

  /** Logs that the share is exhausted, unless that was logged within the last minute. */
  public void warn(Object where) {
    long nowMs = clock.nowMs();
    long dueMs = nextLogMs.get();
    if (nowMs >= dueMs && nextLogMs.compareAndSet(dueMs, nowMs + LOG_INTERVAL_MS)) {
      LOG.warn(
          "The memory share \"{}\" ({} KiB) is exhausted for {}. {}",
          share.label(),
          limitBytes() >> 10,
          where,
          advice);
    }
  }
}
