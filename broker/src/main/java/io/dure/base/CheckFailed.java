package io.dure.base;

/**
 * An invariant does not hold. The process logs that and stops; the exception is never caught to
 * continue.
 */
public final class CheckFailed extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CheckFailed(String message) {
    super(message);
  }
}
