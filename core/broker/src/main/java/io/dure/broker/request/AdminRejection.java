package io.dure.broker.request;

import io.dure.wire.WireError;

/** Thrown when an admin request cannot be executed. The message is returned to the client. */
public final class AdminRejection extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Denial denial;

  public AdminRejection(Denial denial) {
    super(denial.text());
    this.denial = denial;
  }

  public AdminRejection(WireError error, String message) {
    this(new Denial(error, message));
  }

  public AdminRejection(String message) {
    this(WireError.INVALID_REQUEST, message);
  }

  public Denial denial() {
    return denial;
  }
}
