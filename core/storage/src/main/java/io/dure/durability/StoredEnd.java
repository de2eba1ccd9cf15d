package io.dure.durability;

import java.util.Optional;

/**
 * The end offset of a log, stored outside its directory. At the next startup it reveals a lost or
 * stale directory. Owned by one {@link Durability}.
 *
 * <p>The offset covers only records that are both durable and committed, because other records may
 * be truncated. It is at least 1 before any record is acknowledged, which distinguishes a lost log
 * from a log that was always empty. It decreases only when the log is truncated below it.
 */
final class StoredEnd {
  /** All logs store their end offsets at the same time, so that they share one flush. */
  private static final long PERIOD_MS = 2_000;

  private enum State {
    /** The stored state allows an empty log. */
    EMPTY,
    /** The end offset 1 is being stored. */
    FILLING,
    /** The stored state indicates that the log has records. */
    FILLED,
    /** The end offset 0 is being stored. */
    EMPTYING
  }

  private State state;

  /** The last end offset that was passed to the store. It may not be durable yet. */
  private long end;

  /**
   * The sequence number of state changes that wait for the store; only the newest change completes.
   */
  private int sequence;

  private long period;

  StoredEnd(long end) {
    set(end);
  }

  private void set(long stored) {
    end = stored;
    state = stored > 0 ? State.FILLED : State.EMPTY;
  }

  long end() {
    return end;
  }

  /** Returns whether it is durably stored that the log has records. */
  boolean isFilled() {
    return state == State.FILLED;
  }

  /** Returns whether the next startup would accept an empty log. */
  boolean allowsEmptyLog() {
    return state == State.EMPTY;
  }

  /** Starts storing that the log has records, before its durable records are acknowledged. */
  Optional<DurabilityEffect> fill() {
    return switch (state) {
      case EMPTY, EMPTYING -> await(State.FILLING, 1);
      case FILLING, FILLED -> Optional.empty();
    };
  }

  /** Starts storing that the log may be empty, before it is truncated completely. */
  Optional<DurabilityEffect> empty() {
    return switch (state) {
      case FILLING, FILLED -> await(State.EMPTYING, 0);
      case EMPTY, EMPTYING -> Optional.empty();
    };
  }

  private Optional<DurabilityEffect> await(State next, long stored) {
    state = next;
    end = stored;
    return Optional.of(new DurabilityEffect.StoreEnd(end, ++sequence));
  }

  /** Records a completed write, and returns whether the state has changed. */
  boolean onStored(int storedSequence) {
    boolean awaited =
        storedSequence == sequence && (state == State.FILLING || state == State.EMPTYING);
    if (awaited) {
      set(end);
    }
    return awaited;
  }

  /** Stores {@code wanted} if it is beyond the stored end. */
  Optional<DurabilityEffect> advance(long wanted) {
    if (state != State.FILLED || wanted <= end) {
      return Optional.empty();
    }
    end = wanted;
    return Optional.of(new DurabilityEffect.StoreEnd(end, ++sequence));
  }

  /** Like {@link #advance}, but at most once per period. */
  Optional<DurabilityEffect> onTick(long nowMs, long wanted) {
    if (nowMs / PERIOD_MS == period) {
      return Optional.empty();
    }
    period = nowMs / PERIOD_MS;
    return advance(wanted);
  }

  /**
   * Records that the host stores the end offset together with a joined epoch. No acknowledgment
   * counts before that epoch is durable, so nothing has to wait for this write.
   */
  void onJoining(long wanted) {
    end = Math.max(end, wanted);
    if (state != State.FILLING) {
      set(end);
    }
  }

  void onTruncated(long logEnd) {
    end = Math.min(end, logEnd);
    if (end == 0) {
      set(0);
    }
  }
}
