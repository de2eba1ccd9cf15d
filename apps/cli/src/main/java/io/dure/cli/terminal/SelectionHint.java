package io.dure.cli.terminal;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reminds the user of the options that selected the cluster, after a message that suggests a
 * command without them. A broker cannot know these options, and its message may quote users' text,
 * so the message itself is printed unchanged.
 */
public final class SelectionHint {
  private static final Pattern COMMAND = Pattern.compile("\\bdure [a-z]");

  private static volatile String options = "";

  private SelectionHint() {}

  /** Enables the hint for the rest of the process, unless there are no options. */
  public static void enable(String selectionOptions) {
    options = selectionOptions.strip();
  }

  /** Returns the line that follows a message. A JSON document has none. */
  public static Optional<String> after(String message) {
    boolean isJson = message.startsWith("{") || message.startsWith("[");
    return options.isEmpty()
            || isJson
            || message.contains(options)
            || !COMMAND.matcher(message).find()
        ? Optional.empty()
        : Optional.of("hint: to run that command on this cluster, add " + options);
  }
}
