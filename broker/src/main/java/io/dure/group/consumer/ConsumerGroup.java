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
 * A group of the new protocol (KIP-848). Confined to its shard. Records change it through {@link
 * #apply}; only deadlines, reported ownership and the members' rights are not durable, and a new
 * coordinator starts them anew.
 *
 * <p>Invariants: at most one member holds a partition; no epoch decreases; the target's epoch is
 * never above the group's, nor a member's above the target's.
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
  private final PatternRights patternRights = new PatternRights();
  private final Map<String, PatternScan> scans = new TreeMap<>();
  private Map<TopicId, Integer> targetPartitions = Map.of();
  private long subscriptionBytes;
  private long targetBytes;
  private long heldBytes;
  private int epoch;
  private int targetEpoch;
  private long metadataHash;
  private long createdMs = -1;
  private long nextDealMs;
  private long restlessUntilMs = Long.MIN_VALUE;

  public ConsumerGroup(String id) {
    this.id = id;
  }

  // ---- durable state

  /**
   * Applies a record. Durable state changes only here: when a record is decided, and again in every
   * replay.
   */
  public void apply(ConsumerRecord record) {
    switch (record) {
      case ConsumerRecord.EpochStored r -> {
        Check.that(r.epoch() >= epoch, "group %s: epoch %d after %d", id, r.epoch(), epoch);
        epoch = r.epoch();
        metadataHash = r.metadataHash();
        createdMs = r.createdMs();
      }
      case ConsumerRecord.MemberStored r -> put(memberOrNew(r.memberId()).with(r.terms()));
      case ConsumerRecord.MemberForgotten r -> remove(r.memberId());
      case ConsumerRecord.TargetEpochStored r -> {
        targetEpoch = r.epoch();
        targetPartitions = countTargetPartitions();
      }
      case ConsumerRecord.TargetStored r ->
          targetBytes +=
              bytesOf(r.partitions()) - bytesOf(target.put(r.memberId(), r.partitions()));
      case ConsumerRecord.TargetForgotten r -> targetBytes -= bytesOf(target.remove(r.memberId()));
      // In a compacted log a member's assignment may come before its subscription.
      case ConsumerRecord.HoldingStored r ->
          put(memberOrNew(r.memberId()).with(r.memberAssignment()));
      case ConsumerRecord.HoldingForgotten r ->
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
              "group %s: partition %d of %s is handed to %s while %s holds it",
              id,
              partition,
              topic,
              member.id(),
              other);
        });
  }

  private void count(@Nullable ConsumerMember member, int sign) {
    if (member != null) {
      subscriptionBytes += sign * ConsumerSize.ofMember(id, member.id(), member.terms());
      heldBytes += sign * bytesOf(member.memberAssignment().held());
    }
  }

  private static long bytesOf(@Nullable PartitionSet partitions) {
    return partitions == null ? 0 : ConsumerSize.ofAssignment(partitions);
  }

  private static long bytesOf(String regex, @Nullable Set<String> topics) {
    return topics == null ? 0 : ConsumerSize.ofPattern(regex, topics);
  }

  /** The estimated heap of the group. Partitions count from the moment they are in the target. */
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
      patternRights.forget(memberId);
    }
  }

  /**
   * Returns the tombstones that delete the group. The epoch's comes first, so that a replay can
   * recognize a deletion that was cut off.
   */
  public List<ConsumerRecord> tombstones() {
    var all = new ArrayList<ConsumerRecord>();
    all.add(new ConsumerRecord.EpochForgotten(id));
    members
        .keySet()
        .forEach(m -> {
          all.add(new ConsumerRecord.HoldingForgotten(id, m));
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

  /** Returns those of the partitions that no other member holds. */
  PartitionSet freeFor(String memberId, PartitionSet wanted) {
    var free = new PartitionSet.Draft();
    wanted.forEach((topic, partition) -> {
      String holder = holders.getOrDefault(topic, Map.of()).get(partition);
      if (holder == null || holder.equals(memberId)) {
        free.add(topic, partition);
      }
    });
    return free.done();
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
   * The number of partitions of each topic in the last target assignment, including those of
   * members that have left since.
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
    members.values().forEach(m -> all.addAll(topicsOf(m.terms())));
    return all;
  }

  Map<String, Set<String>> patterns() {
    return Collections.unmodifiableMap(patterns);
  }

  Set<String> patternsInUse() {
    var used = new TreeSet<String>();
    members.values().forEach(m -> m.terms().regex().filter(r -> !r.isEmpty()).ifPresent(used::add));
    return used;
  }

  // ---- offsets

  /**
   * Returns why the client may not commit offsets of these partitions; NONE if it may. A member
   * that does not know its newest epoch yet may use an older one (KIP-1251) if it has held all the
   * partitions since that epoch. So it cannot overwrite the commits of another member.
   *
   * @param claimedEpoch -1 from a client that is not a member
   * @param knowsEpochs whether the request's version has member epochs
   */
  public WireError commitRefusal(
      String memberId, int claimedEpoch, boolean knowsEpochs, PartitionSet partitions) {
    if (claimedEpoch < 0 && isEmpty()) {
      return WireError.NONE;
    }
    Optional<ConsumerMember> member = member(memberId);
    if (member.isEmpty()) {
      return WireError.UNKNOWN_MEMBER_ID;
    }
    if (!member.get().isClassic() && !knowsEpochs) {
      return WireError.UNSUPPORTED_VERSION;
    }
    if (member.get().isClassic() && !freeFor(memberId, partitions).equals(partitions)) {
      // It gave some of them up in the generation that it still uses.
      return WireError.ILLEGAL_GENERATION;
    }
    boolean older = claimedEpoch >= 0 && claimedEpoch < member.get().epoch();
    return older && member.get().memberAssignment().hasHadSince(claimedEpoch, partitions)
        ? WireError.NONE
        : wrongEpoch(member.get(), claimedEpoch);
  }

  /**
   * Returns why the client may not fetch offsets; NONE if it may. A client that names no member
   * always may.
   */
  public WireError fetchRefusal(Optional<String> memberId, int claimedEpoch) {
    return memberId.isEmpty() && claimedEpoch < 0
        ? WireError.NONE
        : refusalOf(memberId.orElse(""), claimedEpoch);
  }

  private WireError refusalOf(String memberId, int claimedEpoch) {
    return member(memberId)
        .map(member -> wrongEpoch(member, claimedEpoch))
        .orElse(WireError.UNKNOWN_MEMBER_ID);
  }

  private static WireError wrongEpoch(ConsumerMember member, int claimedEpoch) {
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

  /** Kafka's name for the group's state. */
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
   * Returns whether the member keeps the assignment of an older target because it has not reported
   * yet that it took all of it. It has to take a partition before it can revoke it.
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

  // ---- state that is not durable

  Deadlines deadlines() {
    return deadlines;
  }

  ReportedOwnership reports() {
    return reportedOwnership;
  }

  /** How far each pattern in use has been matched. */
  Map<String, PatternScan> scans() {
    return scans;
  }

  PatternRights patternRights() {
    return patternRights;
  }

  /** The time before which no new target is computed, in ms of the monotonic clock. */
  long nextDealMs() {
    return nextDealMs;
  }

  /** The time until which further changes are likely, as the group changed lately. */
  long restlessUntilMs() {
    return restlessUntilMs;
  }

  void restlessUntil(long ms) {
    restlessUntilMs = ms;
  }

  void dealAgainFrom(long atMs) {
    nextDealMs = atMs;
  }
}
