package io.dure.cli.terminal;

import io.dure.base.ShellWord;

/** Writes names into commands that are suggested to a person. */
public final class CommandWords {
  private CommandWords() {}

  /** Returns a command's last argument, so that neither a shell nor the parser changes it. */
  public static String last(String name) {
    return (name.startsWith("-") ? "-- " : "") + ShellWord.quote(name);
  }

  /**
   * Returns a name for {@code acl add}, or the placeholder if that command would take the name for
   * an option or a prefix.
   */
  public static String inAcl(String name, String placeholder) {
    return name.isEmpty() || name.startsWith("-") || name.endsWith("*")
        ? placeholder
        : ShellWord.quote(name);
  }
}
