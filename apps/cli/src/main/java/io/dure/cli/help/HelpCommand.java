package io.dure.cli.help;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dure help}. Unlike picocli's command, it also finds subcommands. */
@Command(
    name = "help",
    mixinStandardHelpOptions = true,
    description = "Show the help of a command.")
public final class HelpCommand implements Runnable {
  @Parameters(paramLabel = "COMMAND", description = "A command, and optionally its subcommand.")
  List<String> words = new ArrayList<>();

  @Spec
  @SuppressWarnings("NullAway.Init") // injected by picocli
  CommandSpec spec;

  @Override
  public void run() {
    CommandLine command = spec.parent().commandLine();
    for (String word : words) {
      CommandLine next = command.getSubcommands().get(word);
      if (next == null && !command.getSubcommands().isEmpty()) {
        throw new ParameterException(command, "Unknown command: '" + word + "'");
      }
      command = Objects.requireNonNullElse(next, command);
    }
    command.usage(spec.commandLine().getOut());
  }
}
