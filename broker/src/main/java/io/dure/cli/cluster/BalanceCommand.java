package io.dure.cli.cluster;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.Json;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Progress;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.BalanceReport.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure broker balance}: shows what is moving, what will move, and why, and waits until
 * nothing is left to move.
 */
@Command(
    name = "balance",
    mixinStandardHelpOptions = true,
    description = {
      "Show what the cluster moves by itself, and why; wait until it is even.",
      "Balancing is on unless somebody paused it: nothing needs to be started."
    })
final class BalanceCommand implements Callable<Integer> {
  private static final int SHOWN = 40;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @ArgGroup(exclusive = true)
  Mode mode = new Mode();

  static final class Mode {
    @Option(names = "--dry-run", description = "Only show what would move, and why.")
    boolean dryRun;

    @Option(names = "--pause", description = "Begin no more moves; what is under way is finished.")
    boolean pause;

    @Option(names = "--resume", description = "Go on.")
    boolean resume;
  }

  @Override
  public Integer call() throws Exception {
    TerminalOutput terminalOutput = TerminalOutput.standard();
    try (Admin admin = cluster.majorityAdmin()) {
      if (mode.pause || mode.resume) {
        BalanceView.enable(admin, mode.resume);
        String state = mode.resume ? "on" : "paused";
        terminalOutput.line(
            cluster.json() ? Json.write(Json.object("balance", state)) : "balancing is " + state);
        return 0;
      }
      BalanceReport view = BalanceView.read(cluster.dureAdmin());
      if (cluster.json()) {
        terminalOutput.line(Json.write(BalanceView.asMap(view)));
        return 0;
      }
      print(view, terminalOutput);
      if (mode.dryRun || (view.plan().isEmpty() && view.moving().isEmpty())) {
        return 0;
      }
      if (!view.enabled()) {
        throw new CommandException(
            "balancing is paused; " + DURE + " broker balance --resume goes on");
      }
      Progress.await(
          terminalOutput,
          () -> {
            BalanceReport now = BalanceView.read(cluster.dureAdmin());
            int left = now.plan().size() + now.moving().size();
            return new Progress.Step(left, left + " partitions left to be moved");
          });
      terminalOutput.line(terminalOutput.ink(Ink.GOOD, "even"));
      return 0;
    }
  }

  private static void print(BalanceReport view, TerminalOutput terminalOutput) {
    terminalOutput.line(
        "balancing is "
            + (view.enabled()
                ? terminalOutput.ink(Ink.GOOD, "on")
                : terminalOutput.ink(Ink.WARN, "paused")));
    part("under way", view.moving(), terminalOutput);
    part("to come", view.plan(), terminalOutput);
    if (view.plan().isEmpty() && view.moving().isEmpty()) {
      terminalOutput.line("nothing moves, nothing needs to");
    }
  }

  private static void part(String title, List<Move> changes, TerminalOutput terminalOutput) {
    if (changes.isEmpty()) {
      return;
    }
    terminalOutput.blank();
    terminalOutput.line(
        terminalOutput.ink(Ink.BOLD, title) + ": " + changes.size() + " partitions");
    var rows = new ArrayList<List<Cell>>();
    for (Move change : changes.subList(0, Math.min(SHOWN, changes.size()))) {
      rows.add(
          List.of(
              new Cell(change.name(), Ink.NAME),
              Cell.of(Move.text(change.from())),
              Cell.of(Move.text(change.to())),
              Cell.of(change.from().containsAll(change.to()) ? "leads" : "copies"),
              Cell.of(String.join("; ", BalanceView.reasons(change)))));
    }
    terminalOutput.table(List.of("PARTITION", "FROM", "TO", "MOVES", "BECAUSE"), rows);
    if (changes.size() > SHOWN) {
      terminalOutput.line("  and " + (changes.size() - SHOWN) + " more (-o json tells all)");
    }
  }
}
