package io.dure.mirror.core;

import java.util.HashMap;
import java.util.Map;

/** Tracks since when values that are read from the source have been unchanged. */
public final class QuietPeriod<K, V> {
  /** The state of a value. */
  public enum State {
    /** The value has not been observed for long enough. */
    UNCONFIRMED,
    CHANGING,
    QUIET
  }

  private record Observed<V>(V value, long sinceMs, boolean changed) {}

  private Map<K, Observed<V>> observed = Map.of();

  /** Records values that were read no later than {@code nowMs}, and forgets all other keys. */
  public void observe(Map<K, V> values, long nowMs) {
    Map<K, Observed<V>> next = new HashMap<>();
    values.forEach((key, value) -> {
      Observed<V> before = observed.get(key);
      next.put(
          key,
          before != null && before.value().equals(value)
              ? before
              : new Observed<>(value, nowMs, before != null));
    });
    observed = next;
  }

  /** Returns whether the value has been the same since {@code sinceMs} (inclusive). */
  public State state(K key, long sinceMs) {
    Observed<V> found = observed.get(key);
    if (found == null) {
      return State.UNCONFIRMED;
    }
    if (found.sinceMs() <= sinceMs) {
      return State.QUIET;
    }
    return found.changed() ? State.CHANGING : State.UNCONFIRMED;
  }
}
