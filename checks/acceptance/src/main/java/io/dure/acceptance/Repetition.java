package io.dure.acceptance;

import java.util.List;

/**
 * What was asked of looks in which random things happen.
 *
 * @param only kinds of what may happen; empty: all of them
 */
public record Repetition(int rounds, long seed, List<String> only) {
  public Repetition {
    only = List.copyOf(only);
  }
}
