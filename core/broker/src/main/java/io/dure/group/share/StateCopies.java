package io.dure.group.share;

import io.dure.base.PartitionId;
import io.dure.metadata.FeatureLevel;
import io.dure.rpc.PeerRequest.Outcome;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.share.core.StateTransfer;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the states that a mirror copies from its source. Requests may be late or duplicated, and a
 * state that has completed too much skips records.
 *
 * <ul>
 *   <li>A request is rejected once the shard has seen a later step of the mirror.
 *   <li>The final copy of a promotion completes no further record, because it may be from an
 *       earlier attempt in the same step. The promotion continues in a new step instead.
 *   <li>Records that were completed in this cluster remain completed.
 *   <li>Only an unused copy is deleted, and not in the final copy. The group goes with its last
 *       state.
 *   <li>Nothing is written while the group has members.
 * </ul>
 *
 * <p>The states are stored without a step, so a request that is delayed past the final copy can
 * reach a new coordinator with stale metadata. An empty group then repeats records, or skips some
 * if it was reset backward on the source.
 */
final class StateCopies {
  private final ShareTable table;
  private final ShareOffsets offsets;
  private final DeliveryStore store;

  StateCopies(ShareTable table, ShareOffsets offsets, DeliveryStore store) {
    this.table = table;
    this.offsets = offsets;
    this.store = store;
  }

  Outcome copy(ShareCommand.CopyOffsets copy, ShareContext context) {
    if (!isCurrent(copy, context)) {
      return new Outcome(WireError.COORDINATOR_NOT_AVAILABLE.code(), Optional.empty());
    }
    Optional<String> disabled = FeatureLevel.SHARE_GROUPS.rejection(context.image());
    if (disabled.isPresent()) {
      return outcome(WireError.UNSUPPORTED_VERSION, disabled.get());
    }
    if (context.isOtherGroup(copy.groupId())) {
      return outcome(
          WireError.GROUP_ID_NOT_FOUND,
          "A consumer group in this cluster has the ID of this share group. Delete the consumer"
              + " group.");
    }
    Map<PartitionId, DeliveryState> changes = new HashMap<>();
    boolean isAhead = false;
    boolean isBehind = false;
    for (var entry : copy.states().entrySet()) {
      DeliveryState source = entry.getValue();
      Optional<StoredPartition> stored =
          table
              .find(new ShareKey(copy.groupId(), entry.getKey()))
              .filter(it -> it.header().isPresent());
      if (stored.filter(it -> hasOwnCompletions(it, source)).isPresent()) {
        isAhead = true;
      } else if (copy.sealed().contains(entry.getKey().topic())
          && stored.filter(it -> lacksCompletions(it, source)).isPresent()) {
        isBehind = true;
      } else if (stored.filter(it -> suffices(it, source, copy.groupId())).isEmpty()) {
        changes.put(entry.getKey(), source);
      }
    }
    if (!changes.isEmpty()
        && offsets.replaceIfEmpty(copy.groupId(), changes, context)
            instanceof ShareResponse.Rejected(ShareRejection rejection)) {
      return outcome(
          rejection.error(),
          rejection.equals(ShareRejection.NOT_EMPTY)
              ? "The share group is active in this cluster, and its start offsets differ from those"
                  + " on the source. Stop its workers in this cluster until they have been copied."
              : rejection.message());
    }
    if (isAhead) {
      return outcome(
          WireError.NONE,
          "The share group has passed records in this cluster that still wait on the source, and its"
              + " state is kept. If its workers have yet to move here, delete the share group in"
              + " this cluster, or they will skip these records.");
    }
    return isBehind
        ? outcome(WireError.FENCED_STATE_EPOCH, "They have just advanced. The copy is repeated.")
        : new Outcome(WireError.NONE.code(), Optional.empty());
  }

  ShareResponse.Noted delete(ShareCommand.CopyOffsets copy, ShareContext context) {
    if (isCurrent(copy, context) && !offsets.hasMembers(copy.groupId())) {
      List<ShareKey> unused =
          copy.states().keySet().stream()
              .filter(it -> !copy.sealed().contains(it.topic()))
              .sorted(ShareGroup.PARTITION_ORDER)
              .map(it -> new ShareKey(copy.groupId(), it))
              .filter(key -> table.find(key).filter(StoredPartition::isCopy).isPresent())
              .toList();
      unused.forEach(key -> store.delete(key, context));
      if (!unused.isEmpty()
          && table.find(copy.groupId()).filter(it -> it.storedPartitions().isEmpty()).isPresent()) {
        offsets.deleteGroup(copy.groupId(), context);
      }
    }
    return new ShareResponse.Noted();
  }

  private static boolean isCurrent(ShareCommand.CopyOffsets copy, ShareContext context) {
    return context
        .image()
        .mirrors()
        .mirror(copy.mirror())
        .filter(it -> it.step() == copy.step())
        .isPresent();
  }

  private static boolean hasOwnCompletions(StoredPartition stored, DeliveryState source) {
    return stored.hasOwner()
        && !stored.isCopy()
        && StateTransfer.completesMore(stored.state(), source);
  }

  private static boolean lacksCompletions(StoredPartition stored, DeliveryState source) {
    return stored.summary().isPresent() && StateTransfer.completesMore(source, stored.state());
  }

  /**
   * Members keep a state that delivers the same records, although their leader has rewritten it.
   */
  private boolean suffices(StoredPartition stored, DeliveryState source, String groupId) {
    DeliveryState own = stored.state();
    boolean onlyRecordsMatter = source.topics().isEmpty() || offsets.hasMembers(groupId);
    return own.equals(source)
        || (onlyRecordsMatter
            && own.summary().isPresent() == source.summary().isPresent()
            && !StateTransfer.completesMore(own, source)
            && !StateTransfer.completesMore(source, own));
  }

  private static Outcome outcome(WireError error, String message) {
    return new Outcome(error.code(), Optional.of(message));
  }
}
