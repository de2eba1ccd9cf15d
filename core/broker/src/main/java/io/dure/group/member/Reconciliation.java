package io.dure.group.member;

import io.dure.group.member.MemberAssignment.Stage;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Moves a member one step closer to its target assignment: the member first revokes partitions and
 * then receives new ones. A partition that was assigned but not yet reported as owned is not
 * revoked, because the coordinator could not determine whether the member has released it or is
 * about to start consuming it.
 *
 * <p>A member that has missed responses is accepted while all partitions that it claims are still
 * reserved for it. A commit may use an older member epoch (KIP-1251) if the member has owned all
 * partitions in it since then.
 *
 * @param claimedEpoch the epoch that the member sent. It stays the same while responses are being
 *     lost, even if the coordinator advances the member
 * @param owned the partitions that the member reports as owned, or empty if it sent no report
 * @param acknowledged the assigned partitions that the member is known to have acknowledged; it may
 *     have released them since
 * @param free returns the subset of the given partitions that no other member owns
 */
public record Reconciliation<K extends Comparable<K>>(
    int claimedEpoch,
    int targetEpoch,
    PartitionSet<K> target,
    Optional<PartitionSet<K>> owned,
    Supplier<PartitionSet<K>> acknowledged,
    UnaryOperator<PartitionSet<K>> free) {

  public Reconciliation<K> withTarget(PartitionSet<K> other) {
    return new Reconciliation<>(claimedEpoch, targetEpoch, other, owned, acknowledged, free);
  }

  public MemberAssignment<K> next(MemberAssignment<K> now) {
    return switch (now.stage()) {
      case STABLE -> now.epoch() == targetEpoch ? now : step(now);
      case UNREVOKED -> hasRevoked(now.revoking()) ? step(now) : now;
      case UNRELEASED -> step(now);
    };
  }

  private boolean hasRevoked(PartitionSet<K> revoking) {
    return owned.isPresent() && !owned.get().overlaps(revoking);
  }

  private MemberAssignment<K> step(MemberAssignment<K> now) {
    PartitionSet<K> kept = now.assigned().and(target);
    PartitionSet<K> revoking = now.assigned().minus(target);
    if (!revoking.isEmpty() && !acknowledged.get().containsAll(revoking)) {
      return now;
    }
    if (!revoking.isEmpty() && !hasRevoked(revoking)) {
      return startRevoking(now, kept, revoking);
    }
    PartitionSet<K> wanted = target.minus(kept);
    PartitionSet<K> obtained = free.apply(wanted);
    Stage stage = obtained.equals(wanted) ? Stage.STABLE : Stage.UNRELEASED;
    int previous = now.epoch() == targetEpoch ? now.previousEpoch() : claimedEpoch;
    // A partition that the member has just revoked and is assigned again gets the new epoch.
    AssignmentEpochs<K> assignmentEpochs =
        now.assignmentEpochs().over(kept, now.epoch()).over(kept.plus(obtained), targetEpoch);
    return new MemberAssignment<>(
        targetEpoch, previous, stage, kept.plus(obtained), PartitionSet.none(), assignmentEpochs);
  }

  /**
   * Requires the member to revoke partitions. If it has just revoked other partitions, its epoch is
   * bumped, because a commit for those partitions with the old epoch may still be in flight and
   * must be rejected.
   */
  private MemberAssignment<K> startRevoking(
      MemberAssignment<K> now, PartitionSet<K> kept, PartitionSet<K> revoking) {
    boolean gaveUpMore = now.stage() == Stage.UNREVOKED;
    return new MemberAssignment<>(
        gaveUpMore ? now.epoch() + 1 : now.epoch(),
        gaveUpMore ? claimedEpoch : now.previousEpoch(),
        Stage.UNREVOKED,
        kept,
        revoking,
        now.assignmentEpochs().over(now.assigned(), now.epoch()));
  }
}
