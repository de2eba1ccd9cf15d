package io.dure.group;

import io.dure.codec.Blob;
import io.dure.coordinator.ProducerRef;
import io.dure.group.consumer.ConsumerRecord;
import io.dure.group.share.ShareRecord;
import io.dure.group.streams.StreamsRecord;
import java.util.List;
import java.util.Optional;

/** A change to a group's durable state, as stored in {@code __consumer_offsets}. */
public sealed interface GroupRecord {
  String groupId();

  /**
   * @param topic the storage name
   */
  record OffsetStored(
      String groupId, String topic, int partition, StoredOffset offset, OffsetSlot slot)
      implements GroupRecord {}

  /**
   * An offset in an open transaction. It takes effect when the transaction's commit marker is in
   * the log.
   */
  record OffsetPending(ProducerRef producer, OffsetStored offset) implements GroupRecord {
    @Override
    public String groupId() {
      return offset.groupId();
    }
  }

  /**
   * The tombstone for Kafka's key.
   *
   * @param topic the name in the key, which need not be a storage name
   */
  record OffsetForgotten(String groupId, String topic, int partition) implements GroupRecord {}

  /**
   * The tombstone for {@link OffsetSlot#RETAINED}.
   *
   * @param topic the storage name
   */
  record RetainedOffsetForgotten(String groupId, String topic, int partition)
      implements GroupRecord {}

  /**
   * A classic group after a rebalance: stable if it has members, empty otherwise.
   *
   * @param settledMs the wall-clock time
   */
  record GroupStored(
      String groupId,
      String protocolType,
      int generation,
      Optional<String> protocol,
      Optional<String> leader,
      long settledMs,
      List<StoredMember> members)
      implements GroupRecord {
    public GroupStored {
      members = List.copyOf(members);
    }
  }

  /**
   * A member of a stable classic group.
   *
   * @param subscription the metadata that it sent for the chosen protocol
   */
  record StoredMember(
      String memberId,
      Optional<String> instanceId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      Blob subscription,
      Blob assignment) {}

  record GroupForgotten(String groupId) implements GroupRecord {}

  /** A change to a KIP-848 group. */
  record OfConsumer(ConsumerRecord change) implements GroupRecord {
    @Override
    public String groupId() {
      return change.groupId();
    }
  }

  /** A change to a streams group. */
  record OfStreams(StreamsRecord change) implements GroupRecord {
    @Override
    public String groupId() {
      return change.groupId();
    }
  }

  /** A change to a share group. */
  record OfShare(ShareRecord change) implements GroupRecord {
    @Override
    public String groupId() {
      return change.groupId();
    }
  }
}
