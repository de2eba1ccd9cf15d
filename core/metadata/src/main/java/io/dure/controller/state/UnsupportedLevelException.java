package io.dure.controller.state;

import io.dure.controller.api.CommandResult;

/**
 * Thrown when records are not appended because the cluster lacks their feature level. For a command
 * this is a rejection; for the controller's own records it is a broken invariant.
 */
public final class UnsupportedLevelException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient CommandResult.Result rejection;

  UnsupportedLevelException(CommandResult.Result rejection) {
    super(rejection.toString());
    this.rejection = rejection;
  }

  public CommandResult.Result rejection() {
    return rejection;
  }
}
