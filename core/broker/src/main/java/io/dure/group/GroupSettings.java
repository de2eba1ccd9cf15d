package io.dure.group;

import io.dure.group.consumer.ConsumerSettings;
import io.dure.share.core.ShareDefaults;
import java.util.Map;

/**
 * Group settings and limits. Times are in milliseconds.
 *
 * @param minSessionMs the minimum session timeout that a member may request (inclusive)
 * @param maxSessionMs the maximum session timeout that a member may request (inclusive)
 * @param initialDelayMs how long an empty group waits for more members after the first one joins.
 *     Kafka waits 3 s, which delays every startup of a single consumer. This delay can be shorter
 *     because it is extended in steps, up to the rebalance timeout, while members keep joining, so
 *     consumers that start together still cause only one rebalance
 * @param newMemberJoinMs how long a new member's JoinGroup may wait for a response
 * @param maxMembers the maximum number of members per group
 * @param maxGroups the maximum number of groups per shard
 * @param maxSubscriptionBytes the maximum size of a member's subscription: the protocols in a
 *     JoinGroup with their metadata, or the topic names in a ConsumerGroupHeartbeat. Kafka rejects
 *     a subscription that exceeds {@code max.message.bytes} of its offsets topic, which is 1 MiB by
 *     default
 * @param maxGroupRecordBytes the maximum size of a stable group's record
 * @param maxOffsetMetadataChars the maximum length of the metadata stored with an offset
 * @param offsetRetentionMs how long offsets are retained after their group was last used
 * @param expiryCheckMs the interval between checks for expired offsets
 * @param consumer the default settings of KIP-848 groups
 * @param share the default settings of share groups
 * @param streams the startup settings of streams groups, by key
 */
public record GroupSettings(
    int minSessionMs,
    int maxSessionMs,
    int initialDelayMs,
    int newMemberJoinMs,
    int maxMembers,
    int maxGroups,
    int maxSubscriptionBytes,
    int maxGroupRecordBytes,
    int maxOffsetMetadataChars,
    long offsetRetentionMs,
    long expiryCheckMs,
    ConsumerSettings consumer,
    ShareDefaults share,
    Map<String, String> streams) {

  public static final GroupSettings DEFAULTS =
      new GroupSettings(
          6_000,
          1_800_000,
          300,
          300_000,
          Integer.MAX_VALUE,
          100_000,
          4 * 1024 * 1024,
          4 * 1024 * 1024,
          4_096,
          7L * 24 * 3_600_000,
          600_000,
          ConsumerSettings.DEFAULTS,
          ShareDefaults.DEFAULTS,
          Map.of());
}
