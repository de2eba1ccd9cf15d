package io.dure.group.consumer;

import io.dure.base.HeapSize;
import io.dure.group.member.AssignmentSize;
import io.dure.memory.MemoryBudget;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * Estimates the heap usage of a KIP-848 group and performs admission checks for its members.
 *
 * <p>The members take about 800 bytes per group, 1,600 per member with one topic, and 100 per
 * partition.
 */
public final class ConsumerSize {
  /** The size of a group's tables. */
  static final int GROUP_BYTES = 800;

  /** The size of a member with its deadlines and empty assignments. */
  private static final int MEMBER_BYTES = 700;

  private static final int PROTOCOL_BYTES = 56;
  private static final int NAME_BYTES = 32;
  private static final int PATTERN_BYTES = 400;

  /** The group ID length that the other estimates already include. */
  private static final int USUAL_ID_CHARS = 128;

  private ConsumerSize() {}

  /**
   * Returns the size that a long group ID adds to each of the group's records. These records are
   * all in memory at the same time when the group is deleted or rebalanced.
   */
  public static long ofKey(String groupId) {
    return 3L * Math.max(groupId.length() - USUAL_ID_CHARS, 0);
  }

  static long ofMember(String groupId, String memberId, MemberSubscription terms) {
    // Several tables are keyed by member ID, and each key comes from a different request or record.
    long bytes = MEMBER_BYTES + 3 * (ofKey(groupId) + HeapSize.of(memberId));
    bytes += HeapSize.of(terms.clientId()) + HeapSize.of(terms.clientHost());
    bytes += of(terms.instanceId()) + of(terms.rackId()) + of(terms.regex());
    bytes += ofNames(terms.topics());
    if (terms.classic().isPresent()) {
      for (ClassicMemberMetadata.Supported each : terms.classic().get().protocols()) {
        bytes += PROTOCOL_BYTES + HeapSize.of(each.name()) + each.metadata().sizeBytes();
      }
    }
    return bytes;
  }

  private static long of(Optional<String> text) {
    return text.map(HeapSize::of).orElse(0L);
  }

  public static long ofNames(Collection<String> names) {
    long bytes = 0;
    for (String name : names) {
      bytes += NAME_BYTES + HeapSize.of(name);
    }
    return bytes;
  }

  /** Returns the size of a pattern and the topics that it matches. */
  static long ofPattern(String regex, Set<String> topics) {
    return PATTERN_BYTES + 2 * HeapSize.of(regex) + ofNames(topics);
  }

  /**
   * Returns the size of a new group, including its first member and the partitions of the topics
   * that the member specifies.
   */
  public static long ofFirstMember(HeartbeatRequest request, Topics topics) {
    MemberSubscription terms = request.applyTo(MemberSubscription.UNKNOWN);
    long bytes = GROUP_BYTES + ofMember(request.groupId(), request.idOfMember(), terms);
    for (String name : terms.topics()) {
      bytes += topics.named(name).map(t -> AssignmentSize.of(1, t.partitions().size())).orElse(0L);
    }
    return bytes;
  }

  /** Returns whether there is enough memory for a heartbeat, and counts a rejection if not. */
  public static boolean admit(ConsumerGroup group, HeartbeatRequest request, MemoryBudget memory) {
    Optional<ConsumerMember> known = group.member(request.memberId());
    if (request.leaves() || (known.isEmpty() && !request.joins())) {
      return true;
    }
    MemberSubscription before =
        known.map(ConsumerMember::subscription).orElse(MemberSubscription.UNKNOWN);
    MemberSubscription terms = request.applyTo(before);
    return terms.equals(before) || admit(group, request.idOfMember(), terms, memory);
  }

  /** Returns whether there is enough memory for a member with the given subscription. */
  public static boolean admit(
      ConsumerGroup group, String memberId, MemberSubscription terms, MemoryBudget memory) {
    long bytes = ofMember(group.id(), memberId, terms);
    Optional<ConsumerMember> known =
        group.member(memberId).or(() -> terms.instanceId().flatMap(group::staticMember));
    return known.isPresent()
        ? memory.admit(
            group.id(),
            MemoryBudget.Growth.OPERATION,
            bytes - ofMember(group.id(), known.get().id(), known.get().subscription()))
        : memory.admit(group.id(), memory.stepOf(group.sizeBytes()), bytes);
  }
}
