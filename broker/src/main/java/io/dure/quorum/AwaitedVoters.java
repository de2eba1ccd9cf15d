package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.List;

/**
 * The voters that a candidate with a bare majority has waited for in vain.
 *
 * @param sinceMs when the candidate first had that majority
 */
public record AwaitedVoters(List<NodeId> voters, long sinceMs) {
  public AwaitedVoters {
    voters = List.copyOf(voters);
  }
}
