package io.dure.cli;

import io.dure.cli.terminal.TerminalOutput;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code dure completion}: prints a shell completion script for bash and zsh. */
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = "Print a shell completion script for bash and zsh.")
final class CompletionCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init") // injected by picocli
  CommandSpec spec;

  @Override
  public Integer call() {
    TerminalOutput.standard()
        .line(script(spec.root().commandLine()).getBytes(StandardCharsets.UTF_8));
    return 0;
  }

  static String script(CommandLine root) {
    return AutoComplete.bash(root.getCommandName(), root);
  }
}
