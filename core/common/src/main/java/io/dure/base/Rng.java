package io.dure.base;

/** A source of random numbers, injected so that a simulation can be reproduced from its seed. */
public interface Rng {
  /** Returns a uniformly distributed value in [0, bound). {@code bound} must be positive. */
  int below(int bound);

  long nextLong();
}
