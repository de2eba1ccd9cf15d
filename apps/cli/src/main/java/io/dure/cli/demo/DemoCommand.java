package io.dure.cli.demo;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.OutputFormat;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code dure demo}: demonstrates and verifies Dure's guarantees. The exit status is 0 only if all
 * of them held.
 */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = "Run a local three-broker cluster through failures and verify its guarantees.")
public final class DemoCommand implements Callable<Integer> {
  @Option(
      names = "--keep",
      description = "Keep the temporary directory with the brokers' data and logs.")
  boolean keep;

  @Option(
      names = {"-v", "--verbose"},
      description = "Show all measurements of each step.")
  boolean verbose;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "text",
      description =
          "Output format: text or json. With json, progress is printed to standard error.")
  OutputFormat format = OutputFormat.TEXT;

  @Override
  public Integer call() throws Exception {
    boolean json = format == OutputFormat.JSON;
    TerminalOutput terminalOutput =
        json ? TerminalOutput.standardError() : TerminalOutput.standard();
    var demoBrokers = new DemoBrokers();
    // Kill the brokers and delete the directory on Ctrl-C, at any point in the demo.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(demoBrokers, keep)));
    var output = new DemoOutput(terminalOutput, verbose);
    terminalOutput.line(
        "This demo runs real brokers on this machine, makes them fail, and verifies each guarantee.");
    if (keep || verbose) {
      output.wrap("", Style.PLAIN, "Their data and logs are in " + demoBrokers.directory());
    }
    var results = new GuaranteeResults(output);
    boolean completed = runDemo(demoBrokers, output, results);
    results.printViolations();
    terminalOutput.blank();
    boolean held = completed && results.allHeld();
    terminalOutput.line(
        held
            ? terminalOutput.style(Style.GOOD, "all guarantees held")
            : terminalOutput.style(
                Style.BAD, "some guarantees were violated or could not be verified"));
    if (!held) {
      keep = true;
      output.wrap("", Style.PLAIN, "broker data and logs were kept in " + demoBrokers.directory());
    }
    if (json) {
      TerminalOutput.standard()
          .line(Json.write(Map.of("held", held, "promises", results.asList())));
    }
    return held ? 0 : 1;
  }

  private static boolean runDemo(
      DemoBrokers demoBrokers, DemoOutput output, GuaranteeResults results)
      throws InterruptedException {
    try {
      new DemoScript(demoBrokers, output, results).run();
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
      output.wrap("", Style.BAD, "the demo failed: " + FailureText.message(cause));
      return false;
    }
  }

  private static void cleanUp(DemoBrokers demoBrokers, boolean keep) {
    if (keep) {
      demoBrokers.killAll();
    } else {
      demoBrokers.close();
    }
  }
}
