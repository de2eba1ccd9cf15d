package io.dure.sim;

import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the events of a run for {@link Simulation.Stats}, including those that do not occur. */
public final class EventCounts<E extends Enum<E>> {
  private final Class<E> type;
  private final SortedMap<E, Long> counts = new TreeMap<>();

  public EventCounts(Class<E> type) {
    this.type = type;
  }

  public void count(E event) {
    counts.merge(event, 1L, Long::sum);
  }

  /** Returns a new map, in which {@code POWER_LOSSES} has the name "power losses". */
  public SortedMap<String, Long> byName() {
    SortedMap<String, Long> named = new TreeMap<>();
    for (E event : type.getEnumConstants()) {
      named.put(
          event.name().toLowerCase(Locale.ROOT).replace('_', ' '), counts.getOrDefault(event, 0L));
    }
    return named;
  }
}
