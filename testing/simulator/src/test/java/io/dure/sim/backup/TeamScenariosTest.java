package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Modified;
import io.dure.controller.api.Command;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamRole;
import io.dure.metadata.team.TopicRule;
import io.dure.model.RestoreOptions;
import io.dure.rpc.TeamAdminRequest.ChangeTeam;
import io.dure.rpc.TeamAdminRequest.DescribeTeams;
import io.dure.rpc.TeamReport;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;

/** Tests teams on complete brokers: in restores, and on the paths that begin at a broker. */
class TeamScenariosTest {
  private static final Team WEB =
      new Team("web", "web.", List.of(TopicRule.parse("retention.ms<=1d")), Team.Limits.NONE);

  private final ScriptedCluster source = ScriptedCluster.of(1);

  private static void define(ScriptedCluster site, Team team) {
    site.call(
        () -> site.brokers.call(new ChangeTeam(new TeamChange.Define(Optional.empty(), team))));
  }

  /** Returns an empty cluster that can read the source's points, whose topic breaks a rule. */
  private ScriptedCluster target() {
    source.create("web.old", source.node(0));
    define(source, WEB);
    source.admin.execute(
        new Command.ChangeTeam(new TeamChange.AddMember("web", "User:ann", TeamRole.OWNER)));
    return new ScriptedCluster(2, 1, source.store.objects()).start();
  }

  @Test
  void restoreBringsBackTeamsMembersAndTopicsThatAreOlderThanARule() {
    ScriptedCluster target = target();

    target.restore(source.point(), RestoreOptions.CLUSTER);
    target.awaitRestore();

    TeamReport report =
        target
            .call(() -> target.brokers.call(new DescribeTeams(Optional.of("web"))))
            .teams()
            .getFirst();
    assertThat(report.team()).isEqualTo(WEB);
    assertThat(report.members()).containsExactly(new TeamMember("User:ann", "web", TeamRole.OWNER));
    assertThat(TeamRole.OWNER.acls(WEB, "User:ann")).allMatch(target.image().acls()::contains);
    assertThat(report.violations()).map(TeamReport.Violation::topic).containsExactly("web.old");
  }

  @Test
  void restoreLeavesExistingTopicsWithoutATeam() {
    ScriptedCluster target = target();
    target.create("web.mine", target.node(0));

    target.restore(
        source.point(),
        Modified.of(RestoreOptions.CLUSTER)
            .with(RestoreOptions::excluded, List.of("web.mine"))
            .get());
    target.awaitRestore();

    assertThat(target.image().teams().all()).isEmpty();
    assertThat(target.image().backup().restore().orElseThrow().notices())
        .asString()
        .contains("use the prefix: team web", "User:ann as owner");
  }

  @Test
  void restoreThatBreaksARuleOfTheClusterDoesNotBegin() {
    ScriptedCluster target = target();
    define(target, WEB);
    StoredPoint point = source.point();

    assertThatThrownBy(() -> target.restore(point, RestoreOptions.CLUSTER))
        .hasMessageContaining("requires retention.ms<=1d");
    assertThat(target.image().backup().restore()).isEmpty();
  }

  @Test
  void automaticCreationReportsTheViolation() {
    define(source, WEB);
    var request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(true)
            .setTopics(
                Stream.of("web.auto", "free")
                    .map(it -> new MetadataRequestData.MetadataRequestTopic().setName(it))
                    .toList());

    MetadataResponseData response =
        source.call(() -> source.brokers.call(source.brokers.any(), 12, request));

    assertThat(response.topics())
        .map(it -> WireError.of(it.errorCode()))
        .containsExactly(WireError.POLICY_VIOLATION, WireError.NONE);
    assertThat(source.image().topic("web.auto")).isEmpty();
  }
}
