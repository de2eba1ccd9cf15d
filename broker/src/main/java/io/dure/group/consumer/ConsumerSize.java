package io.dure.group.consumer;

import io.dure.base.HeapSize;
import io.dure.base.MemoryAllowance;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** Estimates the heap that a group of the new protocol takes, and admits its members. */
public final class ConsumerSize {
  /** The tables of a group. */
  static final int GROUP_BYTES = 800;

  /** A member with its deadlines and its empty assignments. */
  private static final int MEMBER_BYTES = 700;

  private static final int PROTOCOL_BYTES = 56;
  private static final int NAME_BYTES = 32;
  private static final int PATTERN_BYTES = 400;

  /** One topic of a member: in its target, its assignment with the epochs, and its report. */
  private static final int ASSIGNED_TOPIC_BYTES = 480;

  /** The owner and the assignment epoch of a partition. */
  private static final int ASSIGNED_PARTITION_BYTES = 96;

  /** The length of a group id that the other estimates cover. */
  private static final int USUAL_ID_CHARS = 128;

  private ConsumerSize() {}

  /**
   * What a long group id adds to each record of the group. The records are in memory together when
   * the group is deleted or rebalanced.
   */
  public static long ofKey(String groupId) {
    return 3L * Math.max(groupId.length() - USUAL_ID_CHARS, 0);
  }

  static long ofMember(String groupId, String memberId, MemberSubscription terms) {
    // Several tables have the member id as their key, each from another request or record.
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

  static long ofNames(Collection<String> names) {
    long bytes = 0;
    for (String name : names) {
      bytes += NAME_BYTES + HeapSize.of(name);
    }
    return bytes;
  }

  /** A pattern with the topics that it matches. */
  static long ofPattern(String regex, Set<String> topics) {
    return PATTERN_BYTES + 2 * HeapSize.of(regex) + ofNames(topics);
  }

  /** The partitions of one member. */
  static long ofAssignment(PartitionSet partitions) {
    return ofAssignment(partitions.topics().size(), partitions.size())
        + 3 * partitions.bitmapBytes();
  }

  /** Partitions that make up {@code topics} entries in the assignments of members. */
  static long ofAssignment(int topics, int partitions) {
    return (long) topics * ASSIGNED_TOPIC_BYTES + (long) partitions * ASSIGNED_PARTITION_BYTES;
  }

  /** A new group with the member that creates it, and the partitions of the topics it names. */
  public static long ofFirstMember(HeartbeatRequest request, Topics topics) {
    MemberSubscription terms = request.applyTo(MemberSubscription.UNKNOWN);
    long bytes = GROUP_BYTES + ofMember(request.groupId(), request.idOfMember(), terms);
    for (String name : terms.topics()) {
      bytes += topics.named(name).map(t -> ofAssignment(1, t.partitions().size())).orElse(0L);
    }
    return bytes;
  }

  /** Returns whether there is memory for a heartbeat, and counts a rejection if not. */
  public static boolean admit(
      ConsumerGroup group, HeartbeatRequest request, MemoryAllowance memory) {
    Optional<ConsumerMember> known = group.member(request.memberId());
    if (request.leaves() || (known.isEmpty() && !request.joins())) {
      return true;
    }
    MemberSubscription before = known.map(ConsumerMember::terms).orElse(MemberSubscription.UNKNOWN);
    MemberSubscription terms = request.applyTo(before);
    return terms.equals(before) || admit(group, request.idOfMember(), terms, memory);
  }

  /** Returns whether there is memory for a member with this subscription. */
  public static boolean admit(
      ConsumerGroup group, String memberId, MemberSubscription terms, MemoryAllowance memory) {
    long bytes = ofMember(group.id(), memberId, terms);
    Optional<ConsumerMember> known =
        group.member(memberId).or(() -> terms.instanceId().flatMap(group::staticMember));
    return known.isPresent()
        ? memory.admit(
            MemoryAllowance.Growth.OPERATION,
            bytes - ofMember(group.id(), known.get().id(), known.get().terms()))
        : memory.admit(memory.stepOf(group.sizeBytes()), bytes);
  }
}
