package io.dure.controller.api;

import io.dure.base.Check;
import io.dure.config.Feature;
import io.dure.config.GroupKeys;
import io.dure.security.Authorizer;
import java.util.Map;
import java.util.Optional;

/**
 * Settings of the controller.
 *
 * @param brokerTimeoutMs a broker that has sent nothing for this long is considered dead
 * @param maxTimeoutDoublings the maximum number of times that this timeout is doubled for a broker
 *     that was repeatedly fenced by mistake
 * @param fenceResendMs how long to wait for a broker's responses before the fence is resent; this
 *     and the next timeout are extended to two round trips
 * @param leaderLostAfterMs after this time without a result, an election is shown to clients as "no
 *     leader"
 * @param preferredLeaderDelayMs how long a preferred leader must have been live and in sync before
 *     it leads again
 * @param preferredLeaderIntervalMs the interval between batches of preferred leader elections
 * @param defaultPartitions the default number of partitions of a new topic
 * @param defaultReplicationFactor the default replication factor of a new topic; reduced while the
 *     cluster has fewer brokers
 * @param staticDefaults the node's static topic defaults, keyed by the name of the broker setting
 * @param maxPartitionsPerRequest the maximum number of partitions that one request may create
 * @param maxPartitions the maximum number of partitions in the cluster
 * @param maxRecordsPerBatch the maximum number of leader appointments in one batch of metadata
 *     records
 * @param workPerStep the budget of a step, in units of about 0.1 µs of CPU time
 * @param balance the settings of the balancer, unless overridden in the metadata log
 * @param groups the limits for group overrides
 * @param uncleanRestartWaitMs how long an election with a bare majority waits for another replica
 *     after an unclean shutdown; 0 disables the wait
 * @param authorizer empty if all operations are allowed for all users
 * @param initialDureVersion the level of {@code dure.version} at which a new cluster begins. Only
 *     the simulator lowers it
 */
public record ControllerSettings(
    int brokerTimeoutMs,
    int maxTimeoutDoublings,
    int fenceResendMs,
    int leaderLostAfterMs,
    int preferredLeaderDelayMs,
    int preferredLeaderIntervalMs,
    int defaultPartitions,
    int defaultReplicationFactor,
    Map<String, String> staticDefaults,
    int maxPartitionsPerRequest,
    int maxPartitions,
    int maxRecordsPerBatch,
    int workPerStep,
    BalanceSettings balance,
    GroupKeys.Brokers groups,
    long uncleanRestartWaitMs,
    Optional<Authorizer> authorizer,
    int initialDureVersion) {
  public static final ControllerSettings DEFAULTS =
      new ControllerSettings(
          800,
          3,
          200,
          500,
          1_500,
          1_000,
          1,
          3,
          Map.of(),
          10_000,
          200_000,
          1_000,
          80_000,
          BalanceSettings.DEFAULTS,
          GroupKeys.Brokers.DEFAULTS,
          0,
          Optional.empty(),
          Feature.DURE_VERSION.max());

  public ControllerSettings {
    staticDefaults = Map.copyOf(staticDefaults);
    Check.that(brokerTimeoutMs > 0, "brokerSilenceMs must be positive, but is %d", brokerTimeoutMs);
    Check.that(
        defaultPartitions > 0, "defaultPartitions must be positive, but is %d", defaultPartitions);
    Check.that(
        defaultReplicationFactor > 0,
        "defaultReplicationFactor must be positive, but is %d",
        defaultReplicationFactor);
    Check.that(
        maxRecordsPerBatch > 0,
        "maxRecordsPerBatch must be positive, but is %d",
        maxRecordsPerBatch);
    Check.that(workPerStep > 0, "workPerStep must be positive, but is %d", workPerStep);
  }

  /** Returns the size of the committed records that can be applied within the budget of a step. */
  public int appliedBytesPerStep() {
    return 2 * workPerStep;
  }

  /** Returns a copy with the given topic defaults. */
  public ControllerSettings withTopicDefaults(int partitions, int replicationFactor) {
    return with(
        partitions,
        replicationFactor,
        staticDefaults,
        balance,
        groups,
        uncleanRestartWaitMs,
        authorizer);
  }

  public ControllerSettings withStaticDefaults(Map<String, String> topicDefaults) {
    return with(
        defaultPartitions,
        defaultReplicationFactor,
        topicDefaults,
        balance,
        groups,
        uncleanRestartWaitMs,
        authorizer);
  }

  public ControllerSettings withBalance(BalanceSettings other) {
    return with(
        defaultPartitions,
        defaultReplicationFactor,
        staticDefaults,
        other,
        groups,
        uncleanRestartWaitMs,
        authorizer);
  }

  public ControllerSettings withGroups(GroupKeys.Brokers brokers) {
    return with(
        defaultPartitions,
        defaultReplicationFactor,
        staticDefaults,
        balance,
        brokers,
        uncleanRestartWaitMs,
        authorizer);
  }

  public ControllerSettings withUncleanRestartWaitMs(long waitMs) {
    return with(
        defaultPartitions,
        defaultReplicationFactor,
        staticDefaults,
        balance,
        groups,
        waitMs,
        authorizer);
  }

  public ControllerSettings withAuthorizer(Optional<Authorizer> rules) {
    return with(
        defaultPartitions,
        defaultReplicationFactor,
        staticDefaults,
        balance,
        groups,
        uncleanRestartWaitMs,
        rules);
  }

  private ControllerSettings with(
      int partitions,
      int replicationFactor,
      Map<String, String> topicDefaults,
      BalanceSettings otherBalance,
      GroupKeys.Brokers brokers,
      long waitMs,
      Optional<Authorizer> rules) {
    return new ControllerSettings(
        brokerTimeoutMs,
        maxTimeoutDoublings,
        fenceResendMs,
        leaderLostAfterMs,
        preferredLeaderDelayMs,
        preferredLeaderIntervalMs,
        partitions,
        replicationFactor,
        topicDefaults,
        maxPartitionsPerRequest,
        maxPartitions,
        maxRecordsPerBatch,
        workPerStep,
        otherBalance,
        brokers,
        waitMs,
        rules,
        initialDureVersion);
  }
}
