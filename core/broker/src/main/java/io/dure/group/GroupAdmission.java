package io.dure.group;

import io.dure.coordinator.ProducerRef;
import io.dure.group.classic.Member;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerSize;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.Topics;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudget.Growth;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the shard has enough memory for a request before the request changes any state. A
 * request that uses no additional memory is always admitted. Every rejection is counted.
 *
 * <p>Replayed records are never rejected.
 */
public final class GroupAdmission {
  /** The error message for responses that carry one. */
  static final String NO_MEMORY =
      "The group coordinator has reached its memory limit. Delete unused groups, or"
          + " increase the heap size of all brokers.";

  private final GroupTable table;
  private final MemoryBudget memory;

  GroupAdmission(GroupTable table, MemoryBudget memory) {
    this.table = table;
    this.memory = memory;
  }

  static String tooMany(int maxGroups) {
    return "The coordinator has reached its limit of "
        + maxGroups
        + " groups. Delete unused groups.";
  }

  /**
   * Admits an offset commit.
   *
   * @param producer present if the offsets remain pending until this producer's transaction ends
   */
  boolean admitOffsets(
      String groupId, List<GroupCommand.OffsetToCommit> offsets, Optional<ProducerRef> producer) {
    Optional<Group> group = table.find(groupId);
    GroupOffsets stored = group.map(Group::offsets).orElseGet(() -> new GroupOffsets(groupId));
    long lasting = stored.growth(offsets);
    long pending = producer.map(p -> stored.pendingGrowth(p.id(), offsets)).orElse(0L);
    if (group.isEmpty()) {
      return memory.admit(
          groupId, Growth.NEW, GroupSize.ofGroup(groupId) + Math.max(lasting, pending));
    }
    return memory.admit(groupId, Growth.EXTENSION, lasting)
        && memory.admit(groupId, Growth.OPERATION, pending);
  }

  /**
   * Admits a JoinGroup request.
   *
   * @param newId the ID that a new member would be assigned
   */
  public boolean admitJoin(GroupCommand.Join join, String newId) {
    MemberRef ref = join.member();
    String id = ref.memberId().isEmpty() ? newId : ref.memberId();
    long bytes =
        GroupSize.ofMember(
            id, ref.instanceId(), join.clientId(), join.clientHost(), join.protocols());
    Optional<Group> found = table.find(join.groupId());
    long membership = GroupSize.ofMembership(join.protocolType());
    if (found.isEmpty()) {
      return memory.admit(
          join.groupId(), Growth.NEW, GroupSize.ofGroup(join.groupId()) + membership + bytes);
    }
    Group group = found.get();
    Optional<Member> known =
        group.member(ref.memberId()).or(() -> ref.instanceId().flatMap(group::staticMember));
    if (known.isPresent()) {
      return memory.admit(group.id(), Growth.OPERATION, bytes - known.get().sizeBytes());
    }
    // A group that is still being created may not use the last reserve.
    boolean established = group.generation() > 0 || !group.offsets().isEmpty();
    return memory.admit(
        group.id(),
        established ? memory.stepOf(group.membershipBytes()) : Growth.EXTENSION,
        bytes + (group.size() == 0 ? membership : 0));
  }

  /** Admits the assignments sent by the leader of a classic group. */
  public boolean admitAssignments(Group group, GroupRecord.GroupStored record) {
    long before = group.members().stream().mapToLong(m -> m.assignment().sizeBytes()).sum();
    long after = record.members().stream().mapToLong(m -> m.assignment().sizeBytes()).sum();
    return memory.admit(group.id(), Growth.OPERATION, after - before);
  }

  /** Admits a KIP-848 heartbeat, which may add a member or change a subscription. */
  boolean admitHeartbeat(HeartbeatRequest request, Topics topics) {
    Optional<Group> group = table.find(request.groupId());
    Optional<ConsumerGroup> consumer = group.flatMap(Group::consumer);
    if (consumer.isPresent()) {
      return ConsumerSize.admit(consumer.get(), request, memory);
    }
    if (request.memberEpoch() != 0) {
      return true;
    }
    return admitNew(request.groupId(), ConsumerSize.ofFirstMember(request, topics));
  }

  /** Admits the first member of a consumer or streams group. */
  boolean admitNew(String groupId, long bytes) {
    return table.find(groupId).isPresent()
        ? memory.admit(groupId, Growth.EXTENSION, bytes)
        : memory.admit(groupId, Growth.NEW, GroupSize.ofGroup(groupId) + bytes);
  }
}
