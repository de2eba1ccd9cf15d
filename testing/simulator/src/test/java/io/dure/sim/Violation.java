package io.dure.sim;

import java.util.function.Supplier;

/** An invariant was violated, or there was no progress after all faults had ended. */
public final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public Violation(String message) {
    super(message);
  }

  public static void require(boolean holds, String rule, Supplier<String> detail) {
    if (!holds) {
      throw new Violation(rule + ": " + detail.get());
    }
  }
}
