package io.dure.durability;

import java.util.Optional;

/**
 * The end of a log that is stored outside its directory. At the next start it reveals a directory
 * that is lost or older than it should be. Owned by one {@link Durability}.
 *
 * <p>The end covers only records that are both durable and committed, because others may be
 * truncated. It is at least 1 before any record is acknowledged, which distinguishes a lost log
 * from one that was always empty. It falls only when the log is truncated below it.
 */
final class StoredEnd {
  /** All logs store their ends at the same moments, so that one flush serves them all. */
  private static final long PERIOD_MS = 2_000;

  private enum State {
    /** It is stored that the log may be empty. */
    EMPTY,
    /** The end 1 is being stored. */
    FILLING,
    /** It is stored that the log has records. */
    FILLED,
    /** The end 0 is being stored. */
    EMPTYING
  }

  private State state;

  /** The last end that was passed to the store. It may not be durable yet. */
  private long end;

  /** Numbers the changes of state that wait for the store; only the newest one completes. */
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

  /** Whether it is durable that the log has records. */
  boolean isFilled() {
    return state == State.FILLED;
  }

  /** Whether the next start would accept an empty log. */
  boolean allowsEmptyLog() {
    return state == State.EMPTY;
  }

  /** The log has durable records that are to be acknowledged. */
  Optional<DurabilityEffect> fill() {
    return switch (state) {
      case EMPTY, EMPTYING -> await(State.FILLING, 1);
      case FILLING, FILLED -> Optional.empty();
    };
  }

  /** The log is to be truncated to nothing. */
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

  /** As {@link #advance}, but at most once in a period. */
  Optional<DurabilityEffect> onTick(long nowMs, long wanted) {
    if (nowMs / PERIOD_MS == period) {
      return Optional.empty();
    }
    period = nowMs / PERIOD_MS;
    return advance(wanted);
  }

  /**
   * The host stores the end together with a joined epoch. No acknowledgement counts before that
   * epoch is durable, so nothing has to wait for this write.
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
