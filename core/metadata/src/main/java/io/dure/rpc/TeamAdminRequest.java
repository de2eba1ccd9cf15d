package io.dure.rpc;

import io.dure.codec.Id;
import io.dure.metadata.team.TeamChange;
import java.util.List;
import java.util.Optional;

/** The admin requests for teams. Their IDs are 180 to 184. */
public sealed interface TeamAdminRequest<R> extends AdminRequest<R> {
  /** Describes one team or all, of which a client without DESCRIBE on the cluster sees its own. */
  @Id(180)
  record DescribeTeams(Optional<String> name) implements TeamAdminRequest<DescribeTeams.Response> {
    public record Response(List<TeamReport> teams) {}
  }

  /** Makes any change as an administrator. */
  @Id(181)
  record ChangeTeam(TeamChange change) implements TeamAdminRequest<TeamOutcome> {}

  /** Makes the one change that an owner of the team may make too. */
  @Id(182)
  record ShareTopics(TeamChange.Share change) implements TeamAdminRequest<TeamOutcome> {
    /** The check of each prefix scans all ACLs. */
    public static final int MAX_ACLS = 10;

    public ShareTopics {
      if (change.acls().size() > MAX_ACLS) {
        throw new IllegalArgumentException("more than " + MAX_ACLS + " ACLs");
      }
    }
  }

  /**
   * @param hasChanged false if the cluster was already in the requested state
   */
  record TeamOutcome(boolean hasChanged) {}
}
