package io.dure.cli.cluster;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.Json;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.Bytes;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Progress;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.BalanceReport.Load;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.PolicyViolationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure broker}: shows the load of the brokers, and removes brokers from the cluster. */
@Command(
    name = "broker",
    mixinStandardHelpOptions = true,
    description = "List brokers, balance them, and have one leave.",
    subcommands = {
      BrokerCommand.ListAll.class,
      BalanceCommand.class,
      BrokerCommand.Drain.class,
      BrokerCommand.Undrain.class,
      BrokerCommand.Decommission.class,
      BrokerCommand.Remove.class,
      RecoverCommand.class
    },
    synopsisSubcommandLabel =
        "(list | balance | drain | undrain | decommission | remove | recover)")
public final class BrokerCommand {
  private BrokerCommand() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the brokers with what each leads and keeps.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.majorityAdmin()) {
        ClusterView view = ClusterView.read(admin, true);
        BalanceReport balance = BalanceView.read(cluster.dureAdmin());
        Map<Integer, String> states = balance.brokers();
        TerminalOutput terminalOutput = TerminalOutput.standard();
        if (cluster.json()) {
          terminalOutput.line(
              Json.write(
                  states.entrySet().stream()
                      .map(e ->
                          object(
                              "id", e.getKey(),
                              "address", broker(view, e.getKey()).map(ClusterView.Broker::address),
                              "rack", broker(view, e.getKey()).flatMap(ClusterView.Broker::rack),
                              "leads", view.leads(e.getKey()),
                              "copies", view.copies(e.getKey()),
                              "bytes", load(balance, e.getKey()).map(Load::bytes),
                              "bytesPerSecond", load(balance, e.getKey()).map(Load::bytesPerSecond),
                              "state", e.getValue()))
                      .toList()));
        } else {
          terminalOutput.table(
              List.of("BROKER", "ADDRESS", "RACK", "LEADS", "COPIES", "DISK", "TAKES IN", "STATE"),
              rows(view, balance));
        }
        return 0;
      }
    }

    private static List<List<Cell>> rows(ClusterView view, BalanceReport balance) {
      var rows = new ArrayList<List<Cell>>();
      balance
          .brokers()
          .forEach((id, state) ->
              rows.add(
                  List.of(
                      new Cell(String.valueOf(id), Ink.NAME),
                      Cell.of(broker(view, id).map(ClusterView.Broker::address).orElse("-")),
                      Cell.of(broker(view, id).flatMap(ClusterView.Broker::rack).orElse("-")),
                      Cell.of(view.leads(id)),
                      Cell.of(view.copies(id)),
                      Cell.of(size(load(balance, id).map(Load::bytes), "")),
                      Cell.of(size(load(balance, id).map(Load::bytesPerSecond), "/s")),
                      new Cell(state, state.equals("open") ? Ink.GOOD : Ink.WARN))));
      return rows;
    }

    /**
     * Formats a size. It is unknown for some seconds after a change of controllers, until the
     * leaders have reported to the new one.
     */
    private static String size(Optional<Long> bytes, String per) {
      return bytes.map(it -> Bytes.text(it) + per).orElse("-");
    }

    private static Optional<Load> load(BalanceReport balance, int broker) {
      return Optional.ofNullable(balance.loads().get(broker));
    }

    private static Optional<ClusterView.Broker> broker(ClusterView view, int id) {
      return view.brokers().stream().filter(broker -> broker.id() == id).findFirst();
    }
  }

  /** The common part of the commands for one broker. */
  abstract static sealed class OfOne implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "N", description = "The broker's number.")
    int broker;

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.majorityAdmin()) {
        BalanceReport balance = BalanceView.read(cluster.dureAdmin());
        if (!balance.brokers().containsKey(broker)) {
          throw new CommandException(
              "no broker "
                  + broker
                  + "; there are "
                  + String.join(
                      ", ", balance.brokers().keySet().stream().map(String::valueOf).toList()));
        }
        TerminalOutput terminalOutput =
            cluster.json() ? TerminalOutput.aside() : TerminalOutput.standard();
        String done = run(admin, balance, terminalOutput);
        if (cluster.json()) {
          TerminalOutput.standard().line(Json.write(object("broker", broker, "state", done)));
        }
        return 0;
      }
    }

    /** Returns the state of the broker afterwards. */
    abstract String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput)
        throws Exception;
  }

  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = {
        "Have a broker lead nothing, before work on its machine.",
        "It keeps its copies and is given no new ones, until undrain."
      })
  static final class Drain extends OfOne {
    @Override
    String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput) throws Exception {
      BalanceView.list(admin, BalanceView.DRAINED, broker, true);
      Progress.await(
          terminalOutput,
          () -> {
            long leads = ClusterView.read(admin, true).leads(broker);
            return new Progress.Step(leads, "broker " + broker + " leads " + leads + " partitions");
          });
      terminalOutput.line(
          terminalOutput.ink(Ink.GOOD, "broker " + broker + " leads nothing")
              + "; "
              + DURE
              + " broker undrain "
              + broker
              + " takes it back");
      return "drained";
    }
  }

  @Command(
      name = "undrain",
      mixinStandardHelpOptions = true,
      description = "Take a drained or decommissioned broker back.")
  static final class Undrain extends OfOne {
    @Override
    String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput) throws Exception {
      BalanceView.list(admin, BalanceView.DRAINED, broker, false);
      BalanceView.list(admin, BalanceView.DECOMMISSIONED, broker, false);
      terminalOutput.line(
          "broker " + broker + " is like the others again and gets its share by itself");
      return "open";
    }
  }

  @Command(
      name = "decommission",
      mixinStandardHelpOptions = true,
      description = {
        "Move everything away from a broker, dead or alive; undrain takes that back.",
        "Once it is empty, without a vote, and stopped, it is forgotten by itself."
      })
  static final class Decommission extends OfOne {
    @Option(names = "--no-wait", description = "Do not wait until it is empty.")
    boolean noWait;

    @Override
    String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput) throws Exception {
      if (!balance.enabled()) {
        throw new CommandException(
            "balancing is paused; " + DURE + " broker balance --resume goes on");
      }
      warnOfFewerCopies(ClusterView.read(admin, true), balance, terminalOutput);
      BalanceView.list(admin, BalanceView.DECOMMISSIONED, broker, true);
      if (noWait) {
        terminalOutput.line(
            "broker " + broker + " is being emptied; " + DURE + " broker list shows how far");
        return "decommissioned";
      }
      Progress.await(
          terminalOutput,
          () -> {
            long left = ClusterView.read(admin, true).copies(broker);
            boolean votes = votes(admin);
            return new Progress.Step(
                left + (votes ? 1 : 0),
                "broker %d keeps %d copies%s"
                    .formatted(broker, left, votes ? " and votes for the controller" : ""));
          });
      terminalOutput.line(
          terminalOutput.ink(Ink.GOOD, "broker " + broker + " is empty")
              + "; stop its process, then it is forgotten");
      return "empty";
    }

    /**
     * Returns whether the broker is a voter of the metadata quorum. If it stopped as a voter, the
     * others could be left without a majority.
     */
    private boolean votes(Admin admin) throws Exception {
      return admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
          .anyMatch(voter -> voter.replicaId() == broker);
    }

    private void warnOfFewerCopies(
        ClusterView view, BalanceReport balance, TerminalOutput terminalOutput) {
      long others =
          balance.brokers().entrySet().stream()
              .filter(e -> e.getKey() != broker && e.getValue().equals("open"))
              .count();
      if (others == 0) {
        throw new CommandException(
            "there is no other broker that could take what broker " + broker + " has");
      }
      long fewer = view.topics().stream().filter(p -> p.replicas().size() > others).count();
      if (fewer > 0) {
        terminalOutput.line(
            terminalOutput.ink(
                Ink.WARN,
                fewer
                    + " partitions will have "
                    + others
                    + " copies until another broker comes, as no more are left"));
      }
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Forget a broker that is dead and keeps nothing.")
  static final class Remove extends OfOne {
    @Override
    String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput) throws Exception {
      try {
        admin.unregisterBroker(broker).all().get();
      } catch (ExecutionException failure) {
        if (failure.getCause() instanceof PolicyViolationException
            || failure.getCause() instanceof BrokerIdNotRegisteredException) {
          throw new CommandException(String.valueOf(failure.getCause().getMessage()));
        }
        throw failure;
      }
      terminalOutput.line("broker " + broker + " is forgotten");
      return "removed";
    }
  }
}
