package io.dure.mirror.core;

import java.util.Optional;

/**
 * Tracks the last time at which a copy was complete. Every tombstone and marker that the copy lacks
 * was committed after that time, so the source retains it for {@code delete.retention.ms} more.
 *
 * <p>A partition stops if it receives compacted data later, or an emptied marker of an open
 * transaction. For compacted topics, the time is stored periodically, so that it survives a
 * restart.
 */
final class CopyHorizon {
  /** The source's high watermark at or after a wall-clock time. */
  private record Mark(long highWatermark, long wallMs) {}

  private long completeAtMs = -1;

  /** When this leader last saw the copy complete, or first tried to fill an empty one. */
  private Optional<Long> observedAtMs = Optional.empty();

  /** The oldest observation that the copy has not reached. */
  private Optional<Mark> mark = Optional.empty();

  /** Adopts the time from the metadata log, which may be much earlier than the true one. */
  void onStored(long wallMs) {
    completeAtMs = Math.max(completeAtMs, wallMs);
  }

  /** Restarts for a copy that has no record, and therefore needs no earlier tombstone. */
  void restart(long wallMs) {
    mark = Optional.empty();
    completeAtMs = Math.max(completeAtMs, wallMs);
    observedAtMs = observedAtMs.or(() -> Optional.of(wallMs));
  }

  void observe(long highWatermark, long wallMs, long committed) {
    if (committed >= highWatermark) {
      advance(wallMs);
    } else if (mark.isEmpty()) {
      mark = Optional.of(new Mark(highWatermark, wallMs));
    }
  }

  void onCommitted(long committed) {
    if (mark.isPresent() && committed >= mark.get().highWatermark()) {
      advance(mark.get().wallMs());
      mark = Optional.empty();
    }
  }

  private void advance(long wallMs) {
    completeAtMs = Math.max(completeAtMs, wallMs);
    observedAtMs = Optional.of(completeAtMs);
  }

  /** Returns the latest known time, which is safe but may be too early. */
  long completeAtMs() {
    return completeAtMs;
  }

  Optional<Long> observedAtMs() {
    return observedAtMs;
  }
}
