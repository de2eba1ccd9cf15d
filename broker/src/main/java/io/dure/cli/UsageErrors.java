package io.dure.cli;

import io.dure.base.PrintableText;
import io.dure.base.SimilarName;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports a command line that cannot be parsed, with a correction if a word looks mistyped. */
final class UsageErrors {
  /** Commands and options that delete or skip something. They are never suggested. */
  private static final Set<String> DESTRUCTIVE =
      Set.of(
          "decommission",
          "delete",
          "drain",
          "drop",
          "recover",
          "recover-metadata",
          "remove",
          "reset",
          "revoke",
          "unset",
          "--all",
          "--yes-lose-data");

  /** A shorter word is not taken for an abbreviation. */
  private static final int MIN_PREFIX_LENGTH = 3;

  private UsageErrors() {}

  /** Prints the error, and returns the exit status. */
  static int report(ParameterException error) {
    CommandLine command = error.getCommandLine();
    PrintWriter errors = command.getErr();
    errors.println(PrintableText.escape(String.valueOf(error.getMessage())));
    Optional<String> correction =
        error instanceof UnmatchedArgumentException unmatched
            ? unmatched.getUnmatched().stream().findFirst().flatMap(word -> correct(word, command))
            : Optional.empty();
    correction.ifPresentOrElse(
        word -> errors.println("Did you mean: " + word + "?"), () -> command.usage(errors));
    return CommandLine.ExitCode.USAGE;
  }

  private static Optional<String> correct(String word, CommandLine command) {
    if (word.startsWith("-")) {
      return closest(
          word.replaceFirst("(?s)=.*", ""),
          command.getCommandSpec().options().stream()
              .filter(option -> !option.hidden())
              .flatMap(option -> Stream.of(option.names()))
              .filter(name -> name.startsWith("--")));
    }
    return closest(
            word,
            command.getSubcommands().values().stream()
                .filter(each -> !each.getCommandSpec().usageMessage().hidden())
                .map(CommandLine::getCommandName))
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
