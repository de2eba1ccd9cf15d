package io.dure.group.member;

import io.dure.group.member.MemberAssignment.Stage;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The rules by which members join a group, keep their session, follow their target assignment and
 * leave. An instance serves one decision, and its subclass writes the records of its group type.
 */
public abstract class Membership<K extends Comparable<K>, M extends Participant<K>> {
  /**
   * Bounds the load of a large group: the heartbeat interval grows by 2 ms with each member, up to
   * {@link #MAX_INTERVAL_MS}.
   */
  private static final int MS_PER_MEMBER = 2;

  private static final int MAX_INTERVAL_MS = 5_000;

  /**
   * The delay after a target assignment is one millisecond per this many members and partitions.
   */
  private static final int ASSIGNED_PER_MS = 10;

  /**
   * How long after a change further changes are likely. Members that start together join within
   * this time.
   */
  private static final int UNSTABLE_PERIOD_MS = 3_000;

  private final Roster<K, M> group;
  private final MembershipSettings settings;
  private final long nowMs;

  protected Membership(Roster<K, M> group, MembershipSettings settings, long nowMs) {
    this.group = group;
    this.settings = settings;
    this.nowMs = nowMs;
  }

  /** Stores a member that has the details of {@code former}. */
  protected abstract void storeSuccessor(String memberId, M former);

  protected abstract void storeTarget(String memberId, PartitionSet<K> target);

  protected abstract void storeAssignment(String memberId, MemberAssignment<K> assignment);

  /** Deletes all records of the member. */
  public abstract void forget(String memberId);

  /** Schedules a check of the group no later than {@code atMs}. */
  protected abstract void scheduleCheck(long atMs);

  /** Returns the member's next assignment. */
  protected MemberAssignment<K> next(M member, Reconciliation<K> reconciliation) {
    return reconciliation.next(member.memberAssignment());
  }

  // ---- validation

  /**
   * Returns why the sender may not join, continue or leave; empty if it may.
   *
   * @param owned the partitions that it reports, and that no other member may own
   */
  public Optional<MemberRejection> rejection(Sender sender, Optional<PartitionSet<K>> owned) {
    Optional<M> named = sender.instanceId().flatMap(group::staticMember);
    Optional<M> other = named.filter(it -> !it.id().equals(sender.memberId()));
    Optional<M> member = group.member(sender.memberId());
    if (sender.joins()) {
      boolean full = group.size() >= settings.maxMembers() && named.isEmpty() && member.isEmpty();
      return full
          ? Optional.of(MemberRejection.full(group.type(), settings.maxMembers()))
          : other
              .filter(it -> !it.memberAssignment().hasLeftTemporarily() && !it.isClassic())
              .map(it -> MemberRejection.unreleased(sender, it.id()));
    }
    if (sender.instanceId().isPresent() && named.isEmpty()) {
      return sender.instanceId().map(MemberRejection::unknownInstance);
    }
    if (other.isPresent()) {
      return Optional.of(MemberRejection.replaced(sender, other.get().id()));
    }
    if (member.isEmpty()) {
      return Optional.of(MemberRejection.unknown(sender.memberId(), group.id()));
    }
    return sender.leaves() || isAcceptable(sender.memberEpoch(), member.get(), owned)
        ? Optional.empty()
        : Optional.of(
            MemberRejection.wrongEpoch(
                group.type(), sender.memberEpoch(), member.get().epoch(), ""));
  }

  /**
   * Returns whether a member may use the epoch. A member that lost a response sends its previous
   * epoch. It may continue if it reports its owned partitions and all of them are still assigned to
   * it, because then none of them was assigned to another member.
   */
  private boolean isAcceptable(int claimed, M member, Optional<PartitionSet<K>> owned) {
    boolean lostResponse =
        claimed == member.memberAssignment().previousEpoch()
            && owned.filter(member.memberAssignment().held()::containsAll).isPresent();
    return claimed == member.epoch() || (claimed < member.epoch() && lostResponse);
  }

  // ---- static members

  /** Transfers the assignment of a static member to its successor, if that has another ID. */
  public void replaceStaticMember(Optional<String> instanceId, String memberId) {
    instanceId
        .flatMap(group::staticMember)
        .filter(it -> !it.id().equals(memberId))
        .ifPresent(former -> replace(former, memberId));
  }

  /**
   * Stores the successor's target first. If only a part of the decision is committed, the next
   * coordinator finds a target without a member; see {@link #resume}.
   */
  private void replace(M former, String memberId) {
    storeTarget(memberId, group.targetOf(former.id()));
    forget(former.id());
    storeSuccessor(memberId, former);
    storeAssignment(
        memberId, new MemberAssignment<>(0, 0, Stage.STABLE, former.memberAssignment().assigned()));
  }

  /**
   * Gives every member a full session on a new coordinator, and has the partitions of an
   * interrupted replacement reassigned.
   */
  public void resume(Runnable startEpoch) {
    List<String> absent =
        group.targets().keySet().stream().filter(it -> group.member(it).isEmpty()).toList();
    if (!absent.isEmpty()) {
      startEpoch.run();
      absent.forEach(this::forget);
    }
    group.members().forEach(this::expect);
  }

