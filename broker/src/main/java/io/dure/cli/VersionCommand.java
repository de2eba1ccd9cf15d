package io.dure.cli;

import io.dure.cli.terminal.TerminalOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
  public Integer call() throws IOException {
    TerminalOutput.standard().line(getVersion()[0]);
    return 0;
  }

  /** A package contains its commit as a resource. In a checkout, the launcher passes it. */
  @Override
  public String[] getVersion() throws IOException {
    try (InputStream packaged = VersionCommand.class.getResourceAsStream("/dure.commit")) {
      String commit =
          packaged == null
              ? System.getProperty("dure.commit", "unknown")
              : new String(packaged.readAllBytes(), StandardCharsets.UTF_8).strip();
      return new String[] {"dure 0.2.0 (commit " + commit + ")"};
    }
  }
}
