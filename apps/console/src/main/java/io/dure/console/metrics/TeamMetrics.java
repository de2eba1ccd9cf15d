package io.dure.console.metrics;

import io.dure.console.node.LocalNode;
import io.dure.metadata.team.Team;
import io.dure.model.Traffic;
import io.dure.operations.NodeView;
import io.dure.rpc.TeamReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The series of teams. Those about the whole cluster come only from the controller. */
final class TeamMetrics {
  private TeamMetrics() {}

  static void add(Series page, LocalNode node) {
    Map<String, Long> appended = new TreeMap<>();
    Map<String, Long> fetched = new TreeMap<>();
    for (Team team : node.image().teams().all()) {
      Traffic traffic = node.teamTraffic(team.name());
      appended.put(team.name(), traffic.appendedBytes());
      fetched.put(team.name(), traffic.fetchedBytes());
    }
    page.counters(
        "dure_team_appended_bytes",
        "Bytes of record batches appended to a team's topics as leader",
        "team",
        appended);
    page.counters(
        "dure_team_fetched_bytes",
        "Bytes of record batches fetched from a team's topics",
        "team",
        fetched);
    boolean isController = node.quorum().filter(NodeView.Quorum::controllerHere).isPresent();
    var stored =
        page.labelled(
            "dure_team_stored_bytes",
            "Size of all replicas of a team's topics (controller only)",
            "team");
    var storageLimit =
        page.labelled(
            "dure_team_storage_limit_bytes", "Storage limit of a team (controller only)", "team");
    var partitions =
        page.labelled(
            "dure_team_partitions", "Partitions of a team's topics (controller only)", "team");
    var partitionLimit =
        page.labelled(
            "dure_team_partition_limit", "Partition limit of a team (controller only)", "team");
    for (TeamReport report : isController ? node.teams() : List.<TeamReport>of()) {
      String team = report.team().name();
      report.usage().ifPresent(it -> stored.set(team, (double) it.storedBytes()));
      report
          .team()
          .limits()
          .storageBytes()
          .ifPresent(it -> storageLimit.set(team, it.doubleValue()));
      partitions.set(team, report.partitions());
      report.team().limits().partitions().ifPresent(it -> partitionLimit.set(team, it));
    }
  }
}
