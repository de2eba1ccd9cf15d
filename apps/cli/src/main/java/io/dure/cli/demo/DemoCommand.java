package io.dure.cli.demo;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.FailureText;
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
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "text",
      description =
          "Output format: text or json. With json, progress is printed to standard error.")
  ClusterOptions.Format format = ClusterOptions.Format.TEXT;

  @Override
  public Integer call() throws Exception {
    boolean json = format == ClusterOptions.Format.JSON;
    TerminalOutput terminalOutput =
        json ? TerminalOutput.standardError() : TerminalOutput.standard();
    var demoBrokers = new DemoBrokers();
    // Kill the brokers and delete the directory on Ctrl-C, at any point in the demo.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(demoBrokers, keep)));
    var promiseResults = new GuaranteeResults(terminalOutput);
    boolean completed = runDemo(demoBrokers, terminalOutput, promiseResults);
    promiseResults.print();
    terminalOutput.blank();
    boolean held = completed && promiseResults.allHeld();
    terminalOutput.line(
        held
            ? terminalOutput.style(Style.GOOD, "all guarantees held")
            : terminalOutput.style(
                Style.BAD, "some guarantees were violated or could not be verified"));
    if (!held) {
      keep = true;
      terminalOutput.line("broker data and logs were kept in " + demoBrokers.directory());
    }
    if (json) {
      TerminalOutput.standard()
          .line(Json.write(Map.of("held", held, "promises", promiseResults.asList())));
    }
    return held ? 0 : 1;
  }

  private static boolean runDemo(
      DemoBrokers demoBrokers, TerminalOutput terminalOutput, GuaranteeResults promiseResults)
      throws InterruptedException {
    try {
      new DemoScript(demoBrokers, terminalOutput, promiseResults).run();
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (ExecutionException | RuntimeException | java.io.IOException e) {
      Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
      String what = FailureText.message(cause);
      terminalOutput.lines(terminalOutput.style(Style.BAD, "the demo failed: ") + what);
      return false;
    } catch (Exception e) {
      terminalOutput.lines(
          terminalOutput.style(Style.BAD, "the demo failed: ") + FailureText.message(e));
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
