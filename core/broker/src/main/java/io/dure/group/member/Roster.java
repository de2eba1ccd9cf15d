package io.dure.group.member;

import io.dure.base.TopicId;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members, epochs and assignments of a group. Confined to its shard. A subclass changes them
 * only when it applies a record. Deadlines and reported ownership are not durable; they are reset
 * when a new coordinator takes over.
 *
 * <p>Invariants: epochs never decrease; the target assignment epoch never exceeds the group epoch,
 * and a member epoch never exceeds the target assignment epoch.
 *
 * @param <K> what has the partitions that are assigned
 * @param <M> the type of the members
 */
public abstract class Roster<K extends Comparable<K>, M extends Participant<K>> {
  private final String id;
  private final Map<String, M> members = new TreeMap<>();
  private final Map<String, String> staticIds = new HashMap<>();
  private final Map<String, PartitionSet<K>> target = new TreeMap<>();
  private final Deadlines deadlines = new Deadlines();
  private final ReportedOwnership<K> reportedOwnership = new ReportedOwnership<>();
  private long targetBytes;
  private long heldBytes;
  private int epoch;
  private int targetEpoch;
  private long nextAssignmentMs;
  private long unstableUntilMs = Long.MIN_VALUE;

  protected Roster(String id) {
    this.id = id;
  }

  /** Returns Kafka's name for the group type and the protocol type. */
  public abstract String type();

  /** Returns the subset of the partitions that other members do not keep from this member. */
  public abstract PartitionSet<K> freeFor(String memberId, PartitionSet<K> wanted);

  /** Returns the key under which the reader of a topic owns its partitions. */
  public abstract K keyOf(TopicId topic, String name);

  public abstract Set<String> subscribedTopics();

  /** Returns false while {@link #subscribedTopics} lacks the topics of a pattern. */
  public boolean isSubscriptionKnown() {
    return true;
  }

  /** Returns the estimated heap usage of the group. */
  public abstract long sizeBytes();

  /** Adds a member to the subclass's tables if {@code sign} is 1, or removes it if it is -1. */
  protected abstract void index(M member, int sign);

  // ---- durable state

  protected final void put(M member) {
    count(members.put(member.id(), member), -1);
    count(member, 1);
  }

  protected final void remove(String memberId) {
    count(members.remove(memberId), -1);
    deadlines.forget(memberId);
    reportedOwnership.forget(memberId);
  }

  private void count(@Nullable M member, int sign) {
    if (member != null) {
      heldBytes += sign * AssignmentSize.of(member.memberAssignment().held());
      if (sign > 0) {
        member.instanceId().ifPresent(name -> staticIds.put(name, member.id()));
      } else {
        member.instanceId().ifPresent(name -> staticIds.remove(name, member.id()));
      }
      index(member, sign);
    }
  }

  protected final void putTarget(String memberId, PartitionSet<K> partitions) {
    targetBytes +=
        AssignmentSize.of(partitions) - AssignmentSize.of(target.put(memberId, partitions));
  }

  protected final void removeTarget(String memberId) {
    targetBytes -= AssignmentSize.of(target.remove(memberId));
  }

  protected final void setEpoch(int next) {
    epoch = next;
  }

  protected final void setTargetEpoch(int next) {
    targetEpoch = next;
  }

  /** Returns the heap usage of the partitions, which count as soon as they are in a target. */
  protected final long assignmentBytes() {
    return Math.max(targetBytes, heldBytes);
  }

  /** Returns whether no state is left. */
  public boolean isGone() {
    return epoch == 0 && targetEpoch == 0 && members.isEmpty() && target.isEmpty();
  }

  /** Returns the members that have missed a deadline. */
  public List<M> overdue(long nowMs) {
    return members.values().stream().filter(m -> deadlines.isOverdue(m.id(), nowMs)).toList();
  }

  public Sessions<String> sessions() {
    return deadlines.sessions();
  }

  public Optional<M> member(String memberId) {
    return Optional.ofNullable(members.get(memberId));
  }

  public Optional<M> staticMember(String instanceId) {
    return Optional.ofNullable(staticIds.get(instanceId)).flatMap(this::member);
  }

  public Collection<M> members() {
    return List.copyOf(members.values());
  }

  public int size() {
    return members.size();
  }

