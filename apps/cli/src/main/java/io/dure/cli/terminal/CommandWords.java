package io.dure.cli.terminal;

import io.dure.text.ShellWord;

/** Quotes names for use in commands that are suggested to the user. */
public final class CommandWords {
  private CommandWords() {}

  /** Quotes a command's last argument so that neither the shell nor the parser reinterprets it. */
  public static String last(String name) {
    return (name.startsWith("-") ? "-- " : "") + ShellWord.quote(name);
  }

  /**
   * Quotes a name for {@code acl add}, or returns the placeholder if that command would interpret
   * the name as an option or a prefix.
   */
  public static String inAcl(String name, String placeholder) {
    return name.isEmpty() || name.startsWith("-") || name.endsWith("*")
        ? placeholder
        : ShellWord.quote(name);
  }
}
