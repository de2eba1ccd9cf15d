package io.dure.admin;

import io.dure.metadata.team.TeamChange;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.OwnedTeam;
import io.dure.rpc.TeamAdminRequest.ChangeTeam;
import io.dure.rpc.TeamAdminRequest.DescribeOwnedTeam;
import io.dure.rpc.TeamAdminRequest.DescribeTeams;
import io.dure.rpc.TeamAdminRequest.ShareTopics;
import io.dure.rpc.TeamReport;
import io.dure.security.Acl;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Reads and changes teams. A change returns whether the cluster was in another state before, and
 * fails with the exceptions of its {@link Sender}.
 */
public record TeamClient(Sender sender) {
  /** Sends admin requests to a cluster. */
  public interface Sender {
    <R> R call(AdminRequest<R> request) throws ExecutionException, InterruptedException;
  }

  /** Returns the teams that the client may see, without topics; none if the broker has no teams. */
  public List<TeamReport> list() throws ExecutionException, InterruptedException {
    try {
      return sender.call(new DescribeTeams(Optional.empty())).teams();
    } catch (UnsupportedVersionException _) {
      return List.of();
    }
  }

  /** Returns a team with its topics; empty if it does not exist or the client may not see it. */
  public Optional<TeamReport> describe(String team)
      throws ExecutionException, InterruptedException {
    return sender.call(new DescribeTeams(Optional.of(team))).teams().stream().findFirst();
  }

  /**
   * Returns the team that the client owns; empty also for an administrator, and for brokers that
   * lack the request.
   *
   * @param candidates principals that it intends to add
   */
  public Optional<OwnedTeam> owned(List<String> candidates)
      throws ExecutionException, InterruptedException {
    try {
      return sender.call(new DescribeOwnedTeam(candidates)).team();
    } catch (UnsupportedVersionException _) {
      return Optional.empty();
    }
  }

  public boolean change(TeamChange change) throws ExecutionException, InterruptedException {
    if (!(change instanceof TeamChange.Share(String team, List<Acl> acls, boolean isRevoked))) {
      return sender.call(new ChangeTeam(change)).hasChanged();
    }
    boolean hasChanged = false;
    for (int from = 0; from < acls.size(); from += ShareTopics.MAX_ACLS) {
      List<Acl> part = acls.subList(from, Math.min(acls.size(), from + ShareTopics.MAX_ACLS));
      hasChanged |=
          sender.call(new ShareTopics(new TeamChange.Share(team, part, isRevoked))).hasChanged();
    }
    return hasChanged;
  }
}
