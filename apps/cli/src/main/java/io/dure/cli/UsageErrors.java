package io.dure.cli;

import static io.dure.text.ProgramName.DURE;

import io.dure.text.PrintableText;
import io.dure.text.SimilarName;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports command line parse errors, with a suggestion if an argument looks mistyped. */
final class UsageErrors {
  /** Commands and options that delete or skip data. These are never suggested. */
  private static final Set<String> DESTRUCTIVE =
      Set.of(
          "decommission",
          "delete",
          "drain",
          "drop",
          "failover",
          "recover",
          "recover-metadata",
          "remove",
          "reset",
          "revoke",
          "truncate",
          "unset",
          "--all",
          "--erase-topics",
          "--purge",
          "--recopy",
          "--replace",
          "--skip-deleted",
          "--undo",
          "--yes",
          "--yes-lose-data");

  /** The minimum length of an argument that is treated as an abbreviation. */
  private static final int MIN_PREFIX_LENGTH = 3;

  private UsageErrors() {}

  /** Prints the error and returns the exit status. */
  static int report(ParameterException error) {
    CommandLine command = error.getCommandLine();
    PrintWriter errors = command.getErr();
    errors.println(PrintableText.escape(message(error)));
    Optional<String> correction =
        error instanceof UnmatchedArgumentException unmatched
            ? unmatched.getUnmatched().stream().findFirst().flatMap(word -> suggest(word, command))
            : Optional.empty();
    correction.ifPresentOrElse(
        word -> errors.println("Did you mean: " + word + "?"),
        () -> printHelpHint(command, errors));
    return CommandLine.ExitCode.USAGE;
  }

  private static void printHelpHint(CommandLine command, PrintWriter errors) {
    List<String> commands = visibleSubcommands(command).toList();
    if (!commands.isEmpty()) {
      errors.println("Commands: " + String.join(", ", commands));
    }
    String words = command.getCommandSpec().qualifiedName().replaceFirst("^dure", "");
    errors.println("For usage, run " + DURE + words + " --help");
  }

  private static Stream<String> visibleSubcommands(CommandLine command) {
    return command.getSubcommands().values().stream()
        .filter(each -> !each.getCommandSpec().usageMessage().hidden())
        .map(CommandLine::getCommandName);
  }

  /** Returns the parser's message without argument indexes or Java type names. */
  private static String message(ParameterException error) {
    String message = String.valueOf(error.getMessage());
    if (error instanceof UnmatchedArgumentException unmatched && message.startsWith("Unmatched")) {
      boolean expectsCommand = !error.getCommandLine().getSubcommands().isEmpty();
      return (expectsCommand ? "Unknown command: '" : "Unexpected argument: '")
          + unmatched.getUnmatched().getFirst()
          + "'";
    }
    return message
        .replaceFirst("positional parameter at index \\S+ \\((.+?)\\)", "$1")
        .replaceFirst("is not an? (short|int|long)$", "is not a valid integer");
  }

  private static Optional<String> suggest(String word, CommandLine command) {
    if (word.startsWith("-")) {
      return closest(
          word.replaceFirst("(?s)=.*", ""),
          command.getCommandSpec().options().stream()
              .filter(option -> !option.hidden())
              .flatMap(option -> Stream.of(option.names()))
              .filter(name -> name.startsWith("--")));
    }
    return closest(word, visibleSubcommands(command))
        .map(name -> command.getCommandName() + " " + name);
  }

  private static Optional<String> closest(String word, Stream<String> known) {
    List<String> names = known.toList();
    return SimilarName.of(word, names)
        .or(() ->
            names.stream()
                .filter(name -> word.length() >= MIN_PREFIX_LENGTH && name.startsWith(word))
                .findFirst())
        .filter(name -> !DESTRUCTIVE.contains(name));
  }
}