  public boolean isEmpty() {
    return members.isEmpty();
  }

  public PartitionSet<K> targetOf(String memberId) {
    return target.getOrDefault(memberId, PartitionSet.none());
  }

  public Map<String, PartitionSet<K>> targets() {
    return Collections.unmodifiableMap(target);
  }

  /**
   * Validates an offset commit for the given partitions. Returns the error, or NONE. A member that
   * has not received its latest epoch yet may use an older epoch (KIP-1251) if it has owned all the
   * partitions since that epoch, so it cannot overwrite another member's commits.
   *
   * @param claimedEpoch -1 if the client is not a member
   * @param supportsMemberEpochs whether the request version supports member epochs
   */
  public WireError commitRejection(
      String memberId, int claimedEpoch, boolean supportsMemberEpochs, PartitionSet<K> partitions) {
    if (claimedEpoch < 0 && isEmpty()) {
      return WireError.NONE;
    }
    Optional<M> member = member(memberId);
    if (member.isEmpty()) {
      return WireError.UNKNOWN_MEMBER_ID;
    }
    if (!member.get().isClassic() && !supportsMemberEpochs) {
      return WireError.UNSUPPORTED_VERSION;
    }
    if (member.get().isClassic() && !freeFor(memberId, partitions).equals(partitions)) {
      // The member has revoked some of these partitions in the generation that it is still using.
      return WireError.ILLEGAL_GENERATION;
    }
    boolean older = claimedEpoch >= 0 && claimedEpoch < member.get().epoch();
    return older && member.get().memberAssignment().hasOwnedSince(claimedEpoch, partitions)
        ? WireError.NONE
        : validateEpoch(member.get(), claimedEpoch);
  }

  /**
   * Validates an offset fetch. Returns the error, or NONE. A client that specifies no member is
   * always allowed.
   */
  public WireError fetchRejection(Optional<String> memberId, int claimedEpoch) {
    return memberId.isEmpty() && claimedEpoch < 0
        ? WireError.NONE
        : rejectionOf(memberId.orElse(""), claimedEpoch);
  }

  private WireError rejectionOf(String memberId, int claimedEpoch) {
    return member(memberId)
        .map(member -> validateEpoch(member, claimedEpoch))
        .orElse(WireError.UNKNOWN_MEMBER_ID);
  }

  private static WireError validateEpoch(Participant<?> member, int claimedEpoch) {
    if (member.epoch() == claimedEpoch) {
      return WireError.NONE;
    }
    return member.isClassic() ? WireError.ILLEGAL_GENERATION : WireError.STALE_MEMBER_EPOCH;
  }

  public String id() {
    return id;
  }

  public int epoch() {
    return epoch;
  }

  public int targetEpoch() {
    return targetEpoch;
  }

  /** Returns Kafka's name for the group's state. */
  public String stateName() {
    if (isEmpty()) {
      return "Empty";
    }
    if (epoch > targetEpoch) {
      return "Assigning";
    }
    boolean settled = members.values().stream().allMatch(this::isSettled);
    return settled ? "Stable" : "Reconciling";
  }

  /**
   * Returns whether the member still has the assignment from an older target because it has not yet
   * acknowledged all of it. A member must acknowledge a partition before it can revoke it.
   */
  boolean isBehind(M member) {
    return !member.isClassic()
        && member.epoch() < targetEpoch
        && member.memberAssignment().stage() != MemberAssignment.Stage.UNREVOKED;
  }

  private boolean isSettled(M member) {
    return member.epoch() == targetEpoch
        && targetEpoch == epoch
        && member.memberAssignment().stage() == MemberAssignment.Stage.STABLE;
  }

  Deadlines deadlines() {
    return deadlines;
  }

  ReportedOwnership<K> reports() {
    return reportedOwnership;
  }

  /**
   * Returns the earliest time at which a new target assignment may be computed, in milliseconds on
   * the monotonic clock.
   */
  public long nextAssignmentMs() {
    return nextAssignmentMs;
  }

  /** Returns the time until which further changes are likely because the group changed recently. */
  long unstableUntilMs() {
    return unstableUntilMs;
  }

  void setUnstableUntil(long ms) {
    unstableUntilMs = ms;
  }

  public void setNextAssignmentMs(long atMs) {
    nextAssignmentMs = atMs;
  }
}
