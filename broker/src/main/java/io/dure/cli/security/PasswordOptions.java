package io.dure.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.SaslText;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.InputLines;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The options for a new password: made at random, typed, or read from a file. It is never an
 * argument, as every user of a machine sees the arguments of its processes.
 */
final class PasswordOptions {
  /** Letters and digits that are not mistaken for each other. */
  private static final String LETTERS = "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

  private static final int LENGTH = 24;
  private static final Path STANDARD_INPUT = Path.of("-");

  @Option(names = "--ask-password", description = "Ask for the password. Without, one is made.")
  boolean ask;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "Take the password from the first line of a file; - is the standard input.")
  Optional<Path> file = Optional.empty();

  boolean isMade() {
    return !ask && file.isEmpty();
  }

  String password() throws IOException {
    if (ask && file.isPresent()) {
      throw new CommandException("give --ask-password or --password-file, not both");
    }
    if (isMade()) {
      return random();
    }
    String password = file.isPresent() ? firstLine(file.get()) : typed();
    if (password.isEmpty()) {
      throw new CommandException("the password is empty");
    }
    if (!SaslText.isPortable(password)) {
      throw new CommandException(
          "the password has letters that clients encode in different ways; take others");
    }
    return password;
  }

  private static String random() {
    var random = new SecureRandom();
    return random
        .ints(LENGTH, 0, LETTERS.length())
        .collect(
            StringBuilder::new, (text, i) -> text.append(LETTERS.charAt(i)), StringBuilder::append)
        .toString();
  }

  private static String firstLine(Path file) throws IOException {
    try (InputStream in = file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(file)) {
      return new InputLines(in).next().map(line -> new String(line, UTF_8)).orElse("");
    } catch (IOException e) {
      throw new CommandException("cannot read --password-file " + file + ": " + e);
    }
  }

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal
  private static String typed() {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new CommandException(
          "--ask-password needs a terminal; a program gives the password by --password-file -");
    }
    char[] first = console.readPassword("New password: ");
    char[] second = console.readPassword("Once more: ");
    if (first == null || second == null) {
      throw new CommandException("no password was typed");
    }
    if (!new String(first).equals(new String(second))) {
      throw new CommandException("the two passwords differ; nothing was changed");
    }
    return new String(first);
  }
}
