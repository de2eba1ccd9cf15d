package io.dure.group;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.rpc.MirrorRequest.LocalGroup;
import io.dure.rpc.MirrorRequest.LocalOffset;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Stores the offsets that a mirror copies from its source. Requests may be late or duplicated, so a
 * copied offset records the mirror's step.
 *
 * <ul>
 *   <li>A copied offset is replaced by any value from the same or a later step, so that it follows
 *       a reset on the source.
 *   <li>The final copy of a promotion is not replaced in its step. If two attempts have read
 *       different values, the second fails, and the promotion continues in a new step.
 *   <li>An offset that was committed in this cluster is only raised, and remains such an offset.
 *   <li>Only a copied offset is deleted, and neither in the final copy nor by an earlier step.
 *   <li>Nothing is written while the group has members or pending offsets.
 * </ul>
 *
 * <p>Copied offsets have no leader epoch, because a consumer that has seen the source's higher
 * epoch would ignore this cluster's metadata. They are rewritten after half of {@code
 * offsets.retention.minutes}, so they expire while the mirror is paused or its source is
 * unreachable.
 */
final class OffsetCopies {
  /** The effect of one offset of a request. */
  private enum Effect {
    NONE,
    /** A later offset was committed in this cluster. */
    KEEP_LATER,
    /** The value is unchanged, but its step or its commit time must be updated. */
    RENEW,
    REPLACE,
    CONFLICT
  }

  private static final GroupResponse.Copied IS_SHARE_GROUP =
      rejected(
          WireError.GROUP_ID_NOT_FOUND,
          "A share group in this cluster has the same ID. Delete the share group.");

  private final GroupTable table;
  private final GroupSettings settings;
  private final Offsets offsets;
  private final OffsetSlots slots;

  OffsetCopies(GroupTable table, GroupSettings settings, Offsets offsets, OffsetSlots slots) {
    this.slots = slots;
    this.table = table;
    this.settings = settings;
    this.offsets = offsets;
  }

  GroupResponse.Copied copy(GroupCommand.CopyOffsets copy, GroupDecisionBuilder decision) {
    Optional<Group> group = table.find(copy.groupId());
    if (group.isEmpty() && table.shares().contains(copy.groupId())) {
      return IS_SHARE_GROUP;
    }
    List<GroupCommand.OffsetToCommit> writes = new ArrayList<>();
    boolean keptLater = false;
    for (GroupCommand.OffsetToCommit offset : copy.offsets()) {
      Effect effect = effect(copy, offset, stored(group, offset.key()), decision.wallMs());
      if (effect == Effect.CONFLICT) {
        return rejected(
            WireError.FENCED_STATE_EPOCH,
            "Other offsets were copied at the same time. The copy is repeated.");
      }
      boolean inUse = group.filter(it -> isInUse(it, offset.key())).isPresent();
      if (effect == Effect.REPLACE && inUse) {
        return rejected(
            WireError.NON_EMPTY_GROUP,
            "The group is active in this cluster, and its offsets differ from those on the source."
                + " Stop its consumers in this cluster until the offsets have been copied.");
      }
      if (!inUse && (effect == Effect.REPLACE || effect == Effect.RENEW)) {
        writes.add(offset);
      }
      keptLater |= effect == Effect.KEEP_LATER;
    }
    return store(copy, group, writes, decision)
        .orElse(
            new GroupResponse.Copied(
                WireError.NONE,
                keptLater
                    ? Optional.of(
                        "Later offsets were committed in this cluster, and are kept. If its consumers"
                            + " have yet to move here, delete the group in this cluster, or they will"
                            + " skip records.")
                    : Optional.empty()));
  }

  void delete(GroupCommand.CopyOffsets copy, GroupDecisionBuilder decision) {
    for (GroupCommand.OffsetToCommit offset : copy.offsets()) {
      OffsetKey key = offset.key();
      Optional<Group> unused = table.find(copy.groupId()).filter(it -> !isInUse(it, key));
      boolean isCopy =
          stored(unused, key)
              .filter(it -> it.copiedInStep().orElse(Long.MAX_VALUE) <= copy.step())
              .isPresent();
      if (isCopy && !copy.sealed().contains(key.topicId())) {
        decision.store(
            unused.orElseThrow().offsets().tombstone(key.storageName(), key.partition()));
      }
    }
  }

  GroupResponse.LocalOffsets list(Set<TopicId> topics) {
    List<LocalGroup> groups = new ArrayList<>(table.shares().localOffsets(topics));
    for (Group group : table.all()) {
      Map<PartitionId, LocalOffset> found = new LinkedHashMap<>();
      group
          .offsets()
          .forEachPartition((_, index, it) -> {
            if (topics.contains(it.topicId())) {
              found.put(
                  new PartitionId(it.topicId(), index),
                  new LocalOffset(it.offset(), it.copiedInStep().isPresent()));
            }
          });
      groups.add(new LocalGroup(group.id(), false, !group.isEmpty(), found));
    }
    groups.removeIf(it -> it.offsets().isEmpty());
    return new GroupResponse.LocalOffsets(groups);
  }

