package io.dure.console.metrics;

import io.dure.model.BalanceOutlook;
import io.dure.model.BalanceOutlook.Kind;
import io.dure.model.BalanceOutlook.Problem;

/** The controller's metrics of disk space. They are absent while it lacks the reports for them. */
final class BalanceMetrics {
  private BalanceMetrics() {}

  static void add(Series page, BalanceOutlook outlook) {
    if (outlook.problem(Kind.BALANCE_UNKNOWN).isPresent()) {
      return;
    }
    page.gauge(
        "dure_replicas_waiting_for_space",
        "Replicas that are missing or must leave their broker, and fit on no disk",
        outlook.problem(Kind.REPLICAS_WAIT_FOR_SPACE).map(Problem::replicas).orElse(0));
    var shortfalls =
        page.labelled(
            "dure_repair_shortfall_bytes",
            "Size of the replicas that would fit on no disk after the loss of a broker or a rack",
            "loss");
    shortfalls.set("broker", bytes(outlook, Kind.BROKER_LOSS_LACKS_SPACE));
    shortfalls.set("rack", bytes(outlook, Kind.RACK_LOSS_LACKS_SPACE));
    var times =
        page.labelled(
            "dure_disk_full_seconds",
            "Time until a broker's disk is full at the current write rates, if less than a week",
            "broker");
    outlook
        .brokers()
        .forEach((id, it) -> it.fullInMs().ifPresent(ms -> times.set(id.toString(), ms / 1e3)));
  }

  private static double bytes(BalanceOutlook outlook, Kind kind) {
    return outlook.problem(kind).map(Problem::bytes).orElse(0L).doubleValue();
  }
}
