package io.dure.cli.security;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.InputLines;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.security.SaslText;
import io.dure.text.TextInput;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The options for a new password, which is generated, typed, or read from a file. A password is
 * never passed as an argument, because process arguments are visible to all users of a machine.
 */
final class PasswordOptions {
  /** The letters and digits for generated passwords, excluding those that are easily confused. */
  private static final String ALPHABET = "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

  private static final int LENGTH = 24;
  private static final Path STANDARD_INPUT = Path.of("-");

  @Option(
      names = "--ask-password",
      description = "Prompt for the password instead of generating one.")
  boolean ask;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "Read the password from the first line of a file, or from standard input if FILE is -.")
  Optional<Path> file = Optional.empty();

  boolean isGenerated() {
    return !ask && file.isEmpty();
  }

  String password() throws IOException {
    if (ask && file.isPresent()) {
      throw new CommandException("--ask-password and --password-file are mutually exclusive");
    }
    if (isGenerated()) {
      return random();
    }
    String password = file.isPresent() ? firstLine(file.get()) : typed();
    if (password.isEmpty()) {
      throw new CommandException("the password is empty");
    }
    if (!SaslText.isPortable(password)) {
      throw new CommandException(
          "the password contains characters that clients encode inconsistently; choose a"
              + " different password");
    }
    if (!password.equals(password.strip())) {
      TerminalOutput.standardError().line("warning: the password starts or ends with a space");
    }
    return password;
  }

  private static String random() {
    var random = new SecureRandom();
    return random
        .ints(LENGTH, 0, ALPHABET.length())
        .collect(
            StringBuilder::new, (text, i) -> text.append(ALPHABET.charAt(i)), StringBuilder::append)
        .toString();
  }

  private static String firstLine(Path file) throws IOException {
    try (InputStream in = file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(file)) {
      return TextInput.requireDecoded(
          TextInput.decode(new InputLines(in).next().orElse(new byte[0])));
    } catch (IOException e) {
      throw new CommandException("cannot read the password file: " + FailureText.message(e));
    }
  }

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal
  private static String typed() {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new CommandException(
          "--ask-password requires a terminal; in a script, use --password-file -");
    }
    char[] first = console.readPassword("New password: ");
    char[] second = console.readPassword("Confirm password: ");
    if (first == null || second == null) {
      throw new CommandException("no password was entered");
    }
    if (!new String(first).equals(new String(second))) {
      throw new CommandException("the passwords do not match; no changes were made");
    }
    return new String(first);
  }
}
