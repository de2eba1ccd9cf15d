package io.dure.cli.help;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.help.CommandHelp.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import picocli.CommandLine;

/** Lays out the help of a command: synopsis, examples, own options, and those of the connection. */
public final class HelpScreen {
  private static final int WIDTH = 80;

  /** A longer name stands on a line of its own. */
  private static final int MAX_NAME_WIDTH = 25;

  private static final String SECTION = "screen";

  private final StringBuilder text = new StringBuilder();

  private HelpScreen() {}

  /**
   * Replaces picocli's layout for a command and its subcommands.
   *
   * @param headingOf returns the heading under which the top-level help lists a command
   */
  public static void install(CommandLine line, UnaryOperator<String> headingOf) {
    line.setHelpSectionKeys(List.of(SECTION));
    line.setHelpSectionMap(
        Map.of(
            SECTION, it -> new HelpScreen().render(new CommandHelp(it.commandSpec()), headingOf)));
  }

  private String render(CommandHelp help, UnaryOperator<String> headingOf) {
    boolean isTop = help.command().parent() == null;
    text.append("Usage: ").append(help.synopsis()).append("\n\n");
    wrap(help.description(), 0);
    if (!help.examples().isEmpty()) {
      text.append("\nExamples:\n");
      help.examples().forEach(it -> text.append("  ").append(it).append('\n'));
    }
    Map<String, List<Entry>> lists = new LinkedHashMap<>();
    for (CommandHelp each : help.subcommands()) {
      String heading = isTop ? headingOf.apply(each.command().name()) : "Commands";
      lists.computeIfAbsent(heading, _ -> new ArrayList<>()).add(each.summary());
    }
    lists.put("Arguments", help.arguments());
    lists.put("Options", help.options());
    lists.put("Connection", help.connectionOptions());
    lists.values().removeIf(List::isEmpty);
    int nameWidth =
        lists.values().stream()
            .flatMap(List::stream)
            .mapToInt(it -> Math.min(MAX_NAME_WIDTH, it.name().length()))
            .max()
            .orElse(0);
    lists.forEach((heading, entries) -> list(heading, entries, nameWidth));
    if (!help.subcommands().isEmpty()) {
      String words = help.command().qualifiedName().substring("dure".length());
      text.append("\nFor examples and options, run " + DURE + words + " COMMAND --help\n");
    }
    return text.toString();
  }

  private void list(String heading, List<Entry> entries, int nameWidth) {
    text.append('\n').append(heading).append(":\n");
    for (Entry entry : entries) {
      text.append("  ").append(entry.name()).append(entry.name().length() > nameWidth ? "\n" : "");
      wrap(entry.description(), nameWidth + 4);
    }
  }

  /** Breaks lines only at spaces, so that the names of options and settings stay whole. */
  private void wrap(String paragraph, int indent) {
    for (String word : paragraph.split(" ", -1)) {
      if (column() > indent && column() + 1 + word.length() > WIDTH) {
        text.append('\n');
      }
      text.repeat(' ', column() > indent ? 1 : indent - column()).append(word);
    }
    text.append('\n');
  }

  private int column() {
    return text.length() - text.lastIndexOf("\n") - 1;
  }
}
