package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import io.dure.doctor.Finding;
import io.dure.doctor.FindingTexts;
import io.dure.doctor.TeamCheck;
import io.dure.rpc.TeamAdminRequest;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/** Explains a producer's timeout, behind which Kafka's client hides a team's storage limit. */
public final class FullTeam {
  private FullTeam() {}

  /** Returns the explanation if the topic's team is full, and the user may see that team. */
  public static Optional<String> explain(ClusterOptions cluster, String topic)
      throws InterruptedException {
    try {
      return cluster
          .connection()
          .dureAdmin()
          .call(new TeamAdminRequest.DescribeTeams(Optional.empty()), OptionalDetails.TIMEOUT_MS)
          .teams()
          .stream()
          .filter(it -> it.team().ownsTopic(topic))
          .flatMap(it -> TeamCheck.of(it, _ -> false).stream())
          .filter(it -> it.code() == Finding.Code.TEAM_STORAGE_FULL)
          .findFirst()
          .map(it -> FindingTexts.ENGLISH.description(it) + "\n" + FindingTexts.ENGLISH.remedy(it));
    } catch (ExecutionException | KafkaException | CommandException _) {
      return Optional.empty();
    }
  }
}
