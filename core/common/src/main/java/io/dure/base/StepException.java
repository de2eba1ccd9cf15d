package io.dure.base;

/**
 * The expected failure of an asynchronous step, such as a request without a response. It has no
 * stack trace. Its message is meant for operators and contains no secret.
 */
public class StepException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StepException(String message) {
    super(message, null, false, false);
  }

  public final String text() {
    return String.valueOf(getMessage());
  }
}
