package io.dure.group.share;

import io.dure.base.TopicId;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareSummary;
import java.util.List;
import java.util.Optional;

/**
 * The stored state of a share-partition, apart from its pages.
 *
 * @param owner the only owner that may write; empty after an operator has reset the start offset
 * @param sequence the sequence of the owner's last write; 0 before the first
 * @param summary empty until the start offset has been chosen
 * @param initialPartitions the number of partitions that the topic had when the group started on it
 * @param earlierTopics the topics from which the state was transferred, the most recent first
 * @param isCopy whether the state was transferred, and has since been neither reset nor used for a
 *     delivery
 */
public record StateHeader(
    Optional<Long> owner,
    long sequence,
    Optional<ShareSummary> summary,
    int initialPartitions,
    List<TopicId> earlierTopics,
    boolean isCopy) {
  /** Returns whether the pages count. Otherwise, they remain from an interrupted change. */
  boolean hasPages() {
    return summary.isPresent() && (owner.isPresent() || isCopy);
  }

  StateHeader afterWrite(ShareRequest.Write write, Optional<ShareSummary> written) {
    boolean staysCopy = isCopy && !write.hasDelivered();
    return new StateHeader(
        owner, write.sequence(), written, initialPartitions, earlierTopics, staysCopy);
  }

  boolean isOwnedBy(long candidate) {
    return owner.isPresent() && owner.get() == candidate;
  }
}
