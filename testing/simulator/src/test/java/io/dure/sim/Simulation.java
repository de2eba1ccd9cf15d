package io.dure.sim;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A simulation whose runs are determined by a seed. */
public interface Simulation {
  String name();

  /** Runs one seed to its end. Throws {@link Violation} if an invariant is violated. */
  Stats run(long seed, Trace.Sink sink);

  /** Describes the statistics of some runs in one line. */
  default String summary(Stats stats) {
    return stats.toString();
  }

  /** Returns the lines that follow the summary of all runs. */
  default List<String> details(Stats stats) {
    return List.of();
  }

  /**
   * The statistics of one or more runs.
   *
   * @param others additional counters of this simulation, by name
   */
  record Stats(
      long steps,
      long committed,
      long elections,
      long messages,
      long virtualMs,
      SortedMap<String, Long> others) {
    public static final Stats NONE = new Stats(0, 0, 0, 0, 0);

    public Stats(long steps, long committed, long elections, long messages, long virtualMs) {
      this(steps, committed, elections, messages, virtualMs, new TreeMap<>());
    }

    public Stats plus(Stats other) {
      SortedMap<String, Long> sum = new TreeMap<>(others);
      other.others.forEach((name, count) -> sum.merge(name, count, Long::sum));
      return new Stats(
          steps + other.steps,
          committed + other.committed,
          elections + other.elections,
          messages + other.messages,
          virtualMs + other.virtualMs,
          sum);
    }

    @Override
    public String toString() {
      var text =
          new StringBuilder(
              "%,d steps, %,d records committed, %,d epochs, %,d messages, %,d s of virtual time"
                  .formatted(steps, committed, elections, messages, virtualMs / 1000));
      others.forEach((name, count) -> text.append(", %,d %s".formatted(count, name)));
      return text.toString();
    }
  }
}
