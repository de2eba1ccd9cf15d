package io.dure.cli.client;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** A command that also accepts {@code -o csv}. */
public interface CsvOutput {
  void useCsv();

  /** Takes that value from the option, which has only the formats of all commands. */
  final class Format implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's signature
    public boolean preprocess(
        Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
      if (!arguments.isEmpty()
          && arguments.peek().equalsIgnoreCase("csv")
          && command.userObject() instanceof CsvOutput output) {
        arguments.set(arguments.size() - 1, "text");
        output.useCsv();
      }
      return false;
    }
  }
}
