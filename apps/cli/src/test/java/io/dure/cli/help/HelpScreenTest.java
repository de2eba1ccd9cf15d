package io.dure.cli.help;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.DureCommand;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class HelpScreenTest {
  private static Stream<CommandHelp> withSubcommands(CommandHelp help) {
    return Stream.concat(
        Stream.of(help), help.subcommands().stream().flatMap(HelpScreenTest::withSubcommands));
  }

  private static String help(String command) {
    return DureCommand.line(command).getSubcommands().get(command).getUsageMessage();
  }

  @Test
  void helpHasSynopsisExamplesOwnOptionsAndThenTheConnection() {
    assertThat(help("consume"))
        .startsWith("Usage: dure consume TOPIC... [OPTIONS]\n\n")
        .containsSubsequence(
            "Examples:", "Options:", "-p, --partition N,...", " %t ", "Connection:", "--bootstrap");
  }

  @Test
  @Tag("slow")
  void commandsAreGroupedByTask() {
    assertThat(DureCommand.line().getUsageMessage())
        .containsSubsequence("Start:", "  up ", "Operate:", "  doctor ", "Secure:", "  acl ")
        .doesNotContain("kafka-tool");
  }

  @Test
  @Tag("slow")
  void everyCommandFitsATerminalAndHasExamplesThatParse() {
    CommandLine parser = DureCommand.line().setCaseInsensitiveEnumValuesAllowed(true);
    for (CommandHelp help : withSubcommands(new CommandHelp(parser.getCommandSpec())).toList()) {
      assertThat(help.command().commandLine().getUsageMessage().lines())
          .allMatch(line -> line.length() <= 80 && !line.contains("${"));
      assertThat(help.examples()).as(help.synopsis()).isNotEmpty();
      if (help.command().options().isEmpty()) {
        continue; // the broker's program parses these arguments
      }
      help.examples().stream()
          .filter(line -> !line.startsWith("#"))
          .map(line -> arguments(line.replaceAll(".*\\./dure | > .*|\\)", "")))
          .forEach(parser::parseArgs);
    }
  }

  /** Splits a command line at the spaces outside single quotes. */
  private static String[] arguments(String line) {
    return Pattern.compile("(?:'[^']*'|\\S)+")
        .matcher(line)
        .results()
        .map(it -> it.group().replace("'", ""))
        .toArray(String[]::new);
  }
}
