package io.dure.rpc;

import io.dure.codec.Tag;
import java.util.List;
import java.util.Optional;

/**
 * The state of a share-partition that its leader has loaded.
 *
 * @param blocked the pending records that wait for an earlier record with the same key
 * @param holders the members that hold locks
 * @param problem why records cannot be delivered or dead letters cannot be written, with the remedy
 * @param choseStart whether the leader found no start offset, and chose one when it loaded the
 *     state
 */
public record ShareStatus(
    ShareSummary summary,
    int blocked,
    List<Holder> holders,
    Optional<String> problem,
    @Tag(0) boolean choseStart) {

  public ShareStatus(
      ShareSummary summary, int blocked, List<Holder> holders, Optional<String> problem) {
    this(summary, blocked, holders, problem, false);
  }

  public ShareStatus withChoseStart(boolean value) {
    return new ShareStatus(summary, blocked, holders, problem, value);
  }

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
