package io.dure.cli.terminal;

import io.dure.text.Json;

/** The values of {@code --output}. */
public enum OutputFormat {
  TEXT,
  JSON;

  /** Prints a result in this format. */
  public void print(Object json, String text) {
    TerminalOutput.standard().lines(this == JSON ? Json.write(json) : text);
  }
}
