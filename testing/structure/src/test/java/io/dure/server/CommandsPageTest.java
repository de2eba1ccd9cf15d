package io.dure.server;

import static java.util.Collections.frequency;
import static java.util.stream.Collectors.joining;

import io.dure.base.GeneratedPage;
import io.dure.cli.DureCommand;
import io.dure.cli.help.CommandHelp;
import io.dure.cli.help.CommandHelp.Entry;
import io.dure.server.config.Arguments;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Generates the reference of commands from their help. */
class CommandsPageTest {
  private static final String INTRODUCTION =
      """
      # Commands

      `./dev docs` generates this page from the output of `./dure COMMAND --help`. [The command line](command-line.md) describes
      exit statuses, client files, durations and times.

      | Task | Commands |
      |---|---|
      """;

  private static final Set<String> USUAL_OUTPUT =
      Set.of(
          "Output format: text or json (default: text).", "Output format: text (default) or json.");

  /** The commands that the broker's program parses. */
  private static final Map<String, String> OWN_HELP =
      Map.of(
          "start",
          Arguments.help(List.of("--help")).orElseThrow(),
          "recover-metadata",
          new RecoverMetadata(System.out).parser().getUsageMessage(Ansi.OFF));

  private final CommandLine dure = DureCommand.line();
  private final List<Entry> connection =
      new CommandHelp(dure.getSubcommands().get("status").getCommandSpec()).connectionOptions();
  private final StringBuilder page = new StringBuilder(INTRODUCTION);

  /** The anchor of the section that describes each option. */
  private final Map<Entry, String> sectionOf = new HashMap<>();

  @Test
  void pageMatchesTheHelp() throws IOException {
    List<CommandHelp> commands = new CommandHelp(dure.getCommandSpec()).subcommands();
    Map<String, String> links = new LinkedHashMap<>();
    for (CommandHelp each : commands) {
      String name = each.command().name();
      links.merge(DureCommand.headingOf(name), link(name), (a, b) -> a + ", " + b);
    }
    links.forEach((task, names) -> page.append("| %s | %s |\n".formatted(task, names)));
    page.append(
        "\n## Connection options\n\nEvery command that connects to a cluster accepts these.\n");
    table("connection-options", "", connection);
    page.append(
        """

        ## Output

        `-o, --output FORMAT` selects `text`, which is the default, or [`json`](command-line.md#output-for-programs). Every command accepts it, except
        %s.
        """
            .formatted(withoutOutput(commands).collect(joining(", "))));
    page.append("\n## Confirmation\n\nThe commands below say whether they accept these.\n");
    table(
        "confirmation",
        "",
        sharedEntries(commands.stream().flatMap(it -> it.subcommands().stream()).toList()).stream()
            .filter(it -> Set.of("--dry-run", "--yes").contains(it.name()))
            .toList());
    commands.forEach(it -> section("##", it, List.of()));

    GeneratedPage.check("docs/reference/commands.md", page.toString());
  }

  /**
   * Appends a command and its subcommands.
   *
   * @param inParent the entries that the section of the parent command describes
   */
  private void section(String level, CommandHelp help, List<Entry> inParent) {
    String name = nameOf(help);
    page.append("\n%s %s\n\n".formatted(level, name));
    if (OWN_HELP.containsKey(name)) {
      page.append("```text\n").append(OWN_HELP.get(name)).append("```\n");
      return;
    }
    String synopsis = help.synopsis().replace(" [OPTIONS]", "");
    page.append(isRunnable(help) && !synopsis.endsWith(name) ? "`" + synopsis + "`\n\n" : "");
    page.append(GeneratedPage.escape(help.description())).append("\n");
    if (isRunnable(help) && !onlyRepeatsSynopsis(help.examples(), name)) {
      page.append("\n```sh\n").append(String.join("\n", help.examples())).append("\n```\n");
    }
    String references =
        entries(help)
            .filter(sectionOf::containsKey)
            .map(it ->
                "[`%s`](#%s)"
                    .formatted(
                        it.name().replaceFirst("^(-\\w, )?(\\S+).*", "$2"), sectionOf.get(it)))
            .collect(joining(", "));
    table(name, "", entries(help).filter(it -> !inParent.contains(it)).toList());
    page.append(references.isEmpty() ? "" : "\nShared options: " + references + ".\n");

    List<Entry> shared = sharedEntries(help.subcommands());
    table(name, "Shared ", shared);
    help.subcommands().forEach(it -> section("###", it, shared));
  }

