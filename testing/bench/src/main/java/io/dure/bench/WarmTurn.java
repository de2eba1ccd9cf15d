package io.dure.bench;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/**
 * Repeats a turn until the brokers are warm. A JVM that is still compiling spends up to half of its
 * CPU time on that, which would be measured as the cost of the load.
 */
final class WarmTurn {
  /** A turn counts if the JIT compilers took less than this share of the brokers' CPU time. */
  static final double MAX_COMPILER_PERCENT = 5;

  /** Keeps idle compiler threads alive, because {@code /proc} omits the time of ended threads. */
  static final String JVM_FLAG = "-XX:-UseDynamicNumberOfCompilerThreads";

  private static final String COMPILER_PERCENT = "JIT % of CPU";
  private static final int MAX_ATTEMPTS = 60;

  private WarmTurn() {}

  /**
   * Returns the figures of the first turn in which the brokers were warm.
   *
   * @param name the system and workload, for progress and error messages
   * @throws IllegalStateException if the brokers do not become warm
   */
  static Figures measure(String name, List<Long> pids, Callable<Figures> turn) throws Exception {
    return measure(name, pids, turn, () -> true);
  }

  /** Also returns the figures of a turn that was not warm, once {@code mayRepeat} is false. */
  static Figures measure(
      String name, List<Long> pids, Callable<Figures> turn, BooleanSupplier mayRepeat)
      throws Exception {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Figures figures = measureOnce(pids, turn);
      if (figures.values().getOrDefault(COMPILER_PERCENT, Double.NaN) < MAX_COMPILER_PERCENT) {
        return figures;
      }
      if (!mayRepeat.getAsBoolean()) {
        System.out.println(name + "  not warm, but counted because the warm-up is limited");
        return figures;
      }
      System.out.println(name + "  warming up, not counted: " + Report.format(figures.values()));
    }
    throw new IllegalStateException(
        "%s: the JIT compilers still take %.0f %% or more of the CPU time after %d turns. Try longer turns with --seconds."
            .formatted(name, MAX_COMPILER_PERCENT, MAX_ATTEMPTS));
  }

  /** Runs one turn and returns its figures, including the compilers' share of CPU time. */
  static Figures measureOnce(List<Long> pids, Callable<Figures> turn) throws Exception {
    double compilerBefore = compilerSeconds(ThreadStat.of(pids));
    double totalBefore = ProcStat.cpuSeconds(pids);
    Figures figures = turn.call();
    double compiler = compilerSeconds(ThreadStat.of(pids)) - compilerBefore;
    return figures.put(
        COMPILER_PERCENT, 100 * compiler / (ProcStat.cpuSeconds(pids) - totalBefore));
  }

  /** Linux shortens thread names to 15 characters: "C2 CompilerThre". */
  static double compilerSeconds(ThreadStat threads) {
    return threads.cpuSeconds().entrySet().stream()
        .filter(thread -> thread.getKey().contains("CompilerThre"))
        .mapToDouble(thread -> thread.getValue())
        .sum();
  }
}
