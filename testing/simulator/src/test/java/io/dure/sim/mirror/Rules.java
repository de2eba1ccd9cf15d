package io.dure.sim.mirror;

import io.dure.sim.Violation;
import java.util.function.Supplier;

/** Reports violations of the rules of mirrors. */
final class Rules {
  private Rules() {}

  static void require(boolean condition, String rule, Supplier<String> details) {
    if (!condition) {
      throw new Violation(rule + ": " + details.get());
    }
  }
}
