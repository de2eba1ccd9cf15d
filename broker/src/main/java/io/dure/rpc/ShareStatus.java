package io.dure.rpc;

import java.util.List;
import java.util.Optional;

/**
 * The state of a share-partition that its leader has loaded.
 *
 * @param blocked the pending records that wait for an earlier record with the same key
 * @param holders the members that hold locks
 * @param problem why records cannot be delivered or dead letters cannot be written, with the remedy
 */
public record ShareStatus(
    ShareSummary summary, int blocked, List<Holder> holders, Optional<String> problem) {

  /**
   * The records that one member has acquired.
   *
   * @param firstOffset the lowest acquired offset
   * @param lockRemainingMs the time until the member's next lock expires
   */
  public record Holder(String memberId, int records, long firstOffset, long lockRemainingMs) {}

  public int inFlight() {
    return holders.stream().mapToInt(Holder::records).sum();
  }
}
