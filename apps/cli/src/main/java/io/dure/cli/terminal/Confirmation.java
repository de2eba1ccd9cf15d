package io.dure.cli.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;

/** Asks the user whether a command may proceed. */
public final class Confirmation {
  private static final int MAX_RESPONSE_LENGTH = 80;

  private Confirmation() {}

  /** Prints the question on standard error, and returns whether the user responds with yes. */
  static boolean ask(String question) throws IOException {
    TerminalOutput.standardError().prompt(question + " [y/N] ");
    return readLine(System.in).strip().toLowerCase(Locale.ROOT).matches("y|yes");
  }

  /** Fails unless the user confirms on a terminal. Commands call this without {@code --yes}. */
  public static void require(String question) throws IOException {
    if (!StandardStreams.isInteractive()) {
      throw new CommandException("no changes were made; add --yes to confirm");
    }
    if (!ask(question)) {
      throw new CommandException("no changes were made");
    }
  }

  /** Reads one line without reading ahead, because records may follow. */
  private static String readLine(InputStream input) throws IOException {
    var line = new StringBuilder();
    for (int c = input.read(); c >= 0 && c != '\n'; c = input.read()) {
      if (line.length() < MAX_RESPONSE_LENGTH) {
        line.append((char) c);
      }
    }
    return line.toString();
  }
}
