package io.dure.cli.terminal;

import io.dure.text.SimilarName;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;

/**
 * A topic or group that a command would create as a side effect, possibly because of a typo. An
 * interactive user is prompted first. A script only gets a warning, because it may rely on the
 * creation.
 *
 * @param kind {@code topic} or {@code group}
 * @param similar an existing name that is similar to this one
 */
public record MissingName(String kind, String name, Optional<String> similar) {
  public static MissingName among(String kind, String name, Collection<String> existing) {
    return new MissingName(kind, name, SimilarName.of(name, existing));
  }

  /** Prints a warning and its consequence to standard error. */
  public void warn(String consequence) {
    TerminalOutput.standardError().line("warning: " + description() + " " + consequence);
  }

  /** Prompts for confirmation to create the resource, and fails unless the user confirms. */
  public void confirm() throws IOException {
    TerminalOutput.standardError().line(description());
    if (!Confirmation.ask("Create " + kind + " " + name + "?")) {
      throw new CommandException(
          "no changes were made; correct the name, or create the " + kind + " with --create");
    }
  }

  public String description() {
    return "%s %s does not exist.%s"
        .formatted(kind, name, similar.map(other -> " Did you mean " + other + "?").orElse(""));
  }
}
