package io.dure.base;

/** A source of random numbers, injected so that a simulation can be repeated from its seed. */
public interface Rng {
  /** Uniform within [0, bound); {@code bound} is positive. */
  int below(int bound);

  long nextLong();
}
