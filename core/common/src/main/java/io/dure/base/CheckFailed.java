package io.dure.base;

/**
 * Thrown when an invariant is violated. The process logs it and stops; it is never caught in order
 * to continue.
 */
public final class CheckFailed extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CheckFailed(String message) {
    super(message);
  }
}
