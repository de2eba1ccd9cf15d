package io.dure.server;

import io.dure.controller.BalanceSettings;
import io.dure.controller.ControllerSettings;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.Node;
import io.dure.runtime.NodeEnvironment;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import java.util.Optional;

/** Creates the {@link Node} of this broker from its settings and its identity. */
final class NodeFactory {
  private NodeFactory() {}

  static Node make(Config config, NodeIdentity identity, NodeEnvironment environment) {
    return new Node(
        nodeSettings(config, identity),
        environment,
        QuorumSettings.DEFAULT,
        ReplicaSettings.DEFAULT,
        controllerSettings(config));
  }

  private static NodeSettings nodeSettings(Config config, NodeIdentity identity) {
    return new NodeSettings(
        identity.node(),
        identity.hello().process(),
        identity.address(),
        config.isGiven(Settings.RACK) ? Optional.of(config.get(Settings.RACK)) : Optional.empty(),
        identity.meta().voters(),
        config.topicDefaults(),
        config.get(Settings.WAITING_BYTES),
        config.get(Settings.SNAPSHOT_RECORDS),
        config.get(Settings.RETENTION_CHECK_MS),
        config.get(Settings.COMPACTION_CHECK_MS),
        config.get(TransactionServerSettings.PRODUCER_ID_EXPIRATION_MS),
        NodeSettings.REST_MS,
        NodeSettings.LOAD_ROUND_MS,
        NodeSettings.OPENED_AT_ONCE,
        config.get(Settings.DISK_RESERVE_BYTES),
        identity.meta().cluster().isEmpty(),
        config.get(Settings.SCRUB_INTERVAL_MS),
        config.get(Settings.UNCLEAN_RESTART_WAIT_MS),
        JournalSettings.DEFAULT,
        identity.meta().controllerOnly());
  }

  private static ControllerSettings controllerSettings(Config config) {
    return ControllerSettings.DEFAULTS
        .withTopicDefaults(
            config.get(Settings.NUM_PARTITIONS), config.get(Settings.DEFAULT_REPLICATION_FACTOR))
        .withBalance(
            BalanceSettings.DEFAULTS.startedWith(
                config.get(Settings.BALANCE),
                config.get(Settings.BALANCE_GRACE_MS),
                config.get(Settings.BALANCE_MOVES)))
        .withGroups(GroupServerSettings.forController(config));
  }
}
