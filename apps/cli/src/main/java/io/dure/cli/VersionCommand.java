package io.dure.cli;

import io.dure.cli.terminal.TerminalOutput;
import io.dure.text.Version;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/**
 * {@code dure version} and {@code dure --version}. Scripts rely on a single line whose second word
 * is the version.
 */
@Command(name = "version", mixinStandardHelpOptions = true, description = "Print the version.")
final class VersionCommand implements Callable<Integer>, IVersionProvider {
  @Override
  public Integer call() {
    TerminalOutput.standard().line(getVersion()[0]);
    return 0;
  }

  @Override
  public String[] getVersion() {
    return new String[] {"dure " + Version.TEXT};
  }
}
