package io.dure.group.share;

import io.dure.base.TopicId;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The responses to the {@link ShareCommand}s that do not come from a partition leader. */
public sealed interface ShareResponse {
  sealed interface Heartbeat extends ShareResponse {}

  sealed interface Description extends ShareResponse {}

  sealed interface OffsetChange extends ShareResponse {}

  record Rejected(ShareRejection rejection) implements Heartbeat, Description, OffsetChange {}

  /**
   * The response to a valid heartbeat.
   *
   * @param assignment empty if unchanged
   */
  record Accepted(
      int memberEpoch, int heartbeatIntervalMs, Optional<List<AssignedTopic>> assignment)
      implements Heartbeat {}

  record Described(String state, int epoch, List<DescribedMember> members) implements Description {}

  record DescribedMember(ShareMember member, List<AssignedTopic> assignment) {}

  /**
   * The result of a reset or deletion.
   *
   * @param topics the topics whose state was changed
   */
  record OffsetsChanged(Set<TopicId> topics) implements OffsetChange {}

  record Summaries(Map<ShareKey, ShareSummary> summaries) implements ShareResponse {}

  /** The response to {@link ShareCommand.ConnectionLost}, regardless of the outcome. */
  record Noted() implements ShareResponse {}
}
