package io.dure.sim;

import io.dure.base.Rng;
import java.util.List;
import java.util.SplittableRandom;

/** The random number generator of a run, derived from its seed. */
public final class SimRng implements Rng {
  private final SplittableRandom random;

  public SimRng(long seed) {
    // Without this step, adjacent seeds would produce similar initial numbers.
    this.random = new SplittableRandom(new SplittableRandom(seed).nextLong());
  }

  private SimRng(SplittableRandom random) {
    this.random = random;
  }

  /** Returns an independent generator: drawing from it does not change the numbers of this one. */
  public SimRng split() {
    return new SimRng(random.split());
  }

  @Override
  public int below(int bound) {
    return random.nextInt(bound);
  }

  @Override
  public long nextLong() {
    return random.nextLong();
  }

  /** Returns a number between {@code least} and {@code most}, both inclusive. */
  public long between(long least, long most) {
    return least + random.nextLong(most - least + 1);
  }

  /** Like {@link #between}, for positive bounds. Each order of magnitude is equally likely. */
  public long anyMagnitude(long least, long most) {
    return Math.round(least * StrictMath.pow((double) most / least, random.nextDouble()));
  }

  public boolean chance(int perMille) {
    return random.nextInt(1000) < perMille;
  }

  public <T> T pick(List<T> items) {
    return items.get(below(items.size()));
  }
}
