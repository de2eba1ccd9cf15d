package io.dure.group.consumer;

import io.dure.base.Check;
import io.dure.base.TopicId;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group (KIP-848). Confined to its shard. Its state changes through records passed to
 * {@link #apply}. Only deadlines, reported ownership and the members' permissions are not durable;
 * they are reset when a new coordinator takes over.
 *
 * <p>Invariants: a partition is owned by at most one member; epochs never decrease; the target
 * assignment epoch never exceeds the group epoch, and a member epoch never exceeds the target
 * assignment epoch.
 */
public final class ConsumerGroup {
  private final String id;
  private final Map<String, ConsumerMember> members = new TreeMap<>();
  private final Map<String, String> staticIds = new HashMap<>();
  private final Map<String, PartitionSet> target = new TreeMap<>();
  private final Map<String, Set<String>> patterns = new TreeMap<>();
  private final Map<TopicId, Map<Integer, String>> holders = new HashMap<>();
  private final Deadlines deadlines = new Deadlines();
  private final ReportedOwnership reportedOwnership = new ReportedOwnership();
  private final PatternPermissions patternPermissions = new PatternPermissions();
  private final Map<String, PatternScan> scans = new TreeMap<>();
  private Map<TopicId, Integer> targetPartitions = Map.of();
  private long subscriptionBytes;
  private long targetBytes;
  private long heldBytes;
  private int epoch;
  private int targetEpoch;
  private long metadataHash;
  private long createdMs = -1;
  private long nextAssignmentMs;
  private long unstableUntilMs = Long.MIN_VALUE;

  public ConsumerGroup(String id) {
    this.id = id;
  }

  // ---- durable state

  /**
   * Applies a record. Durable state changes only here: once when the record is produced, and again
   * on every replay.
   */
  public void apply(ConsumerRecord record) {
    switch (record) {
      case ConsumerRecord.EpochStored r -> {
        Check.that(
            r.epoch() >= epoch,
            "group %s: new epoch %d is lower than current epoch %d",
            id,
            r.epoch(),
            epoch);
        epoch = r.epoch();
        metadataHash = r.metadataHash();
        createdMs = r.createdMs();
      }
      case ConsumerRecord.MemberStored r -> put(memberOrNew(r.memberId()).with(r.subscription()));
      case ConsumerRecord.MemberForgotten r -> remove(r.memberId());
      case ConsumerRecord.TargetEpochStored r -> {
        targetEpoch = r.epoch();
        targetPartitions = countTargetPartitions();
      }
      case ConsumerRecord.TargetStored r ->
          targetBytes +=
              bytesOf(r.partitions()) - bytesOf(target.put(r.memberId(), r.partitions()));
      case ConsumerRecord.TargetForgotten r -> targetBytes -= bytesOf(target.remove(r.memberId()));
      // In a compacted log, a member's assignment may precede its subscription.
      case ConsumerRecord.AssignmentStored r ->
          put(memberOrNew(r.memberId()).with(r.memberAssignment()));
      case ConsumerRecord.AssignmentForgotten r ->
          member(r.memberId()).ifPresent(m -> put(m.with(MemberAssignment.NEW)));
      case ConsumerRecord.RegexStored r ->
          subscriptionBytes +=
              bytesOf(r.regex(), r.topics())
                  - bytesOf(r.regex(), patterns.put(r.regex(), r.topics()));
      case ConsumerRecord.RegexForgotten r ->
          subscriptionBytes -= bytesOf(r.regex(), patterns.remove(r.regex()));
      case ConsumerRecord.EpochForgotten _ -> epoch = 0;
      case ConsumerRecord.TargetEpochForgotten _ -> targetEpoch = 0;
    }
  }

  private ConsumerMember memberOrNew(String memberId) {
    return member(memberId)
        .orElseGet(
            () -> new ConsumerMember(memberId, MemberSubscription.UNKNOWN, MemberAssignment.NEW));
  }

  private void put(ConsumerMember member) {
    member(member.id())
        .ifPresent(before -> {
          releasePartitions(before.id(), before.memberAssignment().held());
          before.instanceId().ifPresent(name -> staticIds.remove(name, before.id()));
        });
    count(members.put(member.id(), member), -1);
    count(member, 1);
    member.instanceId().ifPresent(name -> staticIds.put(name, member.id()));
    member
        .memberAssignment()
        .held()
        .forEach((topic, partition) -> {
          String other =
              holders.computeIfAbsent(topic, _ -> new HashMap<>()).put(partition, member.id());
          Check.that(
              other == null || other.equals(member.id()),
              "group %s: partition %d of %s was assigned to %s while still owned by %s",
              id,
              partition,
              topic,
              member.id(),
              other);
        });
  }

  private void count(@Nullable ConsumerMember member, int sign) {
    if (member != null) {
      subscriptionBytes += sign * ConsumerSize.ofMember(id, member.id(), member.subscription());
      heldBytes += sign * bytesOf(member.memberAssignment().held());
    }
  }

  private static long bytesOf(@Nullable PartitionSet partitions) {
    return partitions == null ? 0 : ConsumerSize.ofAssignment(partitions);
  }

  private static long bytesOf(String regex, @Nullable Set<String> topics) {
    return topics == null ? 0 : ConsumerSize.ofPattern(regex, topics);
  }

  /**
   * Returns the estimated heap usage of the group. Partitions are counted as soon as they are in
   * the target assignment.
   */
  public long sizeBytes() {
    return ConsumerSize.GROUP_BYTES + subscriptionBytes + Math.max(targetBytes, heldBytes);
  }

  private void releasePartitions(String memberId, PartitionSet held) {
    held.forEach((topic, partition) -> {
      Map<Integer, String> ofTopic = holders.getOrDefault(topic, Map.of());
      if (memberId.equals(ofTopic.get(partition))) {
        ofTopic.remove(partition);
        if (ofTopic.isEmpty()) {
          holders.remove(topic);
        }
      }
    });
  }

  private void remove(String memberId) {
    ConsumerMember member = members.remove(memberId);
    if (member != null) {
      count(member, -1);
      releasePartitions(memberId, member.memberAssignment().held());
      member.instanceId().ifPresent(name -> staticIds.remove(name, memberId));
      deadlines.forget(memberId);
      reportedOwnership.forget(memberId);
      patternPermissions.forget(memberId);
    }
  }

  /**
   * Returns the tombstones that delete the group. The epoch tombstone is first, so that a replay
   * can detect an interrupted deletion.
   */
  public List<ConsumerRecord> tombstones() {
    var all = new ArrayList<ConsumerRecord>();
    all.add(new ConsumerRecord.EpochForgotten(id));
    members
        .keySet()
        .forEach(m -> {
          all.add(new ConsumerRecord.AssignmentForgotten(id, m));
          all.add(new ConsumerRecord.TargetForgotten(id, m));
          all.add(new ConsumerRecord.MemberForgotten(id, m));
        });
    target.keySet().stream()
        .filter(m -> !members.containsKey(m))
        .forEach(m -> all.add(new ConsumerRecord.TargetForgotten(id, m)));
    patterns.keySet().forEach(regex -> all.add(new ConsumerRecord.RegexForgotten(id, regex)));
    all.add(new ConsumerRecord.TargetEpochForgotten(id));
    return all;
  }

  /** Returns whether no state is left. */
  public boolean isGone() {
    return epoch == 0
        && targetEpoch == 0
        && members.isEmpty()
        && target.isEmpty()
        && patterns.isEmpty();
  }

  // ---- members

  public Optional<ConsumerMember> member(String memberId) {
    return Optional.ofNullable(members.get(memberId));
  }

  public Optional<ConsumerMember> staticMember(String instanceId) {
    return Optional.ofNullable(staticIds.get(instanceId)).flatMap(this::member);
  }

  public Collection<ConsumerMember> members() {
    return List.copyOf(members.values());
  }

  public int size() {
    return members.size();
  }

  public boolean isEmpty() {
    return members.isEmpty();
  }

  /** Returns whether the group has members and all of them use the classic protocol. */
  public boolean hasClassicMembersOnly() {
    return !isEmpty() && members.values().stream().allMatch(ConsumerMember::isClassic);
  }

  // ---- partitions

  /** Returns the subset of the partitions that no other member owns. */
  PartitionSet freeFor(String memberId, PartitionSet wanted) {
    var free = new PartitionSet.Builder();
    wanted.forEach((topic, partition) -> {
      String holder = holders.getOrDefault(topic, Map.of()).get(partition);
      if (holder == null || holder.equals(memberId)) {
        free.add(topic, partition);
      }
    });
    return free.build();
  }

  public PartitionSet targetOf(String memberId) {
    return target.getOrDefault(memberId, PartitionSet.NONE);
  }

  private Map<TopicId, Integer> countTargetPartitions() {
    Map<TopicId, Integer> counts = new HashMap<>();
    for (PartitionSet its : target.values()) {
      its.topics().forEach(topic -> counts.merge(topic, its.endOf(topic), Math::max));
    }
    return Map.copyOf(counts);
  }

  /**
   * Returns the number of partitions of each topic in the last target assignment, including the
   * partitions of members that have since left.
   */
  Map<TopicId, Integer> targetPartitions() {
    return targetPartitions;
  }

  Map<String, PartitionSet> targets() {
    return Collections.unmodifiableMap(target);
  }

  // ---- subscriptions

  /** Returns the topics of the subscription, including those that its pattern matches. */
  Set<String> topicsOf(MemberSubscription terms) {
    if (terms.regex().isEmpty()) {
      return terms.topics();
    }
    var all = new TreeSet<>(terms.topics());
    all.addAll(patterns.getOrDefault(terms.regex().get(), Set.of()));
    return all;
  }

  public Set<String> subscribedTopics() {
    var all = new TreeSet<String>();
    members.values().forEach(m -> all.addAll(topicsOf(m.subscription())));
    return all;
  }

  Map<String, Set<String>> patterns() {
    return Collections.unmodifiableMap(patterns);
  }

  Set<String> patternsInUse() {
    var used = new TreeSet<String>();
    members
        .values()
        .forEach(m -> m.subscription().regex().filter(r -> !r.isEmpty()).ifPresent(used::add));
    return used;
  }

  // ---- offsets

  /**
   * Validates an offset commit for the given partitions. Returns the error, or NONE. A member that
   * has not received its latest epoch yet may use an older epoch (KIP-1251) if it has owned all the
   * partitions since that epoch, so it cannot overwrite another member's commits.
   *
   * @param claimedEpoch -1 if the client is not a member
   * @param supportsMemberEpochs whether the request version supports member epochs
   */
  public WireError commitRejection(
      String memberId, int claimedEpoch, boolean supportsMemberEpochs, PartitionSet partitions) {
    if (claimedEpoch < 0 && isEmpty()) {
      return WireError.NONE;
    }
    Optional<ConsumerMember> member = member(memberId);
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

  private static WireError validateEpoch(ConsumerMember member, int claimedEpoch) {
    if (member.epoch() == claimedEpoch) {
      return WireError.NONE;
    }
    return member.isClassic() ? WireError.ILLEGAL_GENERATION : WireError.STALE_MEMBER_EPOCH;
  }

  // ---- accessors

  public String id() {
    return id;
  }

  public int epoch() {
    return epoch;
  }

  public int targetEpoch() {
    return targetEpoch;
  }

  long metadataHash() {
    return metadataHash;
  }

  long createdMs() {
    return createdMs;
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
  boolean isBehind(ConsumerMember member) {
    return !member.isClassic()
        && member.epoch() < targetEpoch
        && member.memberAssignment().stage() != MemberAssignment.Stage.UNREVOKED;
  }

  boolean isSettled(ConsumerMember member) {
    return member.epoch() == targetEpoch
        && targetEpoch == epoch
        && member.memberAssignment().stage() == MemberAssignment.Stage.STABLE;
  }

  // ---- transient state

  Deadlines deadlines() {
    return deadlines;
  }

  ReportedOwnership reports() {
    return reportedOwnership;
  }

  /** Returns the matching progress of each pattern in use. */
  Map<String, PatternScan> scans() {
    return scans;
  }

  PatternPermissions patternPermissions() {
    return patternPermissions;
  }

  /**
   * Returns the earliest time at which a new target assignment may be computed, in milliseconds on
   * the monotonic clock.
   */
  long nextAssignmentMs() {
    return nextAssignmentMs;
  }

  /** Returns the time until which further changes are likely because the group changed recently. */
  long unstableUntilMs() {
    return unstableUntilMs;
  }

  void setUnstableUntil(long ms) {
    unstableUntilMs = ms;
  }

  void setNextAssignmentMs(long atMs) {
    nextAssignmentMs = atMs;
  }
}
