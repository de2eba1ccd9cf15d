package io.dure.broker.group;

import io.dure.base.Identity;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.broker.coordinator.CoordinatorCore;
import io.dure.broker.coordinator.CoordinatorHost;
import io.dure.coordinator.Decision;
import io.dure.group.GroupCommand;
import io.dure.group.GroupRecord;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.GroupShard;
import io.dure.group.RecordCodec;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareGroups;
import io.dure.group.streams.StreamsResponse;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.wire.WireError;
import java.util.Set;

/**
 * Adapts a {@link GroupShard} to its {@link CoordinatorHost}. It encodes and decodes the shard's
 * records and notifies the shard of topic changes. Confined to the partition's event loop.
 */
final class GroupCore implements CoordinatorCore<GroupCommand<?>, GroupResponse> {
  /** The errors indicating that a member does not belong to the current generation of its group. */
  private static final Set<WireError> MEMBER_REJECTIONS =
      Set.of(
          WireError.UNKNOWN_MEMBER_ID,
          WireError.ILLEGAL_GENERATION,
          WireError.FENCED_INSTANCE_ID,
          WireError.FENCED_MEMBER_EPOCH,
          WireError.STALE_MEMBER_EPOCH,
          WireError.UNRELEASED_INSTANCE_ID,
          WireError.GROUP_ID_NOT_FOUND);

  private static final long TOPICS_CHECK_MS = 30_000;

  private final GroupShard shard;
  private long nextTopicsCheckMs;
  private ClusterImage topicsSeen = ClusterImage.EMPTY;

  GroupCore(GroupSettings settings, NodeId self, MemoryBudget memory) {
    this.shard = new GroupShard(settings, self, memory);
  }

  @Override
  public void replay(LogRecord record) {
    if (record.marker().isPresent()) {
      onTransactionEnded(record.marker().get());
    } else {
      RecordCodec.decode(record).ifPresent(shard::apply);
    }
  }

  @Override
  public void onTransactionEnded(TxnMarker marker) {
    shard.endTransaction(marker.producerId(), marker.commit());
  }

  @Override
  public Decision<KeyValue, GroupResponse, Runnable> resume(Moment now, ClusterImage image) {
    nextTopicsCheckMs = now.nowMs() + TOPICS_CHECK_MS;
    topicsSeen = image;
    return encoded(shard.resume(image, now));
  }

  @Override
  public boolean requiresLeadershipCheck(GroupCommand<?> command) {
    return command instanceof GroupCommand.FetchOffsets
        || command instanceof GroupCommand.FetchAllOffsets
        || command instanceof GroupCommand.CopyOffsets
        || command instanceof GroupCommand.RestoreOffsets
        || command instanceof GroupCommand.DescribeUse
        || command instanceof GroupCommand.ListLocalOffsets
        || (command instanceof GroupCommand.OfShare<?> share
            && (share.command() instanceof ShareCommand.ListSummaries
                || share.command() instanceof ShareCommand.Export
                || share.command() instanceof ShareCommand.CopyOffsets));
  }

  @Override
  public boolean rejectsClient(GroupResponse response) {
    return switch (response) {
      case GroupResponse.Committed committed ->
          committed.errors().stream().anyMatch(MEMBER_REJECTIONS::contains);
      case GroupResponse.Joined joined -> MEMBER_REJECTIONS.contains(joined.error());
      case GroupResponse.Synced synced -> MEMBER_REJECTIONS.contains(synced.error());
      case GroupResponse.HeartbeatAccepted heartbeat ->
          MEMBER_REJECTIONS.contains(heartbeat.error());
      case GroupResponse.ConsumerHeartbeatAccepted heartbeat ->
          MEMBER_REJECTIONS.contains(heartbeat.response().error());
      case GroupResponse.OfStreams(StreamsResponse.Rejected rejected) ->
          MEMBER_REJECTIONS.contains(rejected.error());
      case GroupResponse.OfShare<?> share -> ShareGroups.fences(share.response());
      default -> false;
    };
  }

  @Override
  public Decision<KeyValue, GroupResponse, Runnable> decide(
      long ticket, GroupCommand<?> command, Moment now) {
    return encoded(shard.decide(ticket, command, now));
  }

  @Override
  public Decision<KeyValue, GroupResponse, Runnable> tick(Moment now, ClusterImage image) {
    if (!Identity.same(image, topicsSeen)) {
      if (image.hasErasedTopicsSince(topicsSeen)) {
        nextTopicsCheckMs = now.nowMs();
      }
      topicsSeen = image;
    }
    Decision<KeyValue, GroupResponse, Runnable> decision =
        encoded(shard.onImage(image, now)).and(encoded(shard.tick(now)));
    return now.nowMs() >= nextTopicsCheckMs
        ? decision.and(forgetMissingTopics(now, image))
        : decision;
  }

  /**
   * Removes the offsets of erased topics. This runs as soon as the image shows an erasure. It also
   * runs periodically to catch topics deleted while this partition had no leader, and offsets
   * committed after their topic was deleted.
   */
  private Decision<KeyValue, GroupResponse, Runnable> forgetMissingTopics(
      Moment now, ClusterImage image) {
    nextTopicsCheckMs = now.nowMs() + TOPICS_CHECK_MS;
    return decide(
        Decision.OWN_TICKET,
        new GroupCommand.ForgetMissingTopics(
            name -> image.topicByStorageName(name).map(TopicImage::id)),
        now);
  }

  private static Decision<KeyValue, GroupResponse, Runnable> encoded(
      Decision<GroupRecord, GroupResponse, Void> decision) {
    return decision.encoded(
        record -> new KeyValue(RecordCodec.key(record), RecordCodec.value(record)), _ -> {});
  }
}
