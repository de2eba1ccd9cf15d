package io.dure.backup.admin;

import io.dure.base.StepException;
import io.dure.broker.request.Denial;
import io.dure.wire.WireError;

/** The failure of a request whose client lacks a permission. */
final class DeniedException extends StepException {
  private static final long serialVersionUID = 1;

  private final WireError error;

  DeniedException(Denial denial) {
    super(denial.text());
    this.error = denial.error();
  }

  Denial denial() {
    return new Denial(error, text());
  }
}
