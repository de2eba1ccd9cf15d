package io.dure.durability;

import java.util.OptionalLong;

/**
 * Decides whether a log would benefit from {@link Mode.Direct}: many bytes become durable at a
 * time, and no consumer depends on the page cache. Owned by one {@link Durability}.
 */
final class DirectDemand {
  /** A consumer that still lags after this time reads from the device once more. */
  static final long SUSPENSION_MS = 60_000;

  private final DirectLimits limits;
  private long bytes;
  private int rounds;
  private boolean appendedInRound;
  private boolean largeRounds;
  private OptionalLong suspendedUntilMs = OptionalLong.empty();

  DirectDemand(DirectLimits limits) {
    this.limits = limits;
  }

  void onAppended(int sizeBytes) {
    bytes += sizeBytes;
    appendedInRound = true;
  }

  /** Ends a round. The journal entries of one write complete together and count once. */
  void onDurable() {
    rounds += appendedInRound ? 1 : 0;
    appendedInRound = false;
    long needed = (long) limits.rounds() * limits.roundBytes() / (largeRounds ? 2 : 1);
    if (rounds == limits.rounds() || bytes >= needed) {
      largeRounds = bytes >= needed;
      bytes = 0;
      rounds = 0;
    }
  }

  void suspend(long nowMs) {
    suspendedUntilMs = OptionalLong.of(nowMs + SUSPENSION_MS);
  }

  void onTick(long nowMs) {
    if (suspendedUntilMs.orElse(Long.MAX_VALUE) <= nowMs) {
      suspendedUntilMs = OptionalLong.empty();
    }
  }

  boolean exists() {
    return largeRounds && suspendedUntilMs.isEmpty();
  }
}
