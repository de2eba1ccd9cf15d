package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.List;

/**
 * The missing voters that a candidate with a bare majority has waited for.
 *
 * @param sinceMs the time at which the candidate first had that majority
 */
public record AwaitedVoters(List<NodeId> voters, long sinceMs) {
  public AwaitedVoters {
    voters = List.copyOf(voters);
  }
}
