package io.dure.controller.api;

import io.dure.base.Check;
import io.dure.config.GroupKeys;
import java.util.Map;

/**
 * Settings of the controller.
 *
 * @param brokerSilenceMs a broker that was silent for this long counts as dead
 * @param silenceDoublings how often that timeout is doubled at most for a broker that was
 *     repeatedly fenced by mistake
 * @param fenceResendMs how long to wait for a broker's answers before the fence is sent again
 * @param leaderLostAfterMs after this time without a result, an election is shown to clients as "no
 *     leader"
 * @param returnAfterMs how long a preferred leader must have been live and in sync before it leads
 *     again
 * @param returnEveryMs interval of the batches in which leaders return to preferred replicas
 * @param gatherChangesMs how long changes of replicas that the balancer wants are gathered before
 *     they are made together
 * @param defaultPartitions number of partitions of a topic that is created without one
 * @param defaultReplicationFactor replication factor of a topic that is created without one; lower
 *     while the cluster has fewer brokers
 * @param started topic defaults that the node was started with, by the name of the broker setting
 * @param maxPartitionsPerRequest most partitions that one request may create
 * @param maxPartitions most partitions in the cluster
 * @param maxRecordsPerBatch most leader changes in one batch of metadata records
 * @param balance settings of the balancer, unless the metadata log has others
 * @param groups limits of the settings that consumer groups may have of their own
 * @param uncleanRestartWaitMs how long an election with a bare majority waits for another replica
 *     after an unclean stop; 0: not at all
 */
public record ControllerSettings(
    int brokerSilenceMs,
    int silenceDoublings,
    int fenceResendMs,
    int leaderLostAfterMs,
    int returnAfterMs,
    int returnEveryMs,
    int gatherChangesMs,
    int defaultPartitions,
    int defaultReplicationFactor,
    Map<String, String> started,
    int maxPartitionsPerRequest,
    int maxPartitions,
    int maxRecordsPerBatch,
    BalanceSettings balance,
    GroupKeys.Brokers groups,
    long uncleanRestartWaitMs) {
  public static final ControllerSettings DEFAULTS =
      new ControllerSettings(
          800,
          3,
          200,
          500,
          1_500,
          1_000,
          5_500,
          1,
          3,
          Map.of(),
          10_000,
          200_000,
          1_000,
          BalanceSettings.DEFAULTS,
          GroupKeys.Brokers.DEFAULTS,
          0);

  public ControllerSettings {
    started = Map.copyOf(started);
    Check.that(brokerSilenceMs > 0, "broker silence of %d ms", brokerSilenceMs);
    Check.that(defaultPartitions > 0, "%d partitions by default", defaultPartitions);
    Check.that(
        defaultReplicationFactor > 0,
        "replication factor of %d by default",
        defaultReplicationFactor);
    Check.that(maxRecordsPerBatch > 0, "at most %d records in a batch", maxRecordsPerBatch);
  }

  /** These settings with other defaults for topics. */
  public ControllerSettings withTopicDefaults(int partitions, int replicationFactor) {
    return with(partitions, replicationFactor, started, balance, groups, uncleanRestartWaitMs);
  }

  public ControllerSettings withStarted(Map<String, String> topicDefaults) {
    return with(
        defaultPartitions,
        defaultReplicationFactor,
        topicDefaults,
        balance,
        groups,
        uncleanRestartWaitMs);
  }

  public ControllerSettings withBalance(BalanceSettings other) {
    return with(
        defaultPartitions, defaultReplicationFactor, started, other, groups, uncleanRestartWaitMs);
  }

  public ControllerSettings withGroups(GroupKeys.Brokers brokers) {
    return with(
        defaultPartitions,
        defaultReplicationFactor,
        started,
        balance,
        brokers,
        uncleanRestartWaitMs);
  }

  public ControllerSettings withUncleanRestartWaitMs(long waitMs) {
    return with(defaultPartitions, defaultReplicationFactor, started, balance, groups, waitMs);
  }

  private ControllerSettings with(
      int partitions,
      int replicationFactor,
      Map<String, String> topicDefaults,
      BalanceSettings otherBalance,
      GroupKeys.Brokers brokers,
      long waitMs) {
    return new ControllerSettings(
        brokerSilenceMs,
        silenceDoublings,
        fenceResendMs,
        leaderLostAfterMs,
        returnAfterMs,
        returnEveryMs,
        gatherChangesMs,
        partitions,
        replicationFactor,
        topicDefaults,
        maxPartitionsPerRequest,
        maxPartitions,
        maxRecordsPerBatch,
        otherBalance,
        brokers,
        waitMs);
  }
}
