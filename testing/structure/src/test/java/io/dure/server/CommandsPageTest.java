package io.dure.server;

import io.dure.base.GeneratedPage;
import io.dure.cli.DureCommand;
import io.dure.cli.help.CommandHelp;
import io.dure.cli.help.CommandHelp.Entry;
import io.dure.server.config.Arguments;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    table(connection);
    commands.forEach(it -> section("##", it));

    GeneratedPage.check("docs/reference/commands.md", page.toString());
  }

  private void section(String level, CommandHelp help) {
    String name = nameOf(help);
    page.append("\n%s %s\n\n".formatted(level, name));
    if (OWN_HELP.containsKey(name)) {
      page.append("```text\n").append(OWN_HELP.get(name)).append("```\n");
      return;
    }
    page.append(
        "`%s`\n\n%s\n".formatted(help.synopsis(), GeneratedPage.escape(help.description())));
    if (help.subcommands().isEmpty() || !help.options().isEmpty()) {
      page.append("\n```sh\n").append(String.join("\n", help.examples())).append("\n```\n");
    }
    table(
        Stream.of(help.arguments(), help.options(), help.connectionOptions())
            .flatMap(List::stream)
            .filter(it -> !connection.contains(it))
            .toList());
    help.subcommands().forEach(it -> section("###", it));
  }

  private void table(List<Entry> entries) {
    page.append(entries.isEmpty() ? "" : "\n| Argument or option | Description |\n|---|---|\n");
    for (Entry each : entries) {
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
    return "[%s](#%s)".formatted(name, name);
  }
}
