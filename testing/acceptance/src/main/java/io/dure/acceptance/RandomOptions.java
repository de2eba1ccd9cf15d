package io.dure.acceptance;

import java.util.List;

/**
 * The options of randomized scenarios.
 *
 * @param only the fault types to inject, or the cases to run; empty for all
 */
public record RandomOptions(int rounds, long seed, List<String> only) {
  public RandomOptions {
    only = List.copyOf(only);
  }
}
