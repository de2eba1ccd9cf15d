package io.dure.group.consumer;

import io.dure.base.Check;
import io.dure.group.member.MembershipSettings;
import java.util.List;

/**
 * The settings and limits of KIP-848 groups. Times are in milliseconds.
 *
 * @param sessionMs the time without a heartbeat after which a member is removed
 * @param heartbeatMs the heartbeat interval in a stable group. It bounds how long other members
 *     wait for a member to learn that it must revoke partitions. Kafka's default is 5 s
 * @param settlingHeartbeatMs the heartbeat interval while the group is changing
 * @param maxMembers the maximum number of members per group
 * @param assignors the names of the supported assignors; the first is the default
 * @param maxRegexChars the maximum length of a topic pattern
 * @param assignmentIntervalMs the minimum time between two target assignments
 * @param migration whether a non-empty group may change its protocol
 * @param bounds the limits for per-group overrides
 */
public record ConsumerSettings(
    int sessionMs,
    int heartbeatMs,
    int settlingHeartbeatMs,
    int maxMembers,
    List<String> assignors,
    int maxRegexChars,
    int assignmentIntervalMs,
    MigrationPolicy migration,
    Bounds bounds)
    implements MembershipSettings {

  /** Inclusive limits. A value outside the limits is clamped to the nearest one. */
  public record Bounds(int minSessionMs, int maxSessionMs, int minHeartbeatMs, int maxHeartbeatMs) {
    static final Bounds NONE = new Bounds(0, Integer.MAX_VALUE, 0, Integer.MAX_VALUE);

    public Bounds {
      Check.that(
          minSessionMs <= maxSessionMs,
          "minimum session timeout %d exceeds the maximum %d",
          minSessionMs,
          maxSessionMs);
      Check.that(
          minHeartbeatMs <= maxHeartbeatMs,
          "minimum heartbeat interval %d exceeds the maximum %d",
          minHeartbeatMs,
          maxHeartbeatMs);
    }
  }

  public static final ConsumerSettings DEFAULTS =
      new ConsumerSettings(
          45_000,
          1_000,
          300,
          Integer.MAX_VALUE,
          List.of("uniform", "range"),
          10_000,
          0,
          MigrationPolicy.BIDIRECTIONAL,
          Bounds.NONE);

  public ConsumerSettings {
    assignors = List.copyOf(assignors);
    Check.that(!assignors.isEmpty(), "at least one assignor is required");
    settlingHeartbeatMs =
        Math.min(Math.max(settlingHeartbeatMs, bounds.minHeartbeatMs()), heartbeatMs);
  }

  /**
   * Returns the settings of a group that overrides its timeouts. The timeouts are clamped to {@link
   * #bounds}.
   */
  public ConsumerSettings withTimes(int sessionTimeoutMs, int heartbeatIntervalMs) {
    return new ConsumerSettings(
        Math.clamp(sessionTimeoutMs, bounds.minSessionMs(), bounds.maxSessionMs()),
        Math.clamp(heartbeatIntervalMs, bounds.minHeartbeatMs(), bounds.maxHeartbeatMs()),
        settlingHeartbeatMs,
        maxMembers,
        assignors,
        maxRegexChars,
        assignmentIntervalMs,
        migration,
        bounds);
  }

  public ConsumerSettings withAssignmentInterval(int ms) {
    return new ConsumerSettings(
        sessionMs,
        heartbeatMs,
        settlingHeartbeatMs,
        maxMembers,
        assignors,
        maxRegexChars,
        ms,
        migration,
        bounds);
  }
}
