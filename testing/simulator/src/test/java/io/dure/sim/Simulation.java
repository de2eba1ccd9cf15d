package io.dure.sim;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** A simulation whose runs are determined by a seed. */
public interface Simulation {
  String name();

  /** Runs one seed to its end. Throws {@link Violation} if an invariant is violated. */
  Stats run(long seed, Trace.Sink sink);

  static Simulation of(String name, BiFunction<Long, Trace.Sink, Stats> runs) {
    return new Simulation() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public Stats run(long seed, Trace.Sink sink) {
        return runs.apply(seed, sink);
      }
    };
  }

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
   * @param others additional counters of this simulation, by name. A run includes those that are 0,
   *     so that the report can name what never occurred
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

    /** Returns these statistics with a 0 for each of the counters that they lack. */
    public Stats including(List<String> counters) {
      var zeros = new Stats(0, 0, 0, 0, 0);
      counters.forEach(name -> zeros.others.put(name, 0L));
      return plus(zeros);
    }

    public List<String> neverOccurred() {
      return others.keySet().stream().filter(name -> others.getOrDefault(name, 0L) == 0).toList();
    }

    @Override
    public String toString() {
      var text =
          new StringBuilder("%,d steps, %,d s of virtual time".formatted(steps, virtualMs / 1000));
      // Not every simulation counts these.
      new TreeMap<>(
              Map.of("records committed", committed, "epochs", elections, "messages", messages))
          .forEach(
              (name, count) -> text.append(count == 0 ? "" : ", %,d %s".formatted(count, name)));
      others.forEach((name, count) -> text.append(", %,d %s".formatted(count, name)));
      return text.toString();
    }
  }
}
