package io.dure.sim;

import java.util.stream.LongStream;

/**
 * The seeds that a test runs. {@code -Dsim.seeds=100000} runs more, {@code -Dsim.seed=46} repeats
 * one.
 */
public final class Seeds {
  /** The value of {@code sim.seeds} in {@code ./dev soak}. */
  private static final int SOAK_SEEDS = 250;

  private Seeds() {}

  /**
   * Scales the number of a test's random runs by {@code sim.seeds}.
   *
   * @param inSoak the number in {@code ./dev soak}, and if the property is not set
   */
  public static int scaled(int inSoak) {
    long seeds = Integer.getInteger("sim.seeds", SOAK_SEEDS);
    return Math.toIntExact(Math.ceilDiv(inSoak * seeds, SOAK_SEEDS));
  }

  /**
   * Like {@link #scaled}, for a test that needs this many runs in every tier to reach its cases.
   */
  public static int atLeast(int inSoak) {
    return Math.max(inSoak, scaled(inSoak));
  }

  public static LongStream fromProperties(int defaultCount) {
    Long one = Long.getLong("sim.seed");
    return one != null
        ? LongStream.of(one)
        : LongStream.range(0, Integer.getInteger("sim.seeds", defaultCount));
  }
}
