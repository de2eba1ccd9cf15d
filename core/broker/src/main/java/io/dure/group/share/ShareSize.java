package io.dure.group.share;

import io.dure.base.HeapSize;
import io.dure.base.TopicId;
import io.dure.group.consumer.ConsumerSize;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest.DeliveryState;
import java.util.List;

/**
 * Estimates the heap usage of share groups.
 *
 * <p>A group takes about 400 bytes, plus 600 per member and 620 per partition. Its stored delivery
 * state takes 160 bytes per 512 pending or 8,192 shelved records, and more if they are irregular.
 * The stored key and time of a delayed or blocked record take 9 bytes, or 17 with key order.
 */
final class ShareSize {
  private static final int GROUP_BYTES = 400;

  /** Includes the member's session. */
  private static final int MEMBER_BYTES = 240;

  /** Includes the topic's entry in the group's table of subscriptions. */
  private static final int SUBSCRIPTION_BYTES = 56;

  private static final int PARTITION_BYTES = 360;
  private static final int PAGE_BYTES = 160;
  private static final int TOPIC_ID_BYTES = 64;

  /** The page of a share-partition with a few pending records, which is admitted along with it. */
  private static final int FIRST_PAGE_BYTES = PAGE_BYTES + 100;

  private ShareSize() {}

  /** Returns the charge for a long group ID, which the key of every record repeats. */
  static long ofKey(String groupId) {
    return ConsumerSize.ofKey(groupId);
  }

  static long ofGroup(String groupId) {
    return GROUP_BYTES + HeapSize.of(groupId);
  }

  static long ofMember(String groupId, ShareMember member) {
    long bytes = MEMBER_BYTES + ofKey(groupId) + 2 * HeapSize.of(member.id());
    bytes += HeapSize.of(member.clientId()) + HeapSize.of(member.clientHost());
    bytes += member.rackId().map(HeapSize::of).orElse(0L);
    for (String topic : member.topics()) {
      bytes += SUBSCRIPTION_BYTES + HeapSize.of(topic);
    }
    return bytes;
  }

  /** Returns the minimum size of a share-partition. */
  static long ofPartition(String groupId) {
    return ofPartition(groupId, 0);
  }

  static long ofPartition(String groupId, long pagesBytes) {
    long minBytes = PARTITION_BYTES + 2 * ofKey(groupId) + FIRST_PAGE_BYTES;
    return minBytes + beyondFirstPage(groupId, pagesBytes);
  }

  /** Returns what the pages of a share-partition add to its minimum size. */
  static long beyondFirstPage(String groupId, long pagesBytes) {
    return Math.max(0, pagesBytes - ofKey(groupId) - FIRST_PAGE_BYTES);
  }

  static long ofTopics(List<TopicId> topics) {
    return (long) TOPIC_ID_BYTES * topics.size();
  }

  /** Returns what a transferred state adds to the minimum size of a share-partition. */
  static long ofState(String groupId, DeliveryState state) {
    long pagesBytes = state.pages().stream().mapToLong(it -> ofKey(groupId) + ofPage(it)).sum();
    return ofTopics(state.topics()) + beyondFirstPage(groupId, pagesBytes);
  }

  static long ofPage(SharePage page) {
    return PAGE_BYTES + (long) page.entries().remaining();
  }
}
