package io.dure.cli.cluster;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.Progress;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.BalanceReport.Move;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure broker balance}: shows ongoing and planned moves with their reasons, and waits until
 * the cluster is balanced.
 */
@Command(
    name = "balance",
    mixinStandardHelpOptions = true,
    description = {
      "Show automatic partition moves and wait until the cluster is balanced.",
      "Balancing runs automatically unless it has been paused."
    })
final class BalanceCommand implements Callable<Integer> {
  private static final int MAX_ROWS = 40;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @ArgGroup(exclusive = true)
  Mode mode = new Mode();

  static final class Mode {
    @Option(
        names = "--dry-run",
        description = "Show the planned moves and their reasons without waiting.")
    boolean dryRun;

    @Option(
        names = "--pause",
        description = "Pause balancing. Moves in progress run to completion.")
    boolean pause;

    @Option(names = "--resume", description = "Resume balancing.")
    boolean resume;
  }

  @Override
  public Integer call() throws Exception {
    TerminalOutput terminalOutput = TerminalOutput.standard();
    try (Admin admin = cluster.connection().majorityAdmin()) {
      if (mode.pause || mode.resume) {
        BalanceView.setEnabled(admin, mode.resume);
        String state = mode.resume ? "on" : "paused";
        terminalOutput.line(
            cluster.json() ? Json.write(Json.object("balance", state)) : "balancing is " + state);
        return 0;
      }
      BalanceReport view = BalanceView.read(cluster.connection().dureAdmin());
      if (cluster.json()) {
        terminalOutput.line(Json.write(BalanceView.asMap(view)));
        return 0;
      }
      print(view, terminalOutput);
      if (mode.dryRun || (view.plan().isEmpty() && view.moving().isEmpty())) {
        return conclude(view, "the cluster is balanced; no moves are needed", terminalOutput);
      }
      if (!view.enabled()) {
        throw new CommandException(
            "balancing is paused; resume it with " + DURE + " broker balance --resume");
      }
      Progress.await(
          terminalOutput,
          () -> {
            BalanceReport now = BalanceView.read(cluster.connection().dureAdmin());
            int left = now.remaining().partitions();
            return BalanceView.progress(now, left, leftToMove(left) + delay(now));
          });
      return conclude(
          BalanceView.read(cluster.connection().dureAdmin()),
          terminalOutput.style(Style.GOOD, "balanced"),
          terminalOutput);
    }
  }

  private int conclude(BalanceReport view, String success, TerminalOutput terminalOutput) {
    var outlook = new OutlookView(view);
    if (!mode.dryRun) {
      outlook.requireSpace(Optional.empty());
    }
    outlook.printFindings(terminalOutput);
    if (view.plan().isEmpty() && view.moving().isEmpty()) {
      boolean isUneven = view.outlook().preventsBalance();
      List<Integer> offline =
          view.brokers().keySet().stream()
              .filter(id -> "absent".equals(view.brokers().get(id)))
              .toList();
      if (offline.isEmpty()) {
        terminalOutput.line(isUneven ? "the cluster is as balanced as possible for now" : success);
      } else {
        terminalOutput.line(
            "the partitions of the offline %s are not moved until balance.grace.ms has passed"
                .formatted(Plural.list("broker", offline)));
      }
    }
    return 0;
  }

  private static String leftToMove(int partitions) {
    return Plural.count(partitions, "partition") + " left to move";
  }

  private static String delay(BalanceReport view) {
    long ms = view.outlook().startsInMs();
    return ms > 0 ? "; starting within %d s if the imbalance lasts".formatted(ms / 1000) : "";
  }

  private static void print(BalanceReport view, TerminalOutput terminalOutput) {
    terminalOutput.line(
        "balancing is "
            + (view.enabled()
                ? terminalOutput.style(Style.GOOD, "on")
                : terminalOutput.style(Style.WARN, "paused")));
    new OutlookView(view).printBrokers(terminalOutput);
    printMoves("in progress", view.moving(), "", terminalOutput);
    printMoves("planned", view.plan(), delay(view), terminalOutput);
    int left = view.remaining().partitions();
    if (left > 0) {
      terminalOutput.blank();
      terminalOutput.line(leftToMove(left) + BalanceView.forecast(view.remaining()));
    }
  }

  private static void printMoves(
      String title, List<Move> changes, String remark, TerminalOutput terminalOutput) {
    if (changes.isEmpty()) {
      return;
    }
    terminalOutput.blank();
    terminalOutput.line(
        terminalOutput.style(Style.BOLD, title)
            + ": "
            + Plural.count(changes.size(), "partition")
            + remark);
    var rows = new ArrayList<List<Cell>>();
    for (Move change : changes.subList(0, Math.min(MAX_ROWS, changes.size()))) {
      rows.add(
          List.of(
              new Cell(change.name(), Style.NAME),
              Cell.of(Move.text(change.from())),
              Cell.of(Move.text(change.to())),
              Cell.of(change.from().containsAll(change.to()) ? "leader" : "replicas"),
              // The controller does not store the reasons for the moves that it has started.
              Cell.of(
                  change.reasons().isEmpty()
                      ? "automatic balancing"
                      : String.join("; ", BalanceView.reasons(change)))));
    }
    terminalOutput.table(List.of("PARTITION", "FROM", "TO", "TYPE", "REASON"), rows);
    if (changes.size() > MAX_ROWS) {
      terminalOutput.line(
          "  and " + (changes.size() - MAX_ROWS) + " more (use -o json to list all)");
    }
  }
}
