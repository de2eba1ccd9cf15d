package io.dure.console.security;

import io.dure.doctor.Finding;
import io.dure.doctor.TeamCheck;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamRole;
import io.dure.metadata.team.TeamUsage;
import io.dure.metadata.team.TopicRule;
import io.dure.operations.NodeView;
import io.dure.rpc.TeamReport;
import java.util.List;
import java.util.Optional;

/** Lists the teams with their limits and usage. */
public record TeamApi(NodeView nodeView) {
  public Response list(Query query) {
    return Listing.of(query, "teams", nodeView.teams(), it -> it.team().name(), TeamApi::row);
  }

  private static Record row(TeamReport report) {
    record Row(
        String name,
        String prefix,
        int members,
        int partitions,
        Optional<Long> storedBytes,
        Team.Limits limits,
        List<String> rules,
        List<String> owners,
        boolean isFull) {}
    Team team = report.team();
    return new Row(
        team.name(),
        team.prefix(),
        report.members().size(),
        report.partitions(),
        report.usage().filter(_ -> report.isUsageComplete()).map(TeamUsage::storedBytes),
        team.limits(),
        team.rules().stream().map(TopicRule::text).toList(),
        report.members().stream()
            .filter(it -> it.role() == TeamRole.OWNER)
            .map(TeamMember::principal)
            .toList(),
        TeamCheck.of(report, _ -> false).stream()
            .anyMatch(it -> it.code() == Finding.Code.TEAM_STORAGE_FULL));
  }
}
