package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import io.dure.doctor.Finding;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.TeamCheck;
import io.dure.rpc.TeamAdminRequest;
import io.dure.rpc.TeamReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/** Finds the teams at their storage limit, which Kafka's client hides behind a timeout. */
public final class FullTeam {
  private FullTeam() {}

  /** Returns the explanation if the topic's team is full, and the user may see that team. */
  public static Optional<String> explain(ClusterOptions cluster, String topic)
      throws InterruptedException {
    return teams(cluster).stream()
        .filter(it -> it.team().ownsTopic(topic))
        .flatMap(it -> finding(it).stream())
        .findFirst()
        .map(it -> FindingTexts.ENGLISH.description(it) + "\n" + FindingTexts.ENGLISH.remedy(it));
  }

  /** Returns whether the user can see any team. */
  static boolean seesAny(ClusterOptions cluster) throws InterruptedException {
    return !teams(cluster).isEmpty();
  }

  private static Optional<Finding> finding(TeamReport team) {
    return TeamCheck.of(team, _ -> false).stream()
        .filter(it -> it.code() == Finding.Code.TEAM_STORAGE_FULL)
        .findFirst();
  }

  private static List<TeamReport> teams(ClusterOptions cluster) throws InterruptedException {
    try {
      return cluster
          .connection()
          .dureAdmin()
          .call(new TeamAdminRequest.DescribeTeams(Optional.empty()), OptionalDetails.TIMEOUT_MS)
          .teams();
    } catch (ExecutionException | KafkaException | CommandException _) {
      return List.of();
    }
  }
}
