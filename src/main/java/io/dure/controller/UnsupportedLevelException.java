package io.dure.controller;

/**
 * Records were not appended, because a broker does not support their feature level. It rejects a
 * command; for the controller's own records it is a broken invariant.
 */
final class UnsupportedLevelException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient CommandResult.Result rejection;

  UnsupportedLevelException(CommandResult.Result rejection) {
    super(rejection.toString());
    this.rejection = rejection;
  }

  CommandResult.Result rejection() {
    return rejection;
  }
}
