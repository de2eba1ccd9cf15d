package io.dure.cli;

import io.dure.cli.terminal.TerminalOutput;
import picocli.CommandLine.Command;

/** {@code dure version}: prints the same text as {@code dure --version}. */
@Command(name = "version", mixinStandardHelpOptions = true, description = "Print the version.")
final class VersionCommand implements Runnable {
  @Override
  public void run() {
    for (String line : DureCommand.class.getAnnotation(Command.class).version()) {
      TerminalOutput.standard().line(line);
    }
  }
}
