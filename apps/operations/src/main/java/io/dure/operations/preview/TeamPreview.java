package io.dure.operations.preview;

import static io.dure.doctor.ConsequenceCode.FORMER_TOPICS_HIDDEN;
import static io.dure.doctor.ConsequenceCode.REJECTED;
import static io.dure.doctor.ConsequenceCode.TEAM_FULL;
import static io.dure.doctor.ConsequenceCode.TEAM_LOSES_DELETED;
import static io.dure.doctor.ConsequenceCode.TEAM_SIZE_UNKNOWN;
import static io.dure.doctor.ConsequenceCode.TOPICS_STAY;

import io.dure.admin.ChangeRisks;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamUsage;
import io.dure.rpc.TeamReport;
import io.dure.text.Bytes;
import java.util.Optional;

/** Previews what the change of a team means for its records. {@link AccessPreview} covers ACLs. */
record TeamPreview(Scenario scenario, Usage usage) {
  void alter(int change, TeamChange alteration) {
    Optional<Team> existing = scenario.before.teams().team(alteration.team());
    if (alteration instanceof TeamChange.Define definition) {
      existing.ifPresentOrElse(
          it -> limit(change, it, definition.definition()), () -> create(change, definition));
    } else if (alteration instanceof TeamChange.Delete) {
      existing.ifPresent(it -> delete(change, it));
    }
  }

  private void create(int change, TeamChange.Define definition) {
    ClusterImage image = scenario.before;
    Team team = definition.definition();
    definition
        .formerTeamRejection(image)
        .ifPresent(it -> scenario.add(change, REJECTED, "reason", it));
    long deleted =
        image.deletedTopics().stream()
            .filter(it -> team.ownsTopic(it.name()) && image.teams().hadFormerTeam(it.name()))
            .count();
    if (deleted > 0 && !definition.adopts()) {
      scenario.add(change, FORMER_TOPICS_HIDDEN, "team", team.name(), "count", deleted);
    }
  }

  private void limit(int change, Team before, Team after) {
    TeamReport report = usage.team(before.name()).orElse(null);
    if (report == null || !ChangeRisks.lowersStorageLimit(before, after)) {
      return;
    }
    long limit = after.limits().storageBytes().orElseThrow();
    TeamUsage used = report.usage().orElse(TeamUsage.NONE);
    if (used.storedBytes() >= limit) {
      var code = used.liveBytes() >= limit ? TEAM_FULL : TEAM_LOSES_DELETED;
      scenario.add(change, code, "team", before.name(), "stored", Bytes.text(used.storedBytes()));
    } else if (report.partitions() > 0 && !report.isUsageComplete()) {
      scenario.add(change, TEAM_SIZE_UNKNOWN, "team", before.name());
    }
  }

  private void delete(int change, Team team) {
    long topics =
        scenario.before.topicsOf(team).stream()
            .filter(it -> !scenario.deletedTopics.contains(it.name()))
            .count();
    long deleted =
        scenario.before.deletedTopics().stream().filter(it -> team.ownsTopic(it.name())).count();
    if (topics + deleted > 0) {
      scenario.add(change, TOPICS_STAY, "team", team.name(), "topics", topics, "deleted", deleted);
    }
  }
}
