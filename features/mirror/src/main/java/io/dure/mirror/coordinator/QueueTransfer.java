package io.dure.mirror.coordinator;

import io.dure.base.TopicId;
import io.dure.config.ShareGroupKeys;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.CopiedGroupSettings;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareRequest.OfferedState;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.StateTransfer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The state that the copy of a share-partition gets.
 *
 * <p>A state is cut at the committed end of the copy, and for a {@code read_committed} group at the
 * copy's last stable offset, because a failover aborts the later transactions. For a source other
 * than Dure, it is built from the start offset and the source's topic ID, which dead letters name.
 *
 * @param repeated an upper bound for the records that the source has completed and that this state
 *     delivers, apart from those that the next copy will complete
 */
record QueueTransfer(DeliveryState state, long repeated) {
  /**
   * @param isSwitching whether a promotion covers the partition
   * @param origin the ID of the source's topic, if it is known and this cluster can store it
   */
  static QueueTransfer of(
      SourceGroups.Positions group,
      SourcePartition partition,
      CopyRange copy,
      boolean isSwitching,
      Optional<TopicId> origin) {
    Optional<OfferedState> offered = Optional.ofNullable(group.states().get(partition));
    // Kafka reports a share group's start offset from before its last acknowledgment.
    long start =
        isSwitching && group.hasDrained(partition)
            ? copy.end()
            : Objects.requireNonNull(group.committed().get(partition)).offset();
    // A failover aborts the open transactions, whose records such a group must then never receive.
    long end = offered.isPresent() && mayReadCommitted(group) ? copy.lastStable() : copy.end();
    DeliveryState bare = DeliveryState.at(Math.min(start, copy.end()));
    DeliveryState state =
        offered
            .map(OfferedState::state)
            .or(() -> origin.map(bare::leaving))
            .map(it -> StateTransfer.cut(it, end, DeliveryState.MAX_BYTES))
            .orElse(bare);
    Long lag = group.lags().get(partition);
    boolean isWhole =
        offered
            .filter(it -> it.isWhole() && endOf(state) == Math.min(endOf(it.state()), end))
            .isPresent();
    if (isWhole || lag == null) {
      return new QueueTransfer(state, 0);
    }
    long lost = copy.sourceEnd() - Math.max(0, lag) - state.completedOffsets();
    long uncovered = copy.end() - Math.max(copy.start(), endOf(state));
    return new QueueTransfer(state, Math.max(0, Math.min(lost, uncovered)));
  }

  private static boolean mayReadCommitted(SourceGroups.Positions group) {
    return !(group.settings() instanceof SourceResult.Ok<CopiedGroupSettings>(var settings))
        || ShareGroupKeys.READ_COMMITTED.equals(
            settings.values().get(ShareGroupKeys.ISOLATION_LEVEL.key()));
  }

  private static long endOf(DeliveryState state) {
    return state.summary().map(ShareSummary::end).orElse(0L);
  }

  /**
   * Returns the finding for a group's transfers, if they repeat records. It blocks only once a
   * promotion finds the workers stopped, because the number changes until then.
   *
   * @param isSwitching whether a promotion covers a partition
   */
  static Optional<MirrorFinding> redelivery(
      String id,
      SourceGroups.Positions group,
      Map<SourcePartition, QueueTransfer> transfers,
      Predicate<SourcePartition> isSwitching) {
    Map<SourcePartition, QueueTransfer> repeating = new HashMap<>(transfers);
    repeating.values().removeIf(it -> it.repeated() == 0);
    if (repeating.isEmpty()) {
      return Optional.empty();
    }
    long records = repeating.values().stream().mapToLong(QueueTransfer::repeated).sum();
    String cause =
        repeating.keySet().stream().anyMatch(group.states()::containsKey)
            ? "its state is too large to be copied completely"
            : "only its start offsets can be copied: the rest needs two Dure clusters with dure.version 2";
    String message =
        "Share group %s has completed up to %d record(s) that it would receive again in this cluster, because %s. Let its workers complete the earlier records on the source. If delayed records always remain, make sure that the workers tolerate the repetition, and accept it at the promotion."
            .formatted(Messages.quoted(id), records, cause);
    MirrorFinding finding =
        Code.RECORDS_REDELIVERED
            .of(id, message)
            .withAmount(records)
            .in(
                repeating.keySet().stream()
                    .map(SourcePartition::topic)
                    .distinct()
                    .sorted()
                    .toList());
    boolean blocks = !group.active() && repeating.keySet().stream().anyMatch(isSwitching);
    return Optional.of(blocks ? finding : finding.advisory(true));
  }
}
