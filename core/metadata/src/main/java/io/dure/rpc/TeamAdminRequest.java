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

  /** Makes any change as an administrator, or changes the members as an owner. */
  @Id(181)
  record ChangeTeam(TeamChange change) implements TeamAdminRequest<TeamOutcome> {}

  /** Shares topics as an administrator, or as an owner that has these permissions. */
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
   * Describes what an owner may manage in its team, which Kafka's requests show only to users that
   * may describe the cluster.
   *
   * @param candidates principals that the owner intends to add
   */
  @Id(183)
  record DescribeOwnedTeam(List<String> candidates)
      implements TeamAdminRequest<DescribeOwnedTeam.Response> {
    /** As many as a team can have members. */
    public static final int MAX_CANDIDATES = 500;

    public DescribeOwnedTeam {
      if (candidates.size() > MAX_CANDIDATES) {
        throw new IllegalArgumentException("more than " + MAX_CANDIDATES + " candidates");
      }
    }

    /**
     * @param team empty if the client is no owner, or is also an administrator
     */
    public record Response(Optional<OwnedTeam> team) {}
  }

  /**
   * @param hasChanged false if the cluster was already in the requested state
   */
  record TeamOutcome(boolean hasChanged) {}
}
