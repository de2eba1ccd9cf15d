package io.dure.cli.terminal;

/**
 * Thrown when a command fails. The message is shown to the user and states the cause and the
 * remedy.
 */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CommandException(String message) {
    super(message);
  }
}