  /** Keeps a member's partitions until it rejoins with its instance ID or its session expires. */
  public void leaveTemporarily(M member) {
    MemberAssignment<K> kept = member.memberAssignment();
    storeAssignment(
        member.id(),
        new MemberAssignment<K>(
            MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH,
            kept.previousEpoch(),
            Stage.STABLE,
            kept.assigned(),
            PartitionSet.none(),
            kept.assignmentEpochs().over(kept.assigned(), kept.epoch())));
    group.deadlines().completeStep(member.id());
  }

  // ---- assignments

  /** Reports that the group has started an epoch. */
  public void onEpochStarted() {
    group.setUnstableUntil(nowMs + UNSTABLE_PERIOD_MS);
  }

  /**
   * Returns whether the target assignment is to be computed now, and otherwise schedules it if it
   * is outdated. When many members join a large group one after another, a single assignment covers
   * many of them, so assignment uses only a small share of the event loop's time.
   */
  public boolean isAssignmentDue() {
    boolean isOutdated = group.epoch() != group.targetEpoch();
    if (isOutdated && nowMs < group.nextAssignmentMs()) {
      scheduleCheck(group.nextAssignmentMs());
      return false;
    }
    return isOutdated;
  }

  /** Stores the targets that have changed, and delays the next assignment. */
  public void storeTargets(Map<String, PartitionSet<K>> targets) {
    int partitions = 0;
    for (M member : group.members()) {
      PartitionSet<K> target = targets.getOrDefault(member.id(), PartitionSet.none());
      partitions += target.size();
      if (!Objects.equals(target, group.targets().get(member.id()))) {
        storeTarget(member.id(), target);
      }
    }
    int delayMs = (group.size() + partitions) / ASSIGNED_PER_MS;
    group.setNextAssignmentMs(nowMs + Math.max(delayMs, settings.assignmentIntervalMs()));
  }

  /**
   * Completes an accepted heartbeat: reconciles the member and renews its session. Returns the
   * rejection if the member must repeat the heartbeat with its owned partitions.
   *
   * @param unreportable returns the assigned partitions that the member will never acknowledge
   */
  public Optional<MemberRejection> advance(
      M current,
      int claimedEpoch,
      Optional<PartitionSet<K>> owned,
      Supplier<PartitionSet<K>> unreportable) {
    // A joining member has given up all partitions, even unacknowledged ones.
    Supplier<PartitionSet<K>> acknowledged =
        () ->
            claimedEpoch == Sender.JOIN
                ? current.memberAssignment().assigned()
                : group
                    .reports()
                    .of(current.id())
                    .plus(owned.orElse(PartitionSet.none()))
                    .plus(unreportable.get());
    M member = reconcile(current, claimedEpoch, owned, acknowledged);
    owned.ifPresent(it -> group.reports().update(member, it));
    expect(member);
    if (group.isBehind(member) && !group.reports().hasReport(member.id())) {
      return Optional.of(
          new MemberRejection(
              WireError.NOT_COORDINATOR,
              "The coordinator has changed and needs the member's owned partitions. Send a full"
                  + " heartbeat request."));
    }
    return Optional.empty();
  }

  /** Moves the member closer to its target, and stores the change. */
  public M reconcile(
      M member,
      int claimedEpoch,
      Optional<PartitionSet<K>> owned,
      Supplier<PartitionSet<K>> acknowledged) {
    MemberAssignment<K> next =
        next(
            member,
            new Reconciliation<>(
                claimedEpoch,
                group.targetEpoch(),
                group.targetOf(member.id()),
                owned,
                acknowledged,
                wanted -> group.freeFor(member.id(), wanted)));
    if (claimedEpoch == 0) {
      next = next.withResetEpochs();
    }
    if (!next.equals(member.memberAssignment())) {
      storeAssignment(member.id(), next);
    }
    return group.member(member.id()).orElseThrow();
  }

  // ---- deadlines

  /** Renews the member's session, and sets or clears the deadline of its reconciliation. */
  public void expect(M member) {
    if (member.memberAssignment().stage() == Stage.UNREVOKED || group.isBehind(member)) {
      startStep(member);
    } else {
      group.deadlines().completeStep(member.id());
    }
    renewSession(member);
  }

  public void renewSession(M member) {
    int sessionMs = member.classicSessionMs().orElse(settings.sessionMs());
    group.sessions().expect(member.id(), nowMs + sessionMs);
    scheduleDeadlines();
  }

  /** Starts the member's rebalance timeout, unless it is running for the same step. */
  public void expectStep(M member) {
    startStep(member);
    scheduleDeadlines();
  }

  private void startStep(M member) {
    group.deadlines().expectStep(member, nowMs + Math.max(member.rebalanceTimeoutMs(), 0));
  }

  public void scheduleDeadlines() {
    scheduleCheck(group.deadlines().nextMs());
  }

  /**
   * Returns the interval to the member's next heartbeat. It is short for a member that waits for
   * partitions, and for all members for a while after the group changed: they will have to revoke
   * partitions for members that join next. It is long in a stable group.
   */
  public int intervalMs(M member) {
    boolean waits =
        member.memberAssignment().stage() == Stage.UNRELEASED
            || group.epoch() > group.targetEpoch()
            || nowMs < group.unstableUntilMs();
    return Math.max(
        waits ? settings.settlingHeartbeatMs() : settings.heartbeatMs(), minIntervalMs());
  }

  private int minIntervalMs() {
    return Math.min(group.size() * MS_PER_MEMBER, MAX_INTERVAL_MS);
  }
}