  /** Stores offsets from a backup. It replaces none, so that a delayed request moves no group. */
  GroupResponse.Copied restore(GroupCommand.RestoreOffsets restore, GroupDecisionBuilder decision) {
    Optional<Group> group = table.find(restore.groupId());
    if (group.isEmpty() && table.shares().contains(restore.groupId())) {
      return IS_SHARE_GROUP;
    }
    List<GroupCommand.OffsetToCommit> missing =
        restore.offsets().stream().filter(it -> stored(group, it.key()).isEmpty()).toList();
    var copy = new GroupCommand.CopyOffsets(restore.groupId(), 0, missing, Set.of());
    return store(copy, group, missing, decision)
        .orElse(new GroupResponse.Copied(WireError.NONE, Optional.empty()));
  }

  private static Optional<StoredOffset> stored(Optional<Group> group, OffsetKey key) {
    return group
        .flatMap(it -> it.offsets().get(key.storageName(), key.partition()))
        .filter(it -> it.matchesTopic(key.topicId()));
  }

  private static boolean isInUse(Group group, OffsetKey key) {
    return !group.isEmpty() || group.offsets().hasPending(key.storageName(), key.partition());
  }

  private Effect effect(
      GroupCommand.CopyOffsets copy,
      GroupCommand.OffsetToCommit offset,
      Optional<StoredOffset> found,
      long wallMs) {
    if (found.isEmpty()) {
      return Effect.REPLACE;
    }
    StoredOffset stored = found.get();
    boolean expiring = wallMs - stored.commitMs() >= settings.offsetRetentionMs() / 2;
    if (stored.copiedInStep().isEmpty()) {
      if (offset.offset() == stored.offset()) {
        return expiring ? Effect.RENEW : Effect.NONE;
      }
      return offset.offset() > stored.offset() ? Effect.REPLACE : Effect.KEEP_LATER;
    }
    long storedStep = stored.copiedInStep().getAsLong();
    if (copy.step() < storedStep) {
      return Effect.CONFLICT;
    }
    if (offset.offset() == stored.offset() && offset.metadata().equals(stored.metadata())) {
      return expiring || copy.step() > storedStep ? Effect.RENEW : Effect.NONE;
    }
    boolean isFinal = copy.step() == storedStep && copy.sealed().contains(offset.key().topicId());
    return isFinal ? Effect.CONFLICT : Effect.REPLACE;
  }

  /** Stores the offsets that fit, and returns the rejection if any does not. */
  private Optional<GroupResponse.Copied> store(
      GroupCommand.CopyOffsets copy,
      Optional<Group> group,
      List<GroupCommand.OffsetToCommit> writes,
      GroupDecisionBuilder decision) {
    if (writes.isEmpty()) {
      return Optional.empty();
    }
    WireError error =
        group.isEmpty()
            ? offsets.rejectionOfNew(copy.groupId(), -1, WireError.NONE)
            : WireError.NONE;
    if (error == WireError.NONE) {
      error = offsets.admit(copy.groupId(), writes, Optional.empty());
    }
    if (error != WireError.NONE) {
      return Optional.of(
          rejected(
              error,
              error == WireError.POLICY_VIOLATION
                  ? GroupAdmission.NO_MEMORY
                  : "The group ID is too long. Delete the group on the source."));
    }
    OptionalLong step = OptionalLong.of(copy.step());
    for (GroupCommand.OffsetToCommit offset : writes) {
      OffsetKey key = offset.key();
      boolean isLocal = stored(group, key).filter(it -> it.copiedInStep().isEmpty()).isPresent();
      if (!offsets.isTooLong(offset)) {
        decision.store(
            slots.record(
                copy.groupId(),
                key,
                new StoredOffset(
                    offset.offset(),
                    offset.leaderEpoch(),
                    offset.metadata(),
                    decision.wallMs(),
                    -1,
                    key.topicId(),
                    isLocal ? OptionalLong.empty() : step)));
      }
    }
    return writes.stream()
        .filter(offsets::isTooLong)
        .findFirst()
        .map(it ->
            rejected(
                WireError.OFFSET_METADATA_TOO_LARGE,
                "The metadata of the offset for %s-%d has %d characters. Increase offset.metadata.max.bytes on all brokers."
                    .formatted(it.key().topic(), it.key().partition(), it.metadata().length())));
  }

  private static GroupResponse.Copied rejected(WireError error, String message) {
    return new GroupResponse.Copied(error, Optional.of(message));
  }
}
