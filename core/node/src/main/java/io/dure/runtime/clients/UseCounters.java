package io.dure.runtime.clients;

import io.dure.rpc.ClientStatus.Invalid;
import io.dure.rpc.ClientStatus.Use;
import io.dure.wire.WireError;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A client's reads or writes of one topic, or its use of one group. Thread-safe. */
final class UseCounters {
  private static final int MAX_REASON_CHARS = 300;
  static final int REASON_BYTES = 100 + 2 * MAX_REASON_CHARS;

  private static final int BYTES = 0;
  private static final int RECORDS = 1;
  private static final int BATCHES = 2;
  private static final int REJECTED = 3;
  private static final long NEVER = Long.MIN_VALUE;

  private final Meter meter;
  private volatile long lastMs = NEVER;
  private volatile long lastErrorMs = NEVER;
  private volatile String lastError = "";

  /** Its time is monotonic. */
  private volatile @Nullable Invalid invalid;

  UseCounters(long nowMs) {
    meter = new Meter(REJECTED + 1, nowMs);
  }

  void onUsed(long bytes, long nowMs) {
    lastMs = nowMs;
    if (bytes > 0) {
      meter.advance(nowMs);
      meter.add(BYTES, bytes);
    }
  }

  void onCommitted(int records, int bytes, long nowMs) {
    onUsed(bytes, nowMs);
    meter.add(RECORDS, records);
    meter.add(BATCHES, 1);
  }

  void onRejected(WireError error, long nowMs) {
    lastError = error.name();
    lastErrorMs = nowMs;
    meter.add(REJECTED, 1);
  }

  /** Returns whether these are the first invalid records. */
  synchronized boolean onInvalid(int records, String reason, long nowMs) {
    Invalid before = invalid;
    String shortened = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    invalid = new Invalid(records + (before == null ? 0 : before.records()), shortened, nowMs);
    return before == null;
  }

  boolean hasReason() {
    return invalid != null;
  }

  boolean hasRecentInvalid(long nowMs) {
    Invalid last = invalid;
    return last != null && last.isRecent(nowMs);
  }

  long lastAttemptMs() {
    return Math.max(lastMs, lastErrorMs);
  }

  Use report(Use.Kind kind, String name, Now now) {
    return new Use(
        kind,
        name,
        lastMs == NEVER ? 0 : now.toWallMs(lastMs),
        meter.count(BYTES, now.ms()),
        meter.count(RECORDS, now.ms()),
        meter.total(BATCHES),
        meter.total(REJECTED),
        lastError,
        lastErrorMs == NEVER ? 0 : now.toWallMs(lastErrorMs),
        Optional.ofNullable(invalid)
            .map(it -> new Invalid(it.records(), it.reason(), now.toWallMs(it.lastMs()))));
  }
}