  /** Returns whether the only example is the command with at most one argument. */
  private static boolean onlyRepeatsSynopsis(List<String> examples, String name) {
    return String.join("\n", examples).matches("\\./dure " + name + "( \\w[\\w-]*)?");
  }

  /** Returns the arguments and options, except those that the top of the page describes. */
  private Stream<Entry> entries(CommandHelp help) {
    return Stream.of(help.arguments(), help.options(), help.connectionOptions())
        .flatMap(List::stream)
        .filter(it -> !connection.contains(it) && !isUsualOutput(it) && !isObviousArgument(it));
  }

  /** Returns the entries that several commands have: for each name, the most frequent one. */
  private List<Entry> sharedEntries(List<CommandHelp> commands) {
    List<Entry> all = commands.stream().flatMap(this::entries).toList();
    Map<String, Entry> byName = new LinkedHashMap<>();
    for (Entry each : all) {
      if (frequency(all, each) > 1) {
        byName.merge(each.name(), each, (a, b) -> frequency(all, b) > frequency(all, a) ? b : a);
      }
    }
    return byName.values().stream()
        .sorted(Comparator.comparing(it -> it.name().startsWith("-")))
        .toList();
  }

  /** Returns links to the commands that do not have the option {@code --output}. */
  private static Stream<String> withoutOutput(List<CommandHelp> commands) {
    return commands.stream()
        .flatMap(it ->
            Stream.concat(
                isRunnable(it) && !hasOutput(it) ? Stream.of(link(nameOf(it))) : Stream.empty(),
                withoutOutput(it.subcommands())));
  }

  private static boolean hasOutput(CommandHelp help) {
    return help.command().findOption("--output") != null
        || OWN_HELP.getOrDefault(nameOf(help), "").contains("--output");
  }

  private static boolean isRunnable(CommandHelp help) {
    return help.subcommands().isEmpty() || !help.options().isEmpty();
  }

  private static boolean isUsualOutput(Entry entry) {
    return entry.name().equals("-o, --output FORMAT") && USUAL_OUTPUT.contains(entry.description());
  }

  /** A description such as "Topics to create." adds nothing to that of its command. */
  private static boolean isObviousArgument(Entry entry) {
    return !entry.name().startsWith("-")
        && entry.description().matches("\\w+ (name|to \\w+)\\.|The \\w+\\.");
  }

  /** Appends a table of those entries that the page has not described yet. */
  private void table(String section, String qualifier, List<Entry> candidates) {
    List<Entry> entries = candidates.stream().filter(it -> !sectionOf.containsKey(it)).toList();
    if (entries.isEmpty()) {
      return;
    }
    boolean hasArgument = entries.stream().anyMatch(it -> !it.name().startsWith("-"));
    String title = qualifier + (hasArgument ? "argument or option" : "option");
    page.append(
        "\n| %S%s | Description |\n|---|---|\n".formatted(title.charAt(0), title.substring(1)));
    for (Entry each : entries) {
      if (each.name().startsWith("-")) {
        sectionOf.put(each, section.replace(' ', '-'));
      }
      page.append(
          "| `%s` | %s |\n"
              .formatted(
                  each.name().replace("|", "\\|"), GeneratedPage.escape(each.description())));
    }
  }

  private static String nameOf(CommandHelp help) {
    return help.command().qualifiedName().substring("dure ".length());
  }

  private static String link(String name) {
    return "[%s](#%s)".formatted(name, name.replace(' ', '-'));
  }
}
