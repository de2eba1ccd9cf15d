package io.dure.exchanges;

import java.util.List;

/** The group and broker settings of streams groups. */
final class StreamsConfigExchanges {
  private static final List<String> BROKER_KEYS =
      List.of(
          "session.timeout.ms",
          "min.session.timeout.ms",
          "max.session.timeout.ms",
          "heartbeat.interval.ms",
          "min.heartbeat.interval.ms",
          "max.heartbeat.interval.ms",
          "assignment.interval.ms",
          "min.assignment.interval.ms",
          "max.assignment.interval.ms",
          "initial.rebalance.delay.ms",
          "num.standby.replicas",
          "max.standby.replicas",
          "max.size",
          "assignors",
          "rack.aware.assignment.tags",
          "acceptable.recovery.lag",
          "task.offset.interval.ms",
          "min.task.offset.interval.ms",
          "num.warmup.replicas",
          "max.warmup.replicas",
          "assignor.offload.enable",
          "topology.description.plugin.class");

  private StreamsConfigExchanges() {}

  static void run(Exchange exchange) {
    var all = new SettingRequests(exchange, "tuned-application");
    all.group("streams.session.timeout.ms", "45000", "60000", "44999", "60001", "x");
    all.group("streams.heartbeat.interval.ms", "5000", "15000", "4999", "15001");
    all.group("streams.assignment.interval.ms", "0", "15000", "-1", "15001");
    all.group("streams.initial.rebalance.delay.ms", "0", "2147483647", "-1");
    all.group("streams.num.standby.replicas", "0", "2", "-1", "3");
    all.group("streams.assignor.name", "sticky", "other", "");
    all.group("streams.rack.aware.assignment.tags", "", "zone,rack", "zone,zone", "zone,,rack");
    all.group("streams.acceptable.recovery.lag", "0", "9999999999", "-1");
    all.group("streams.task.offset.interval.ms", "15000", "14999", "0");
    all.group("streams.num.warmup.replicas", "0", "20", "-1", "21");
    all.group("streams.assignor.offload.enable", "false", "maybe");
    BROKER_KEYS.forEach(key -> all.describe(SettingRequests.BROKER, "1", "group.streams." + key));
    all.validate(SettingRequests.BROKER, "", "group.streams.num.standby.replicas", "1");
    all.validate(SettingRequests.BROKER, "", "group.streams.assignment.interval.ms", "5");
  }
}
