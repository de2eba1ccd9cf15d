package io.dure.group.share;

import io.dure.base.PartitionId;
import io.dure.metadata.FeatureLevel;
import io.dure.rpc.PeerRequest.Outcome;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareSummary;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the start offsets that a mirror copies from its source, as resets. Requests may be late or
 * duplicated, and a start offset that is too high skips records.
 *
 * <ul>
 *   <li>A request is rejected once the shard has seen a later step of the mirror.
 *   <li>The final copy of a promotion raises no offset, because it may be from an earlier attempt
 *       in the same step. The promotion continues in a new step instead.
 *   <li>Records that were completed in this cluster remain completed.
 *   <li>Nothing is written while the group has members.
 * </ul>
 */
final class StartOffsetCopies {
  private final ShareTable table;
  private final ShareOffsets offsets;

  StartOffsetCopies(ShareTable table, ShareOffsets offsets) {
    this.table = table;
    this.offsets = offsets;
  }

  Outcome copy(ShareCommand.CopyOffsets copy, ShareContext context) {
    var mirror = context.image().mirrors().mirror(copy.mirror());
    if (mirror.filter(it -> it.step() == copy.step()).isEmpty()) {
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
    Map<PartitionId, Long> resets = new HashMap<>();
    boolean isAhead = false;
    boolean isBehind = false;
    for (var entry : copy.offsets().entrySet()) {
      long offset = entry.getValue();
      Optional<StateHeader> header =
          table.find(new ShareKey(copy.groupId(), entry.getKey())).flatMap(StoredPartition::header);
      Optional<ShareSummary> stored = header.flatMap(StateHeader::summary);
      if (header.flatMap(StateHeader::owner).isPresent()
          && stored.filter(it -> mayHaveCompleted(it, Math.max(0, offset))).isPresent()) {
        isAhead = true;
      } else if (copy.sealed().contains(entry.getKey().topic())
          && stored.filter(it -> it.start() < offset).isPresent()) {
        isBehind = true;
      } else if (header.isEmpty() || stored.map(ShareSummary::start).orElse(-1L) != offset) {
        resets.put(entry.getKey(), offset);
      }
    }
    if (!resets.isEmpty()
        && offsets.alter(new ShareCommand.AlterOffsets(copy.groupId(), resets), context)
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

  /** Returns false only if no record at or after the offset is completed. */
  private static boolean mayHaveCompleted(ShareSummary state, long offset) {
    return state.start() > offset
        || (state.end() > offset && state.end() - state.start() > state.pending());
  }

  private static Outcome outcome(WireError error, String message) {
    return new Outcome(error.code(), Optional.of(message));
  }
}
