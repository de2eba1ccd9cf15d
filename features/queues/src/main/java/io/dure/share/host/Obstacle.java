package io.dure.share.host;

import io.dure.base.Clock;
import io.dure.base.DiskException;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.LogReading;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Loading;
import java.util.Optional;

/**
 * The offset at which one reader of a share-partition cannot read the log now. It wakes the reader
 * when the records have been loaded. Confined to the partition's event loop.
 *
 * <ul>
 *   <li>A fetch sets a remote record aside as if it were delayed, until it is loaded or for a
 *       second. It keeps its place in key order. If the record was loaded before and has been
 *       evicted, the fetch waits up to a second, or a slow worker would never receive it.
 *   <li>A rescan waits up to a second, and then leaves the page to the next rescan. Turning away at
 *       once could restart a long rescan forever. With key order it cannot continue.
 *   <li>The dead letters that have been read are written. After a failure, the next attempt takes
 *       the local ones.
 * </ul>
 *
 * <p>A fetch or a rescan passes four obstacles one at a time, so a lost object costs only its own
 * records. It then passes all remote records, so an outage causes few requests.
 *
 * <p>Only the scan of new records waits for a record that is set aside, because the scanned offsets
 * are contiguous.
 */
final class Obstacle {
  /** A reader may wait this long before it turns to later records. */
  static final int PATIENCE_MS = 1_000;

  /** A reader passes this many obstacles one at a time, and then all remote records. */
  static final int MAX_PASSED = 4;

  /** An obstacle is reported once it has lasted this long. */
  private static final int REPORT_AFTER_MS = 2_000;

  /** Loaded records can have been evicted after this time, and a report is outdated. */
  private static final int FORGET_AFTER_MS = 5_000;

  private final Clock clock;
  private final Runnable onLoaded;
  private long offset = -1;
  private long sinceMs;
  private long lastMs;
  private long awaited = -1;
  private boolean isRepeated;
  private Optional<String> failure = Optional.empty();
  private String loadingText = "";

  Obstacle(Clock clock, Runnable onLoaded) {
    this.clock = clock;
    this.onLoaded = onLoaded;
  }

  void onLoading(LeaderLog log, Loading loading) {
    meet(loading.offset());
    loadingText = LogReading.late(loading);
    if (awaited != loading.offset()) {
      awaited = loading.offset();
      log.whenLoaded(
          loading,
          () -> {
            awaited = awaited == loading.offset() ? -1 : awaited;
            onLoaded.run();
          });
    }
  }

  void onFailure(long at, DiskException e) {
    meet(at);
    failure = Optional.of(LogReading.unreadable(e));
  }

  private void meet(long at) {
    long nowMs = clock.nowMs();
    if (at != offset || nowMs - lastMs > FORGET_AFTER_MS) {
      isRepeated = at == offset;
      offset = at;
      sinceMs = nowMs;
      failure = Optional.empty();
    }
    lastMs = nowMs;
  }

  /** Reports that the offsets from {@code from} (inclusive) to {@code end} have been read. */
  void onRead(long from, long end) {
    if (from <= offset && offset < end) {
      offset = -1;
    }
  }

  /** Returns whether the reader will be woken when the records at an offset have been loaded. */
  boolean isAwaiting(long at) {
    return at == awaited;
  }

  /** Returns the offset of the last obstacle, or -1 if it has been read since. */
  long offset() {
    return offset;
  }

  /** Returns whether the records are likely to arrive soon. */
  boolean isWorthWaiting() {
    return failure.isEmpty() && clock.nowMs() - sinceMs < PATIENCE_MS;
  }

  /** Returns whether the reader has come too late for the records that were loaded for it. */
  boolean isRepeated() {
    return isRepeated;
  }

  /** Returns the cause of an obstacle that lasts. */
  Optional<String> problem() {
    boolean lasts =
        offset >= 0
            && (failure.isPresent() || lastMs - sinceMs >= REPORT_AFTER_MS)
            && clock.nowMs() - lastMs <= FORGET_AFTER_MS;
    return lasts
        ? Optional.of(
            "Offset %d cannot be delivered. %s".formatted(offset, failure.orElse(loadingText)))
        : Optional.empty();
  }
}
