package io.dure.broker.admin;

import io.dure.balance.Move;
import io.dure.base.NodeId;
import io.dure.controller.api.CommandResult;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.BalanceReport.Reason;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Converts the balancer state reported by the controller to its admin API representation. */
public final class BalanceReports {
  private BalanceReports() {}

  /**
   * Returns the report, or empty if the controller rejected the command because it is not active.
   */
  public static Optional<BalanceReport> of(CommandResult result) {
    if (!(result instanceof CommandResult.Balance balance)) {
      return Optional.empty();
    }
    Map<Integer, String> brokers = new TreeMap<>();
    balance
        .brokers()
        .forEach((node, duty) -> brokers.put(node.value(), duty.name().toLowerCase(Locale.ROOT)));
    Map<Integer, BalanceReport.Load> loads = new TreeMap<>();
    balance
        .loads()
        .forEach((node, load) ->
            loads.put(node.value(), new BalanceReport.Load(load.bytes(), load.bytesPerSecond())));
    return Optional.of(
        new BalanceReport(
            balance.enabled(),
            brokers,
            loads,
            balance.moves().stream().map(BalanceReports::planned).toList(),
            balance.ongoing().stream().map(BalanceReports::started).toList(),
            balance.outlook()));
  }

  private static BalanceReport.Move planned(Move move) {
    List<Reason> reasons =
        move.reasons().stream().map(it -> new Reason(it.code().name(), it.values())).toList();
    return new BalanceReport.Move(
        move.topic(), move.partition().index(), ids(move.from()), ids(move.to()), reasons);
  }

  private static BalanceReport.Move started(CommandResult.OngoingReassignment move) {
    List<Reason> reasons = move.byHand() ? List.of(Reason.MANUAL) : List.of();
    return new BalanceReport.Move(
        move.topic(), move.partition(), ids(move.from()), ids(move.to()), reasons);
  }

  private static List<Integer> ids(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
