package io.dure.group;

import io.dure.group.consumer.ConsumerSettings;

/**
 * The settings and limits of groups. Times are in milliseconds.
 *
 * @param minSessionMs smallest session timeout a member may ask for (inclusive)
 * @param maxSessionMs largest session timeout a member may ask for (inclusive)
 * @param initialDelayMs how long an empty group waits for further members after the first one.
 *     Kafka waits 3 s, which delays every start of a single consumer. This wait can be shorter
 *     because it is prolonged, step by step up to the rebalance timeout, while members keep
 *     joining: consumers that start together still cause only one rebalance
 * @param newMemberJoinMs how long the JoinGroup of a new member may wait for its answer
 * @param maxMembers members of one group
 * @param maxGroups groups of one shard
 * @param maxSubscriptionBytes size of what one member subscribes to: the protocols in a JoinGroup
 *     with their metadata, or the topic names in a ConsumerGroupHeartbeat. Kafka refuses what
 *     exceeds {@code max.message.bytes} of its offsets topic, which is 1 MiB by default
 * @param maxGroupRecordBytes size of a stable group's record
 * @param maxOffsetMetadataChars length of the text stored with an offset
 * @param offsetRetentionMs how long offsets are kept after their group's last use
 * @param expiryCheckMs how often expired offsets are looked for
 * @param consumer the settings of groups of the new protocol that have none of their own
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
    ConsumerSettings consumer) {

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
          ConsumerSettings.DEFAULTS);

  public GroupSettings withInitialDelayMs(int delayMs) {
    return new GroupSettings(
        minSessionMs,
        maxSessionMs,
        delayMs,
        newMemberJoinMs,
        maxMembers,
        maxGroups,
        maxSubscriptionBytes,
        maxGroupRecordBytes,
        maxOffsetMetadataChars,
        offsetRetentionMs,
        expiryCheckMs,
        consumer);
  }

  public GroupSettings withMaxMembers(int members) {
    return new GroupSettings(
        minSessionMs,
        maxSessionMs,
        initialDelayMs,
        newMemberJoinMs,
        members,
        maxGroups,
        maxSubscriptionBytes,
        maxGroupRecordBytes,
        maxOffsetMetadataChars,
        offsetRetentionMs,
        expiryCheckMs,
        consumer);
  }

  public GroupSettings withConsumer(ConsumerSettings settings) {
    return new GroupSettings(
        minSessionMs,
        maxSessionMs,
        initialDelayMs,
        newMemberJoinMs,
        maxMembers,
        maxGroups,
        maxSubscriptionBytes,
        maxGroupRecordBytes,
        maxOffsetMetadataChars,
        offsetRetentionMs,
        expiryCheckMs,
        settings);
  }
}
