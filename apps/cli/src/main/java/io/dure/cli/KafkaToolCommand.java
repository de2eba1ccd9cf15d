package io.dure.cli;

import io.dure.cli.container.ClusterWait;
import io.dure.cli.container.KafkaTools;
import io.dure.cli.container.Translation;
import io.dure.cli.container.UnsupportedCall;
import io.dure.cli.terminal.TerminalOutput;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs a call of one of Kafka's tools as {@link KafkaTools} translates it. The container image
 * links the names of the tools to this command. Without arguments, it lists those names.
 */
@Command(name = "kafka-tool", hidden = true, description = "Run a call of one of Kafka's tools.")
final class KafkaToolCommand implements Callable<Integer> {
  @Parameters(paramLabel = "WORD", description = "The name of the tool, and its arguments.")
  List<String> words = List.of();

  @Override
  public Integer call() throws Exception {
    if (words.isEmpty()) {
      KafkaTools.names().forEach(TerminalOutput.standard()::line);
      return 0;
    }
    Translation translation;
    try {
      translation = KafkaTools.translate(words.getFirst(), words.subList(1, words.size()));
    } catch (UnsupportedCall e) {
      TerminalOutput.standardError().line(String.valueOf(e.getMessage()));
      return CommandLine.ExitCode.USAGE;
    }
    return switch (translation) {
      case Translation.Offline(List<String> lines) -> {
        lines.forEach(TerminalOutput.standard()::line);
        yield 0;
      }
      case Translation.Online online -> run(online);
    };
  }

  private static int run(Translation.Online call) throws Exception {
    var wait = new ClusterWait(call);
    var errors = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    for (Translation.Step step : call.steps().apply(wait.await())) {
      switch (step) {
        case Translation.Print(String line) -> TerminalOutput.standard().line(line);
        case Translation.Run(List<String> command) -> {
          List<String> options = new ArrayList<>(call.connection());
          options.add("--timeout=" + wait.timeoutMs());
          List<String> all = new ArrayList<>(command);
          all.addAll(command.contains("--") ? command.indexOf("--") : command.size(), options);
          int status = DureCommand.run(all.toArray(String[]::new), errors);
          if (status != 0) {
            return status;
          }
        }
      }
    }
    return 0;
  }
}
