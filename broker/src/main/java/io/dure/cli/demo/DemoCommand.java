package io.dure.cli.demo;

import io.dure.base.Json;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Ink;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code dure demo}: shows and checks what is promised. The exit status is 0 only if every promise
 * held.
 */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = "Three real brokers on this machine: what is promised, shown and checked live.")
public final class DemoCommand implements Callable<Integer> {
  @Option(
      names = "--keep",
      description = "Keep the temporary folder with the brokers' data and logs.")
  boolean keep;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "text",
      description = "text, or json: the table as JSON, the story on standard error.")
  ClusterOptions.Format format = ClusterOptions.Format.TEXT;

  @Override
  public Integer call() throws Exception {
    boolean json = format == ClusterOptions.Format.JSON;
    TerminalOutput terminalOutput = json ? TerminalOutput.aside() : TerminalOutput.standard();
    var demoBrokers = new DemoBrokers();
    // On Ctrl-C the brokers are killed and the folder is deleted, at any point of the
    // demonstration.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(demoBrokers, keep)));
    var promiseResults = new PromiseResults(terminalOutput);
    boolean told = tell(demoBrokers, terminalOutput, promiseResults);
    promiseResults.print();
    terminalOutput.blank();
    boolean held = told && promiseResults.allHeld();
    terminalOutput.line(
        held
            ? terminalOutput.ink(Ink.GOOD, "every promise held" + promiseResults.exception())
            : terminalOutput.ink(Ink.BAD, "not every promise held"));
    if (!held) {
      keep = true;
      terminalOutput.line("the brokers' data and logs stay in " + demoBrokers.folder());
    }
    if (json) {
      TerminalOutput.standard()
          .line(Json.write(Map.of("held", held, "promises", promiseResults.asList())));
    }
    return held ? 0 : 1;
  }

  private static boolean tell(
      DemoBrokers demoBrokers, TerminalOutput terminalOutput, PromiseResults promiseResults)
      throws InterruptedException {
    try {
      new DemoScript(demoBrokers, terminalOutput, promiseResults).tell();
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (ExecutionException | RuntimeException | java.io.IOException e) {
      Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
      String what = cause instanceof CommandException ? cause.getMessage() : cause.toString();
      terminalOutput.lines(terminalOutput.ink(Ink.BAD, "the story broke off: ") + what);
      return false;
    } catch (Exception e) {
      terminalOutput.lines(terminalOutput.ink(Ink.BAD, "the story broke off: ") + e);
      return false;
    }
  }

  private static void end(DemoBrokers demoBrokers, boolean keep) {
    if (keep) {
      demoBrokers.endAll();
    } else {
      demoBrokers.close();
    }
  }
}
