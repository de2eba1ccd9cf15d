package io.dure.broker.request;

import io.dure.wire.WireError;

/** Thrown when an admin request cannot be executed. The message is returned to the client. */
public final class AdminRejection extends Exception {
  private static final long serialVersionUID = 1L;

  private final WireError error;

  public AdminRejection(WireError error, String message) {
    super(message);
    this.error = error;
  }

  public AdminRejection(String message) {
    this(WireError.INVALID_REQUEST, message);
  }

  public Denial denial() {
    return new Denial(error, String.valueOf(getMessage()));
  }
}
