package io.dure.cli.cluster;

import static io.dure.text.Json.object;

import io.dure.cli.client.DureAdmin;
import io.dure.cli.terminal.Progress;
import io.dure.config.BalanceKeys;
import io.dure.model.BalanceOutlook;
import io.dure.model.BalanceOutlook.Remaining;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.BalanceReport.Move;
import io.dure.text.Bytes;
import io.dure.text.MoveTexts;
import io.dure.text.Units;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** Reads, formats and configures the cluster's balancer. */
public final class BalanceView {
  /** The setting that lists the brokers that must not lead partitions or receive new replicas. */
  public static final String DRAINED = "brokers.drained";

  /** The setting that lists the brokers whose replicas must all be moved to other brokers. */
  public static final String DECOMMISSIONED = "brokers.decommissioned";

  public static final String BALANCE = "balance.enable";

  /** The resource for cluster-wide settings. */
  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

  private BalanceView() {}

  public static BalanceReport read(DureAdmin admin)
      throws ExecutionException, InterruptedException {
    return admin.call(new AdminRequest.DescribeBalance());
  }

  static List<String> reasons(Move move) {
    return move.reasons().stream().map(it -> MoveTexts.ENGLISH.of(it.code(), it.values())).toList();
  }

  /** Returns a step with the bytes and the time that all moves still need, where they are known. */
  static Progress.Step progress(BalanceReport report, long left, String text) {
    boolean isPaused = report.outlook().problem(BalanceOutlook.Kind.COPIES_PAUSED).isPresent();
    return new Progress.Step(
        left,
        isPaused ? text + "; paused by " + BalanceKeys.COPY_RATE.key() + "=0" : text,
        forecast(report.remaining()),
        report.remaining().timeMs().isPresent());
  }

  static String forecast(Remaining remaining) {
    return remaining
            .bytes()
            .filter(it -> it > 0)
            .map(it -> ", " + Bytes.text(it) + " to copy")
            .orElse("")
        + remaining.timeMs().map(it -> ", about " + Units.formatDuration(it)).orElse("");
  }

  /** Adds a broker to, or removes it from, a setting that lists brokers. */
  public static void updateBrokerList(Admin admin, String key, int broker, boolean add)
      throws ExecutionException, InterruptedException {
    alter(
        admin,
        new AlterConfigOp(
            new ConfigEntry(key, String.valueOf(broker)),
            add ? AlterConfigOp.OpType.APPEND : AlterConfigOp.OpType.SUBTRACT));
  }

  static void setEnabled(Admin admin, boolean on) throws ExecutionException, InterruptedException {
    alter(
        admin,
        new AlterConfigOp(new ConfigEntry(BALANCE, String.valueOf(on)), AlterConfigOp.OpType.SET));
  }

  private static void alter(Admin admin, AlterConfigOp op)
      throws ExecutionException, InterruptedException {
    admin.incrementalAlterConfigs(Map.of(CLUSTER, List.of(op))).all().get();
  }

  static Map<String, Object> asMap(BalanceReport report) {
    var states = new TreeMap<String, Object>();
    report.brokers().forEach((id, state) -> states.put(String.valueOf(id), state));
    var outlook = new OutlookView(report);
    var loads = new TreeMap<String, Object>();
    report.brokers().keySet().forEach(id -> loads.put(String.valueOf(id), outlook.fieldsOf(id)));
    return object(
        "balance",
        report.enabled() ? "on" : "paused",
        "brokers",
        states,
        "moving",
        report.moving().stream().map(BalanceView::asMap).toList(),
        "plan",
        report.plan().stream().map(BalanceView::asMap).toList(),
        "remaining",
        object(
            "partitions",
            report.remaining().partitions(),
            "bytes",
            report.remaining().bytes(),
            "timeMs",
            report.remaining().timeMs()),
        "loads",
        loads,
        "findings",
        outlook.findingsAsMaps());
  }

  private static Map<String, Object> asMap(Move move) {
    return object(
        "partition", move.name(), "from", move.from(), "to", move.to(), "reasons", reasons(move));
  }
}
