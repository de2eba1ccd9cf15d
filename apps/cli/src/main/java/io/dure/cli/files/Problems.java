package io.dure.cli.files;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;

/** Collects the errors in the files, so that one run reports many. */
final class Problems {
  private static final int MAX_SHOWN = 20;

  private final Set<String> messages = new LinkedHashSet<>();

  void add(CommandException problem) {
    messages.add(String.valueOf(problem.getMessage()));
  }

  /** Runs a step, and keeps its error. */
  void attempt(Runnable step) {
    try {
      step.run();
    } catch (CommandException e) {
      add(e);
    }
  }

  /** Fails if there are errors. */
  void requireNone(String conclusion) {
    if (!messages.isEmpty()) {
      var lines = new ArrayList<>(messages.stream().limit(MAX_SHOWN).toList());
      if (messages.size() > MAX_SHOWN) {
        lines.add("and " + Plural.count(messages.size() - MAX_SHOWN, "more error"));
      }
      throw new CommandException(String.join("\nerror: ", lines) + "\n" + conclusion);
    }
  }

  void requireNone() {
    requireNone("No changes were made.");
  }
}
