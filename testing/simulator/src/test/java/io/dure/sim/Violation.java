package io.dure.sim;

/** An invariant was violated, or there was no progress after all faults had ended. */
public final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public Violation(String message) {
    super(message);
  }
}
