package io.dure.group.consumer;

import io.dure.base.Check;
import java.util.List;

/**
 * The settings and limits of groups of the new protocol. Times are in milliseconds.
 *
 * @param sessionMs a member that sends no heartbeat for this long is removed
 * @param heartbeatMs heartbeat interval in a stable group. It bounds how long the others wait until
 *     a member learns that it has to revoke partitions. Kafka's default is 5 s
 * @param settlingHeartbeatMs heartbeat interval while the group is changing
 * @param maxMembers members of one group
 * @param assignors names of the supported assignors; the first one is the default
 * @param maxRegexChars longest pattern of topic names
 * @param assignmentIntervalMs shortest time between two target assignments
 * @param migration whether a group with members may change its protocol
 * @param bounds limits for a group's own settings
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
    Bounds bounds) {

  /** Limits, all inclusive. A value outside is replaced by the nearest limit. */
  public record Bounds(int minSessionMs, int maxSessionMs, int minHeartbeatMs, int maxHeartbeatMs) {
    static final Bounds NONE = new Bounds(0, Integer.MAX_VALUE, 0, Integer.MAX_VALUE);

    public Bounds {
      Check.that(minSessionMs <= maxSessionMs, "sessions of %d to %d", minSessionMs, maxSessionMs);
      Check.that(
          minHeartbeatMs <= maxHeartbeatMs,
          "heartbeats every %d to %d",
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
    Check.that(!assignors.isEmpty(), "no assignor is on offer");
    settlingHeartbeatMs =
        Math.min(Math.max(settlingHeartbeatMs, bounds.minHeartbeatMs()), heartbeatMs);
  }

  public ConsumerSettings withMaxMembers(int members) {
    return new ConsumerSettings(
        sessionMs,
        heartbeatMs,
        settlingHeartbeatMs,
        members,
        assignors,
        maxRegexChars,
        assignmentIntervalMs,
        migration,
        bounds);
  }

  public ConsumerSettings withMigration(MigrationPolicy policy) {
    return new ConsumerSettings(
        sessionMs,
        heartbeatMs,
        settlingHeartbeatMs,
        maxMembers,
        assignors,
        maxRegexChars,
        assignmentIntervalMs,
        policy,
        bounds);
  }

  /**
   * Returns the settings of a group with its own timeouts, which are limited to {@link #bounds}.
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
