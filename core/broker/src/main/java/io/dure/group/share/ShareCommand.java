package io.dure.group.share;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.DeliveryState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A request that concerns share groups. Its response is always part of the same decision.
 *
 * @param <R> the response type
 */
@SuppressWarnings("UnusedTypeParameter") // it pairs each command with its response
public sealed interface ShareCommand<R> {

  /**
   * A member joins, stays or leaves.
   *
   * @param connectionId distinguishes the member's connections
   * @param rackId empty if unchanged
   * @param topics the subscription, sorted and without duplicates; empty if unchanged
   */
  record Heartbeat(
      String groupId,
      String memberId,
      int memberEpoch,
      long connectionId,
      Optional<String> rackId,
      String clientId,
      String clientHost,
      Optional<List<String>> topics)
      implements ShareCommand<ShareResponse.Heartbeat> {
    public static final int JOIN = 0;
    public static final int LEAVE = -1;
  }

  /**
   * Reports that the connection on which a member sent a heartbeat was closed. This is only a hint,
   * because live clients also lose connections.
   */
  record ConnectionLost(String groupId, String memberId, long connectionId)
      implements ShareCommand<ShareResponse.Noted> {}

  record Describe(String groupId) implements ShareCommand<ShareResponse.Description> {}

  /**
   * Discards the state of partitions and sets their start offsets. After a negative offset, {@code
   * share.auto.offset.reset} determines the start.
   */
  record AlterOffsets(String groupId, Map<PartitionId, Long> offsets)
      implements ShareCommand<ShareResponse.OffsetChange> {}

  /**
   * Like {@link AlterOffsets}, for states from a backup. The group may have members, and a
   * partition that has delivered records keeps its state.
   */
  record RestoreOffsets(String groupId, Map<PartitionId, DeliveryState> states)
      implements ShareCommand<ShareResponse.OffsetChange> {}

  /**
   * Stores the states from a mirror's source.
   *
   * @param sealed the topics whose promotion makes its final copy in this step
   */
  record CopyOffsets(
      String groupId,
      UUID mirror,
      long step,
      Map<PartitionId, DeliveryState> states,
      Set<TopicId> sealed)
      implements ShareCommand<PeerRequest.Outcome> {}

  /** Deletes the states of those partitions of the request that are still copies. */
  record DeleteCopies(CopyOffsets copy) implements ShareCommand<ShareResponse.Noted> {}

  /**
   * Returns the states that a request transfers. They do not refer to the buffer of the request.
   *
   * @param starts the start offsets, which apply to the partitions without a state
   */
  static Map<PartitionId, DeliveryState> statesOf(
      Map<PartitionId, MirrorRequest.CopiedOffset> starts, Map<PartitionId, DeliveryState> states) {
    Map<PartitionId, DeliveryState> all = new HashMap<>();
    starts.forEach((id, start) -> {
      DeliveryState it = states.getOrDefault(id, DeliveryState.at(start.offset()));
      List<SharePage> pages = it.pages().stream().map(SharePage::copy).toList();
      all.put(id, new DeliveryState(it.summary(), pages, it.topics()));
    });
    return all;
  }

  record DeleteOffsets(String groupId, Set<TopicId> topics)
      implements ShareCommand<ShareResponse.OffsetChange> {}

  record Open(ShareRequest.Open request) implements ShareCommand<ShareRequest.Stored> {}

  record ReadPages(ShareRequest.ReadPages request) implements ShareCommand<ShareRequest.Stored> {}

  /** Copies the pages, so that the stored state does not refer to the buffer of the request. */
  record Write(ShareRequest.Write request) implements ShareCommand<ShareRequest.Written> {
    public Write {
      request =
          new ShareRequest.Write(
              request.key(),
              request.owner(),
              request.sequence(),
              request.pages().stream().map(SharePage::copy).toList(),
              request.summary(),
              request.isolated(),
              request.hasDelivered());
    }
  }

  record Verify(ShareRequest.Verify request) implements ShareCommand<ShareRequest.Written> {}

  record ListSummaries(String groupId)
      implements ShareCommand<ShareRequest.ListSummaries.Response> {}

  record Export(String groupId) implements ShareCommand<ShareRequest.ExportState.Response> {}

  record ListStarts() implements ShareCommand<ShareRequest.ListStarts.Response> {}

  /** Lists the stored summaries of all groups of the shard. */
  record ListAllSummaries() implements ShareCommand<ShareResponse.Summaries> {}
}
