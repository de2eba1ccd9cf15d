package io.dure.cli.terminal;

import io.dure.base.SimilarName;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;

/**
 * A topic or group that a command would create as a side effect, possibly from a mistyped name. A
 * person at a terminal is asked first. A script gets a warning, as it may rely on the creation.
 *
 * @param kind {@code topic} or {@code group}
 * @param similar an existing name that is close to this one
 */
public record MissingName(String kind, String name, Optional<String> similar) {
  private static final int MAX_ANSWER_LENGTH = 80;

  public static MissingName among(String kind, String name, Collection<String> existing) {
    return new MissingName(kind, name, SimilarName.of(name, existing));
  }

  /** Prints a warning on standard error, followed by what happens now. */
  public void warn(String consequence) {
    TerminalOutput.aside().line("warning: " + description() + " " + consequence);
  }

  /** Asks whether to create it, and fails unless the answer is yes. */
  public void confirm() throws IOException {
    TerminalOutput.aside().line(description());
    TerminalOutput.aside().prompt("Create " + kind + " " + name + "? [y/N] ");
    if (!readLine(System.in).strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
      throw new CommandException(
          "nothing was changed; correct the name, or create the " + kind + " with --create");
    }
  }

  private String description() {
    return "%s %s does not exist.%s"
        .formatted(kind, name, similar.map(other -> " Did you mean " + other + "?").orElse(""));
  }

  /** Reads no further than the end of the line, as records may follow. */
  private static String readLine(InputStream input) throws IOException {
    var line = new StringBuilder();
    for (int c = input.read(); c >= 0 && c != '\n'; c = input.read()) {
      if (line.length() < MAX_ANSWER_LENGTH) {
        line.append((char) c);
      }
    }
    return line.toString();
  }
}
