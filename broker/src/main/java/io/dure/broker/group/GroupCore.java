package io.dure.broker.group;

import io.dure.base.Identity;
import io.dure.base.MemoryAllowance;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.broker.coordinator.CoordinatorCore;
import io.dure.broker.coordinator.CoordinatorHost;
import io.dure.coordinator.Decision;
import io.dure.coordinator.ProducerRef;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.GroupRecord;
import io.dure.group.GroupSettings;
import io.dure.group.GroupShard;
import io.dure.group.RecordCodec;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;

/**
 * Adapts a {@link GroupShard} to its {@link CoordinatorHost}: encodes and decodes its records, and
 * passes it changes of the cluster's topics. Confined to the partition's event loop.
 */
final class GroupCore implements CoordinatorCore<GroupCommand<?>, GroupAnswer> {
  /** Errors that tell a member that it does not belong to the current generation of its group. */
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

  GroupCore(GroupSettings settings, NodeId self, MemoryAllowance memory) {
    this.shard = new GroupShard(settings, self, memory);
  }

  @Override
  public void replay(LogRecord record) {
    if (record.marker().isPresent()) {
      ended(record.marker().get());
    } else if (record.key().isPresent()) {
      decoded(record, record.key().get()).ifPresent(shard::apply);
    }
  }

  private static Optional<GroupRecord> decoded(LogRecord record, ByteBuffer keyBytes) {
    byte[] key = CoordinatorHost.bytes(keyBytes);
    Optional<byte[]> value = record.value().map(CoordinatorHost::bytes);
    return record.transactional()
        ? RecordCodec.decode(
            key, value, new ProducerRef(record.producerId(), record.producerEpoch()))
        : RecordCodec.decode(key, value);
  }

  @Override
  public void ended(TxnMarker marker) {
    shard.endTransaction(marker.producerId(), marker.commit());
  }

  @Override
  public Decision<KeyValue, GroupAnswer, Runnable> resume(Moment now, ClusterImage image) {
    nextTopicsCheckMs = now.nowMs() + TOPICS_CHECK_MS;
    topicsSeen = image;
    return encoded(shard.resume(image, now));
  }

  @Override
  public boolean asksForNewest(GroupCommand<?> command) {
    return command instanceof GroupCommand.FetchOffsets
        || command instanceof GroupCommand.FetchAllOffsets;
  }

  @Override
  public boolean rejectsClient(GroupAnswer answer) {
    return switch (answer) {
      case GroupAnswer.Committed committed ->
          committed.errors().stream().anyMatch(MEMBER_REJECTIONS::contains);
      case GroupAnswer.Joined joined -> MEMBER_REJECTIONS.contains(joined.error());
      case GroupAnswer.Synced synced -> MEMBER_REJECTIONS.contains(synced.error());
      case GroupAnswer.HeartbeatAccepted heartbeat -> MEMBER_REJECTIONS.contains(heartbeat.error());
      case GroupAnswer.ConsumerHeartbeatAccepted heartbeat ->
          MEMBER_REJECTIONS.contains(heartbeat.answer().error());
      default -> false;
    };
  }

  @Override
  public Decision<KeyValue, GroupAnswer, Runnable> decide(
      long ticket, GroupCommand<?> command, Moment now) {
    return encoded(shard.decide(ticket, command, now));
  }

  @Override
  public Decision<KeyValue, GroupAnswer, Runnable> tick(Moment now, ClusterImage image) {
    if (!Identity.same(image, topicsSeen)) {
      if (!image.changedSince(topicsSeen).removedTopics().isEmpty()) {
        nextTopicsCheckMs = now.nowMs();
      }
      topicsSeen = image;
    }
    Decision<KeyValue, GroupAnswer, Runnable> decision =
        encoded(shard.onImage(image, now)).and(encoded(shard.tick(now)));
    return now.nowMs() >= nextTopicsCheckMs
        ? decision.and(forgetMissingTopics(now, image))
        : decision;
  }

  /**
   * Removes the offsets of deleted topics. This runs at once when the image shows a deletion. A
   * periodic check finds the rest: topics deleted while this partition had no leader, and offsets
   * committed late for a deleted topic.
   */
  private Decision<KeyValue, GroupAnswer, Runnable> forgetMissingTopics(
      Moment now, ClusterImage image) {
    nextTopicsCheckMs = now.nowMs() + TOPICS_CHECK_MS;
    return decide(
        Decision.OWN_TICKET,
        new GroupCommand.ForgetMissingTopics(name -> image.topic(name).map(TopicImage::id)),
        now);
  }

  private static Decision<KeyValue, GroupAnswer, Runnable> encoded(
      Decision<GroupRecord, GroupAnswer, Void> decision) {
    return decision.encoded(
        record -> new KeyValue(RecordCodec.key(record), RecordCodec.value(record)), _ -> {});
  }
}
