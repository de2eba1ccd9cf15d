package io.dure.group.share;

import io.dure.rpc.ShareSummary;
import java.util.Optional;

/**
 * The stored state of a share-partition, apart from its pages.
 *
 * @param owner the only owner that may write; empty after an operator has reset the start offset
 * @param sequence the sequence of the owner's last write; 0 before the first
 * @param summary empty until the start offset has been chosen
 * @param initialPartitions the number of partitions that the topic had when the group started on it
 */
public record StateHeader(
    Optional<Long> owner, long sequence, Optional<ShareSummary> summary, int initialPartitions) {

  StateHeader afterWrite(long writeSequence, Optional<ShareSummary> written) {
    return new StateHeader(owner, writeSequence, written, initialPartitions);
  }

  boolean isOwnedBy(long candidate) {
    return owner.isPresent() && owner.get() == candidate;
  }
}
