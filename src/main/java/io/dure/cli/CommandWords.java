package io.dure.cli;

import io.dure.base.ShellWord;

/** Writes names into commands that are suggested to a person. */
final class CommandWords {
  private CommandWords() {}

  /** Returns a command's last argument, so that neither a shell nor the parser changes it. */
  static String last(String name) {
    return (name.startsWith("-") ? "-- " : "") + ShellWord.quote(name);
  }

  /**
   * Returns a name for {@code acl add}, or the placeholder if that command would take the name for
   * an option or a prefix.
   */
  static String inAcl(String name, String placeholder) {
    return name.isEmpty() || name.startsWith("-") || name.endsWith("*")
        ? placeholder
        : ShellWord.quote(name);
  }
}
