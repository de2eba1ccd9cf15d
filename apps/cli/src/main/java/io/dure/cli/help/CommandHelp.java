package io.dure.cli.help;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** What the help says about one command, independently of its layout. */
public record CommandHelp(CommandSpec command) {
  private static final List<String> CONNECTION_OPTIONS =
      List.of("--bootstrap", "--profile", "--command-config", "--timeout");

  /** An argument, an option or a subcommand. */
  public record Entry(String name, String description) {}

  /** Returns one line with the arguments and the required options. */
  public String synopsis() {
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    if (!command.subcommands().isEmpty()) {
      words.add(visibleOptions().findAny().isPresent() ? "[COMMAND]" : "COMMAND");
    }
    command.positionalParameters().forEach(it -> words.add(label(it)));
    visibleOptions()
        .filter(it -> it.required() && it.group() == null)
        .forEach(it -> words.add(it.longestName() + valueLabel(it)));
    if (visibleOptions().findAny().isPresent()) {
      words.add("[OPTIONS]");
    }
    return String.join(" ", words);
  }

  public String description() {
    var usage = command.usageMessage();
    return text(
        Stream.of(usage.description(), usage.footer()).flatMap(Stream::of).toArray(String[]::new));
  }

  /** Returns the name and the first sentence of the description, for a list of commands. */
  public Entry summary() {
    return new Entry(
        String.join(", ", command.names()), description().replaceFirst("(?<=\\.) [A-Z].*", ""));
  }

  /** Returns lines for a shell, with comments. */
  public List<String> examples() {
    return Examples.of(command);
  }

  public List<CommandHelp> subcommands() {
    return command.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .distinct()
        .filter(it -> !it.usageMessage().hidden())
        .map(CommandHelp::new)
        .toList();
  }

  public List<Entry> arguments() {
    return command.positionalParameters().stream().map(it -> entry(it.paramLabel(), it)).toList();
  }

  /** Returns the command's own options in the order of their declaration, and the format last. */
  public List<Entry> options() {
    return visibleOptions()
        .filter(it -> !isForConnection(it))
        .sorted(Comparator.comparing(it -> it.longestName().equals("--output")))
        .map(it -> entry(label(it), it))
        .toList();
  }

  public List<Entry> connectionOptions() {
    return visibleOptions()
        .filter(this::isForConnection)
        .sorted(Comparator.comparing(it -> CONNECTION_OPTIONS.indexOf(it.longestName())))
        .map(it -> entry(label(it), it))
        .toList();
  }

  /** {@code profile create} has some of these names, but connects to nothing. */
  private boolean isForConnection(OptionSpec option) {
    return CONNECTION_OPTIONS.contains(option.longestName())
        && command.findOption("--profile") != null;
  }

  private Stream<OptionSpec> visibleOptions() {
    return command.options().stream()
        .filter(it -> !it.hidden() && !it.usageHelp() && !it.versionHelp());
  }

  private static String label(PositionalParamSpec argument) {
    boolean repeats = argument.isMultiValue() && !argument.paramLabel().contains(" ");
    String label = argument.paramLabel() + (repeats ? "..." : "");
    return argument.arity().min() == 0 ? "[" + label + "]" : label;
  }

  private static String label(OptionSpec option) {
    String names = String.join(", ", option.names());
    return (option.negatable() ? names.replace("--", "--[no-]") : names) + valueLabel(option);
  }

  private static String valueLabel(OptionSpec option) {
    if (option.arity().max() == 0 || option.negatable()) {
      return "";
    }
    String label = " " + option.paramLabel();
    if (!option.splitRegex().isEmpty()) {
      return label + ",...";
    }
    return option.arity().max() > 1 ? label + "..." : label;
  }

  private static Entry entry(String name, ArgSpec argument) {
    return new Entry(name, text(argument.description()));
  }

  /** Joins the lines of a description, which picocli defines as format strings. */
  private static String text(String[] lines) {
    return String.join(" ", lines)
        .replaceAll("(?<!%)%n", " ")
        .replace("%%", "%")
        .replaceAll("\\s+", " ")
        .strip();
  }
}
