package io.dure.cli.cluster;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.Progress;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.doctor.Drain;
import io.dure.doctor.Finding;
import io.dure.doctor.FindingTexts;
import io.dure.model.BalanceOutlook;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.BalanceReport.Load;
import io.dure.text.Bytes;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.PolicyViolationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure broker}: shows broker load and removes brokers from the cluster. */
@Command(
    name = "broker",
    mixinStandardHelpOptions = true,
    description = "List, balance, drain, and decommission brokers.",
    subcommands = {
      BrokerCommand.ListAll.class,
      BalanceCommand.class,
      CanStopCommand.class,
      BrokerCommand.DrainBroker.class,
      BrokerCommand.Undrain.class,
      BrokerCommand.Decommission.class,
      BrokerCommand.Remove.class,
      RecoverCommand.class,
      AcceptDamageCommand.class,
      LogLevelCommand.class
    },
    synopsisSubcommandLabel =
        "(list | balance | can-stop | drain | undrain | decommission | remove | recover | accept-damage | log-level)")
public final class BrokerCommand {
  private BrokerCommand() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List brokers with their leader counts, replica counts, and load.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        ClusterView view = ClusterView.read(admin, true);
        BalanceReport balance = BalanceView.read(cluster.connection().dureAdmin());
        Map<Integer, String> states = balance.brokers();
        List<Integer> voters = voters(admin);
        TerminalOutput terminalOutput = TerminalOutput.standard();
        if (cluster.json()) {
          terminalOutput.line(
              Json.write(
                  states.keySet().stream().map(id -> asMap(id, view, balance, voters)).toList()));
        } else {
          terminalOutput.table(
              List.of(
                  "BROKER",
                  "ADDRESS",
                  "RACK",
                  "LEADERS",
                  "REPLICAS",
                  "DISK",
                  "DISK USED",
                  "BYTES IN",
                  "BYTES OUT",
                  "STATE"),
              rows(view, balance));
          terminalOutput.line(
              "metadata voters: "
                  + voters.stream().map(String::valueOf).collect(Collectors.joining(", ")));
          new OutlookView(balance).printFindings(terminalOutput);
        }
        return 0;
      }
    }

    private static Map<String, Object> asMap(
        int id, ClusterView view, BalanceReport balance, List<Integer> voters) {
      Map<String, Object> fields =
          object(
              "id",
              id,
              "address",
              broker(view, id).map(ClusterView.Broker::address),
              "rack",
              broker(view, id).flatMap(ClusterView.Broker::rack),
              "leads",
              view.leaderCount(id),
              "copies",
              view.replicaCount(id),
              "bytes",
              load(balance, id).map(Load::bytes),
              "bytesPerSecond",
              load(balance, id).map(Load::bytesPerSecond),
              "state",
              Optional.ofNullable(balance.brokers().get(id)),
              "voter",
              voters.contains(id));
      fields.putAll(new OutlookView(balance).fieldsOf(id));
      return fields;
    }

    private static List<List<Cell>> rows(ClusterView view, BalanceReport balance) {
      var rows = new ArrayList<List<Cell>>();
      balance
          .brokers()
          .forEach((id, state) ->
              rows.add(
                  List.of(
                      new Cell(String.valueOf(id), Style.NAME),
                      Cell.of(broker(view, id).map(ClusterView.Broker::address).orElse("-")),
                      Cell.of(broker(view, id).flatMap(ClusterView.Broker::rack).orElse("-")),
                      Cell.of(view.leaderCount(id)),
                      Cell.of(view.replicaCount(id)),
                      Cell.of(size(load(balance, id).map(Load::bytes), "")),
                      Cell.of(
                          OutlookView.percent(
                              balance.outlookOf(id).flatMap(BalanceOutlook.Broker::diskPercent))),
                      Cell.of(size(load(balance, id).map(Load::bytesPerSecond), "/s")),
                      Cell.of(
                          OutlookView.rate(
                              balance
                                  .outlookOf(id)
                                  .flatMap(BalanceOutlook.Broker::rates)
                                  .map(BalanceOutlook.Rates::sent))),
                      stateCell(BrokerModes.shown(state, view.leaderCount(id) > 0)))));
      return rows;
    }

    /**
     * Formats a size. Sizes are unknown for a few seconds after a controller change, until the
     * leaders have reported to the new controller.
     */
    private static String size(Optional<Long> bytes, String per) {
      return bytes.map(it -> Bytes.text(it) + per).orElse("-");
    }

    /** Returns the state in the terms that {@code dure status} uses. */
    private static Cell stateCell(String state) {
      return switch (state) {
        case "open" -> new Cell("live", Style.GOOD);
        case "absent" -> new Cell("offline", Style.WARN);
        default -> new Cell(state, Style.WARN);
      };
    }

    private static Optional<Load> load(BalanceReport balance, int broker) {
      return Optional.ofNullable(balance.loads().get(broker));
    }

    private static Optional<ClusterView.Broker> broker(ClusterView view, int id) {
      return view.brokers().stream().filter(broker -> broker.id() == id).findFirst();
    }
  }

  static List<Integer> voters(Admin admin) throws ExecutionException, InterruptedException {
    return admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
        .map(QuorumInfo.ReplicaState::replicaId)
        .sorted()
        .toList();
  }

  /** The base class of the commands that operate on a single broker. */
  abstract static sealed class SingleBrokerCommand implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "N", description = "Broker ID.")
    int broker;

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        BalanceReport balance = BalanceView.read(cluster.connection().dureAdmin());
        if (!balance.brokers().containsKey(broker)) {
          throw new CommandException(
              "unknown broker ID "
                  + broker
                  + "; registered brokers: "
                  + String.join(
                      ", ", balance.brokers().keySet().stream().map(String::valueOf).toList()));
        }
        TerminalOutput terminalOutput =
            cluster.json() ? TerminalOutput.standardError() : TerminalOutput.standard();
        String done = run(admin, balance, terminalOutput);
        if (cluster.json()) {
          TerminalOutput.standard().line(Json.write(object("broker", broker, "state", done)));
        }
        return 0;
      }
    }

    void awaitProducers(Admin admin, TerminalOutput terminalOutput) throws Exception {
      new RemainingProducers(admin, cluster.connection().dureAdmin(), broker).await(terminalOutput);
    }

    /** Runs the command and returns the resulting state of the broker. */
    abstract String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput)
        throws Exception;
  }

  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = {
        "Move all leaders off a broker, for example before maintenance.",
        "The broker keeps its replicas but receives no new ones until it is undrained."
      })
  static final class DrainBroker extends SingleBrokerCommand {
    @Override
    String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput) throws Exception {
      BalanceView.updateBrokerList(admin, BalanceView.DRAINED, broker, true);
      if (!balance.enabled()) {
        terminalOutput.line(
            terminalOutput.style(
                Style.WARN, "warning: no leader moves until " + DURE + " broker balance --resume"));
      }
      Progress.await(
          terminalOutput,
          () -> {
            Drain drain =
                state(
                    ClusterView.read(admin, true),
                    BalanceView.read(cluster.connection().dureAdmin()));
            if (drain.leads() > 0 && drain.leads() == drain.stranded().size()) {
              Finding finding = drain.finding(broker, _ -> true);
              throw new CommandException(
                  FindingTexts.ENGLISH.description(finding)
                      + "\n"
                      + FindingTexts.ENGLISH.remedy(finding));
            }
            return new Progress.Step(
                drain.leads(),
                "broker " + broker + " leads " + Plural.count(drain.leads(), "partition"));
          });
      awaitProducers(admin, terminalOutput);
      terminalOutput.line(
          terminalOutput.style(Style.GOOD, "broker " + broker + " is drained")
              + "; "
              + DURE
              + " broker undrain "
              + broker
              + " returns it to service");
      return "drained";
    }

    private Drain state(ClusterView view, BalanceReport balance) {
      List<Drain.Led> led =
          view.topics().stream()
              .filter(it -> it.leader().equals(Optional.of(broker)))
              .map(it -> new Drain.Led(it.topic(), it.index(), it.replicas()))
              .toList();
      return Drain.of(broker, led, id -> "open".equals(balance.brokers().get(id)));
    }
  }

  @Command(
      name = "undrain",
      mixinStandardHelpOptions = true,
      description = "Return a drained or decommissioned broker to service.")
  static final class Undrain extends SingleBrokerCommand {
    @Override
    String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput) throws Exception {
      BalanceView.updateBrokerList(admin, BalanceView.DRAINED, broker, false);
      BalanceView.updateBrokerList(admin, BalanceView.DECOMMISSIONED, broker, false);
      terminalOutput.line(
          "broker " + broker + " is back in service; partitions will be rebalanced automatically");
      return "open";
    }
  }

  @Command(
      name = "decommission",
      mixinStandardHelpOptions = true,
      description = {
        "Move all replicas off a broker, whether it is running or offline. Use undrain to cancel.",
        "The broker is unregistered automatically once it is empty, no longer a voter, and"
            + " stopped."
      })
  static final class Decommission extends SingleBrokerCommand {
    @Option(names = "--no-wait", description = "Do not wait until the broker is empty.")
    boolean noWait;

    @Override
    String run(Admin admin, BalanceReport balance, TerminalOutput terminalOutput) throws Exception {
      Optional<String> obstacle = balance.decommissionObstacle(broker);
      if (obstacle.isPresent()) {
        throw new CommandException(obstacle.get());
      }
      warnIfTooFewBrokers(ClusterView.read(admin, true), balance, terminalOutput);
      BalanceView.updateBrokerList(admin, BalanceView.DECOMMISSIONED, broker, true);
      if (noWait) {
        terminalOutput.line(
            "broker "
                + broker
                + " is being decommissioned; "
                + DURE
                + " broker list shows the progress");
        return "decommissioned";
      }
      Progress.await(
          terminalOutput,
          () -> {
            // Only the balancer also sees the replicas of deleted topics that can be restored.
            BalanceReport now = BalanceView.read(cluster.connection().dureAdmin());
            new OutlookView(now).requireSpace(Optional.of(broker));
            long moves =
                Stream.concat(now.plan().stream(), now.moving().stream())
                    .filter(move -> move.from().contains(broker) && !move.to().contains(broker))
                    .count();
            long left = Math.max(moves, ClusterView.read(admin, true).replicaCount(broker));
            boolean isVoter = isVoter(admin);
            return BalanceView.progress(
                now,
                left + (isVoter ? 1 : 0),
                "broker %d has %s left%s"
                    .formatted(
                        broker,
                        Plural.count(left, "replica"),
                        isVoter ? " and is still a metadata quorum voter" : ""));
          });
      awaitProducers(admin, terminalOutput);
      terminalOutput.line(
          terminalOutput.style(Style.GOOD, "broker " + broker + " is empty")
              + "; it is unregistered automatically once it is stopped");
      return "empty";
    }

    /**
     * Returns whether the broker is a voter of the metadata quorum. Stopping it while it is a voter
     * could leave the quorum without a majority.
     */
    private boolean isVoter(Admin admin) throws Exception {
      return voters(admin).contains(broker);
    }

    private void warnIfTooFewBrokers(
        ClusterView view, BalanceReport balance, TerminalOutput terminalOutput) {
      long others = balance.openBrokersExcept(broker);
      long fewer = view.topics().stream().filter(p -> p.replicas().size() > others).count();
      if (fewer > 0) {
        terminalOutput.line(
            terminalOutput.style(
                Style.WARN,
                balance.brokers().entrySet().stream()
                        .anyMatch(it ->
                            it.getKey() != broker
                                && List.of("drained", "absent").contains(it.getValue()))
                    ? "warning: %s may wait until the drained or offline brokers are back in service"
                        .formatted(Plural.count(fewer, "partition"))
                    : "warning: %s will have only %s until another broker joins"
                        .formatted(
                            Plural.count(fewer, "partition"), Plural.count(others, "replica"))));
      }
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Unregister a broker that is offline and has no replicas.")
  static final class Remove extends SingleBrokerCommand {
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
      terminalOutput.line("broker " + broker + " was removed");
      return "removed";
    }
  }
}
