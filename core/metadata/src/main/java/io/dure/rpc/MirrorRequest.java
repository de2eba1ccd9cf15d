package io.dure.rpc;

import io.dure.base.PartitionId;
import io.dure.codec.Id;
import io.dure.codec.Tag;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirroredPartition;
import io.dure.model.GroupUse;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The requests that nodes send to each other for mirrors. Their IDs are 50 to 69. */
public sealed interface MirrorRequest<R> extends TypedRequest<R> {
  /**
   * Requests a change from the controller.
   *
   * @param validateOnly whether only the problems of topics or of a group's settings are requested,
   *     for a mirror that does not exist
   */
  @Id(50)
  record Change(MirrorChange change, @Tag(0) boolean validateOnly)
      implements MirrorRequest<MirrorChange.Result> {
    public Change(MirrorChange change) {
      this(change, false);
    }
  }

  /**
   * Requests that the controller record the states of partitions. An update is accepted only from
   * the current leader epoch of a read-only topic, and only if it is the next version. A changed
   * seal must be from the mirror's current step, and the topic must not be in a copying phase.
   */
  @Id(51)
  record UpdatePartitions(List<MirrorChange.PartitionUpdate> updates)
      implements MirrorRequest<UpdatePartitions.Response> {
    public static final int MAX_UPDATES = 500;

    /** The committed state of each partition after the request, whether or not it was changed. */
    public record Response(List<MirroredPartition> states) {}
  }

  /** Requests the progress of the mirror's read-only partitions that the node leads. */
  @Id(52)
  record DescribeCopies(UUID mirror) implements MirrorRequest<DescribeCopies.Response> {
    public record Response(Map<PartitionId, CopyProgress> partitions) {}
  }

  /** Requests the findings of the mirror's coordinator, which runs on the active controller. */
  @Id(53)
  record DescribeSync(UUID mirror) implements MirrorRequest<SyncStatus> {}

  /**
   * Requests that the leader compare the next part of a partition with the source.
   *
   * @param run identifies the comparison. Its requests are sent one at a time, until one is done
   * @param part the number of parts that the run has completed
   * @param tailOnly whether only the most recent records are compared, together with the source's
   *     leader epoch at the end of the copy
   */
  @Id(54)
  record Verify(PartitionId partition, UUID run, int part, boolean tailOnly)
      implements MirrorRequest<Verification> {}

  /**
   * Requests that a group's coordinator store offsets from the source.
   *
   * @param step the mirror's step before the offsets were read from the source
   */
  @Id(55)
  record CopyOffsets(String groupId, UUID mirror, long step, Map<PartitionId, CopiedOffset> offsets)
      implements MirrorRequest<PeerRequest.Outcome> {}

  /**
   * Requests the same for the start offsets of a share group. A negative offset leaves the start to
   * {@code share.auto.offset.reset}.
   *
   * @param states stored in place of the start offsets of their partitions
   */
  @Id(60)
  record CopyStartOffsets(
      CopyOffsets copy, @Tag(0) Map<PartitionId, ShareRequest.DeliveryState> states)
      implements MirrorRequest<PeerRequest.Outcome> {
    public CopyStartOffsets(CopyOffsets copy) {
      this(copy, Map.of());
    }
  }

  /** Asks a group's coordinator how the ID is used. An unavailable one gives no response. */
  @Id(61)
  record DescribeGroup(String groupId, boolean isShare)
      implements MirrorRequest<DescribeGroup.Response> {
    public record Response(GroupUse use) {}
  }

  /**
   * Requests the offsets that the groups of a partition of {@code __consumer_offsets} have for the
   * mirror's read-only topics. There is no response unless the node is the current coordinator,
   * knows this step of the mirror, and finds at most {@link #MAX_OFFSETS}.
   */
  @Id(62)
  record ListLocalOffsets(UUID mirror, long step, int shard)
      implements MirrorRequest<ListLocalOffsets.Response> {
    public static final int MAX_OFFSETS = 200_000;

    public record Response(List<LocalGroup> groups) {}
  }

  /** A group of this cluster. The offsets of a share group are its start offsets. */
  record LocalGroup(
      String id, boolean isShare, boolean hasMembers, Map<PartitionId, LocalOffset> offsets) {}

  /**
   * An offset in this cluster.
   *
   * @param isCopy whether a mirror has stored it, and no application has replaced it since
   */
  record LocalOffset(long offset, boolean isCopy) {}

  /**
   * Requests that a group's coordinator delete these copied offsets or delivery states, which the
   * source no longer has. The next listing shows whether it has.
   */
  @Id(63)
  record DeleteCopies(CopyOffsets copy, boolean isShare)
      implements MirrorRequest<PeerRequest.Outcome> {}

  /** A committed offset from the source, without the source's leader epoch. */
  record CopiedOffset(long offset, String metadata) {}
}
