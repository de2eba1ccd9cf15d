package io.dure.group.consumer;

import io.dure.group.consumer.MemberAssignment.Stage;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Moves one member a step closer to its target: it first revokes partitions, then gets new ones. A
 * partition that was assigned and that the member has not reported yet is not revoked: nobody could
 * tell whether the member has given it up or is about to take it.
 *
 * @param claimedEpoch the epoch that the member sent. While our answers get lost it stays the same,
 *     even if the coordinator moves the member on
 * @param owned the partitions that the member reports to own; empty if it did not report any
 * @param taken the assigned partitions that the member is known to have taken; it may have given
 *     them up since
 * @param free returns those of the partitions that no other member holds
 */
record Reconciliation(
    int claimedEpoch,
    int targetEpoch,
    PartitionSet target,
    Optional<PartitionSet> owned,
    Supplier<PartitionSet> taken,
    UnaryOperator<PartitionSet> free) {

  MemberAssignment next(MemberAssignment now) {
    return switch (now.stage()) {
      case STABLE -> now.epoch() == targetEpoch ? now : step(now);
      case UNREVOKED -> gaveUp(now.revoking()) ? step(now) : now;
      case UNRELEASED -> step(now);
    };
  }

  private boolean gaveUp(PartitionSet revoking) {
    return owned.isPresent() && !owned.get().overlaps(revoking);
  }

  private MemberAssignment step(MemberAssignment now) {
    PartitionSet kept = now.assigned().and(target);
    PartitionSet revoking = now.assigned().minus(target);
    if (!revoking.isEmpty() && !taken.get().containsAll(revoking)) {
      return now;
    }
    if (!revoking.isEmpty() && !gaveUp(revoking)) {
      return hasToGiveUp(now, kept, revoking);
    }
    PartitionSet wanted = target.minus(kept);
    PartitionSet obtained = free.apply(wanted);
    Stage stage = obtained.equals(wanted) ? Stage.STABLE : Stage.UNRELEASED;
    int previous = now.epoch() == targetEpoch ? now.previousEpoch() : claimedEpoch;
    // A partition that it has just given up and gets again counts from the new epoch.
    AssignmentEpochs assignmentEpochs =
        now.assignmentEpochs().over(kept, now.epoch()).over(kept.plus(obtained), targetEpoch);
    return new MemberAssignment(
        targetEpoch, previous, stage, kept.plus(obtained), PartitionSet.NONE, assignmentEpochs);
  }

  /**
   * Makes the member revoke partitions. If it has just revoked others, its epoch increases: a
   * commit for those, sent with the old epoch, may still be on its way and must be refused.
   */
  private MemberAssignment hasToGiveUp(
      MemberAssignment now, PartitionSet kept, PartitionSet revoking) {
    boolean gaveUpMore = now.stage() == Stage.UNREVOKED;
    return new MemberAssignment(
        gaveUpMore ? now.epoch() + 1 : now.epoch(),
        gaveUpMore ? claimedEpoch : now.previousEpoch(),
        Stage.UNREVOKED,
        kept,
        revoking,
        now.assignmentEpochs().over(now.assigned(), now.epoch()));
  }
}
