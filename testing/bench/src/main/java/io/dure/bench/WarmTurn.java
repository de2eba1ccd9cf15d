package io.dure.bench;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/**
 * Repeats the turns of one system and workload until the brokers are warm: their rate has stopped
 * rising, and the JIT compilers are nearly idle. A JVM that is still compiling spends up to half of
 * its CPU time on that, which would be measured as the cost of the load.
 */
final class WarmTurn {
  private static final double MAX_COMPILER_PERCENT = 5;

  /** A rate rises if it exceeds that of all earlier turns by this factor. */
  private static final double RISE = 1.05;

  /** One turn without a rise could be a slow one by chance. */
  private static final int TURNS_WITHOUT_RISE = 2;

  /** Keeps idle compiler threads alive, because {@code /proc} omits the time of ended threads. */
  static final String JVM_FLAG = "-XX:-UseDynamicNumberOfCompilerThreads";

  private static final String COMPILER_PERCENT = "JIT % of CPU";
  private static final int MAX_ATTEMPTS = 60;

  private final String name;
  private final BooleanSupplier mayRepeat;
  private double bestRate;
  private int turnsWithoutRise;
  private boolean isWarm;

  /**
   * @param name the system and workload, for progress and error messages
   * @param mayRepeat once false, turns count although the brokers are not warm
   */
  WarmTurn(String name, BooleanSupplier mayRepeat) {
    this.name = name;
    this.mayRepeat = mayRepeat;
  }

  /**
   * Returns the figures of a turn of warm brokers. No turn is rejected after the warm-up, because
   * that would select the slow ones.
   *
   * @throws IllegalStateException if the brokers do not become warm
   */
  Figures measure(List<Long> pids, Callable<Figures> turn) throws Exception {
    for (int attempt = 0; !isWarm; attempt++) {
      if (attempt == MAX_ATTEMPTS) {
        throw new IllegalStateException(
            "%s: not warm after %d turns. Try longer turns with --seconds."
                .formatted(name, MAX_ATTEMPTS));
      }
      if (!mayRepeat.getAsBoolean()) {
        System.out.println(name + "  not warm, but counted because the warm-up is limited");
        break;
      }
      Figures figures = measureOnce(pids, turn);
      System.out.println(name + "  warming up, not counted: " + Report.format(figures.values()));
      isWarm =
          hasStoppedRising(figures)
              && figures.values().getOrDefault(COMPILER_PERCENT, Double.NaN) < MAX_COMPILER_PERCENT;
    }
    return measureOnce(pids, turn);
  }

  /** The rate is the first figure per second. A workload without one has none that could rise. */
  private boolean hasStoppedRising(Figures figures) {
    Optional<Double> rate =
        figures.values().entrySet().stream()
            .filter(figure -> figure.getKey().endsWith("/s"))
            .map(Map.Entry::getValue)
            .findFirst();
    rate.ifPresent(it -> {
      turnsWithoutRise = it > RISE * bestRate ? 0 : turnsWithoutRise + 1;
      bestRate = Math.max(bestRate, it);
    });
    return rate.isEmpty() || turnsWithoutRise >= TURNS_WITHOUT_RISE;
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
