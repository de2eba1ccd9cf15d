package io.dure.group.consumer;

import io.dure.base.Check;
import io.dure.base.TopicId;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import io.dure.group.member.Roster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group (KIP-848). Its state changes through records passed to {@link #apply}. The
 * members' permissions are not durable.
 *
 * <p>Invariant: a partition is owned by at most one member.
 */
public final class ConsumerGroup extends Roster<TopicId, ConsumerMember> {
  private final Map<String, Set<String>> patterns = new TreeMap<>();
  private final Map<TopicId, Map<Integer, String>> holders = new HashMap<>();
  private final PatternPermissions patternPermissions = new PatternPermissions();
  private final Map<String, PatternScan> scans = new TreeMap<>();
  private Map<TopicId, Integer> targetPartitions = Map.of();
  private long subscriptionBytes;
  private long metadataHash;
  private long createdMs = -1;

  public ConsumerGroup(String id) {
    super(id);
  }

  @Override
  public String type() {
    return ConsumerProtocol.TYPE;
  }

  @Override
  public TopicId keyOf(TopicId topic, String name) {
    return topic;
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
            r.epoch() >= epoch(),
            "group %s: new epoch %d is lower than current epoch %d",
            id(),
            r.epoch(),
            epoch());
        setEpoch(r.epoch());
        metadataHash = r.metadataHash();
        createdMs = r.createdMs();
      }
      case ConsumerRecord.MemberStored r -> put(memberOrNew(r.memberId()).with(r.subscription()));
      case ConsumerRecord.MemberForgotten r -> {
        remove(r.memberId());
        patternPermissions.forget(r.memberId());
      }
      case ConsumerRecord.TargetEpochStored r -> {
        setTargetEpoch(r.epoch());
        targetPartitions = countTargetPartitions();
      }
      case ConsumerRecord.TargetStored r -> putTarget(r.memberId(), r.partitions());
      case ConsumerRecord.TargetForgotten r -> removeTarget(r.memberId());
      // In a compacted log, a member's assignment may precede its subscription.
      case ConsumerRecord.AssignmentStored r ->
          put(memberOrNew(r.memberId()).with(r.memberAssignment()));
      case ConsumerRecord.AssignmentForgotten r ->
          member(r.memberId()).ifPresent(m -> put(m.with(MemberAssignment.none())));
      case ConsumerRecord.RegexStored r ->
          subscriptionBytes +=
              bytesOf(r.regex(), r.topics())
                  - bytesOf(r.regex(), patterns.put(r.regex(), r.topics()));
      case ConsumerRecord.RegexForgotten r ->
          subscriptionBytes -= bytesOf(r.regex(), patterns.remove(r.regex()));
      case ConsumerRecord.EpochForgotten _ -> setEpoch(0);
      case ConsumerRecord.TargetEpochForgotten _ -> setTargetEpoch(0);
    }
  }

  private ConsumerMember memberOrNew(String memberId) {
    return member(memberId)
        .orElseGet(() ->
            new ConsumerMember(memberId, MemberSubscription.UNKNOWN, MemberAssignment.none()));
  }

  @Override
  protected void index(ConsumerMember member, int sign) {
    subscriptionBytes += sign * ConsumerSize.ofMember(id(), member.id(), member.subscription());
    if (sign < 0) {
      releasePartitions(member.id(), member.memberAssignment().held());
      return;
    }
    member
        .memberAssignment()
        .held()
        .forEach((topic, partition) -> {
          String other =
              holders.computeIfAbsent(topic, _ -> new HashMap<>()).put(partition, member.id());
          Check.that(
              other == null || other.equals(member.id()),
              "group %s: partition %d of %s was assigned to %s while still owned by %s",
              id(),
              partition,
              topic,
              member.id(),
              other);
        });
  }

  private static long bytesOf(String regex, @Nullable Set<String> topics) {
    return topics == null ? 0 : ConsumerSize.ofPattern(regex, topics);
  }

  @Override
  public long sizeBytes() {
    return ConsumerSize.GROUP_BYTES + subscriptionBytes + assignmentBytes();
  }

  private void releasePartitions(String memberId, PartitionSet<TopicId> held) {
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

  /**
   * Returns the tombstones that delete the group. The epoch tombstone is first, so that a replay
   * can detect an interrupted deletion.
   */
  public List<ConsumerRecord> tombstones() {
    var all = new ArrayList<ConsumerRecord>();
    all.add(new ConsumerRecord.EpochForgotten(id()));
    members().stream()
        .map(ConsumerMember::id)
        .forEach(m -> {
          all.add(new ConsumerRecord.AssignmentForgotten(id(), m));
          all.add(new ConsumerRecord.TargetForgotten(id(), m));
          all.add(new ConsumerRecord.MemberForgotten(id(), m));
        });
    targets().keySet().stream()
        .filter(m -> member(m).isEmpty())
        .forEach(m -> all.add(new ConsumerRecord.TargetForgotten(id(), m)));
    patterns.keySet().forEach(regex -> all.add(new ConsumerRecord.RegexForgotten(id(), regex)));
    all.add(new ConsumerRecord.TargetEpochForgotten(id()));
    return all;
  }

  @Override
  public boolean isGone() {
    return super.isGone() && patterns.isEmpty();
  }

  // ---- members

  /** Returns whether the group has members and all of them use the classic protocol. */
  public boolean hasClassicMembersOnly() {
    return !isEmpty() && members().stream().allMatch(ConsumerMember::isClassic);
  }

  // ---- partitions

  @Override
  public PartitionSet<TopicId> freeFor(String memberId, PartitionSet<TopicId> wanted) {
    var free = new PartitionSet.Builder<TopicId>();
    wanted.forEach((topic, partition) -> {
      String holder = holders.getOrDefault(topic, Map.of()).get(partition);
      if (holder == null || holder.equals(memberId)) {
        free.add(topic, partition);
      }
    });
    return free.build();
  }

  private Map<TopicId, Integer> countTargetPartitions() {
    Map<TopicId, Integer> counts = new HashMap<>();
    for (PartitionSet<TopicId> its : targets().values()) {
      its.keys().forEach(topic -> counts.merge(topic, its.endOf(topic), Math::max));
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

  @Override
  public Set<String> subscribedTopics() {
    var all = new TreeSet<String>();
    members().forEach(m -> all.addAll(topicsOf(m.subscription())));
    return all;
  }

  @Override
  public boolean isSubscriptionKnown() {
    return patterns.keySet().containsAll(patternsInUse());
  }

  Map<String, Set<String>> patterns() {
    return Collections.unmodifiableMap(patterns);
  }

  Set<String> patternsInUse() {
    var used = new TreeSet<String>();
    members().forEach(m -> m.subscription().regex().filter(r -> !r.isEmpty()).ifPresent(used::add));
    return used;
  }

  // ---- accessors

  long metadataHash() {
    return metadataHash;
  }

  long createdMs() {
    return createdMs;
  }

  // ---- transient state

  /** Returns the matching progress of each pattern in use. */
  Map<String, PatternScan> scans() {
    return scans;
  }

  PatternPermissions patternPermissions() {
    return patternPermissions;
  }
}
