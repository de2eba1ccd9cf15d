package io.dure.group;

import io.dure.base.HeapSize;
import io.dure.group.consumer.ConsumerSize;
import java.util.List;
import java.util.Optional;

/**
 * Estimates the heap usage of a group, its offsets and its classic members.
 *
 * <p>A group takes about 400 bytes, plus 120 bytes and the metadata per offset. Classic members
 * take 500 bytes per group, plus 600 bytes, the metadata and the assignment per member.
 */
public final class GroupSize {
  private static final int GROUP_BYTES = 256;

  /** The size of a non-empty group's tables, phase and alarm. */
  private static final int MEMBERSHIP_BYTES = 480;

  private static final int MEMBER_BYTES = 232;
  private static final int PROTOCOL_BYTES = 56;
  private static final int PENDING_MEMBER_BYTES = 64;
  private static final int TOPIC_BYTES = 72;
  private static final int OFFSET_BYTES = 120;
  private static final int SLOT_BYTES = 16;

  /** The size of the tables for one producer's pending offsets in a group. */
  static final int TRANSACTION_BYTES = 400;

  private GroupSize() {}

  /** Returns the size of a group with no members or offsets. */
  static long ofGroup(String groupId) {
    return GROUP_BYTES + HeapSize.of(groupId);
  }

  /** Returns the additional size of a group while it has classic members. */
  static long ofMembership(String protocolType) {
    return MEMBERSHIP_BYTES + HeapSize.of(protocolType);
  }

  /** Returns the size of a member, excluding its assignment. */
  public static long ofMember(
      String id,
      Optional<String> instanceId,
      String clientId,
      String clientHost,
      List<Protocol> protocols) {
    long texts = HeapSize.of(id) + HeapSize.of(clientId) + HeapSize.of(clientHost);
    return MEMBER_BYTES + texts + instanceId.map(HeapSize::of).orElse(0L) + ofProtocols(protocols);
  }

  static long ofProtocols(List<Protocol> protocols) {
    long bytes = 0;
    for (Protocol each : protocols) {
      bytes += PROTOCOL_BYTES + HeapSize.of(each.name()) + each.metadata().sizeBytes();
    }
    return bytes;
  }

  static long ofPendingMember(String id) {
    return PENDING_MEMBER_BYTES + HeapSize.of(id);
  }

  /** Returns the size of the offset table for one topic. */
  static long ofTopic(String topic) {
    return TOPIC_BYTES + HeapSize.of(topic);
  }

  static long ofSlot(OffsetSlot slot) {
    return slot instanceof OffsetSlot.Named(String name) ? SLOT_BYTES + HeapSize.of(name) : 0;
  }

  static long ofOffset(String groupId, String metadata) {
    return OFFSET_BYTES
        + ConsumerSize.ofKey(groupId)
        + (metadata.isEmpty() ? 0 : HeapSize.of(metadata));
  }
}
