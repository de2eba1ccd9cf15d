package io.dure.cli.files;

import io.dure.cli.terminal.CommandException;
import java.nio.file.Path;

/** A line of a resource file, counted from 1. */
record Location(Path file, int line) {
  CommandException error(String message) {
    return new CommandException(this + ": " + message);
  }

  @Override
  public String toString() {
    return file + ":" + line;
  }
}
