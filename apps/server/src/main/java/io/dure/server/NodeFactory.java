package io.dure.server;

import io.dure.config.NetworkKeys;
import io.dure.config.NodeKeys;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.net.NetSettings;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.Node;
import io.dure.runtime.NodeEnvironment;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.server.bootstrap.NodeIdentity;
import io.dure.server.config.Config;
import io.dure.server.listener.ConnectionLimit;
import java.util.Optional;

/** Creates the {@link Node} of this broker from its settings and its identity. */
final class NodeFactory {
  private NodeFactory() {}

  static Node create(Config config, NodeIdentity identity, NodeEnvironment environment) {
    return new Node(
        nodeSettings(config, identity),
        environment,
        QuorumSettings.DEFAULT,
        ReplicaSettings.DEFAULT,
        config.startupSettings().controller(ControllerSettings.DEFAULTS));
  }

  private static NodeSettings nodeSettings(Config config, NodeIdentity identity) {
    return new NodeSettings(
        identity.node(),
        identity.hello().process(),
        identity.address(),
        config.isGiven(NodeKeys.RACK) ? Optional.of(config.get(NodeKeys.RACK)) : Optional.empty(),
        identity.meta().voters(),
        config.topicDefaults(),
        config::getOrDefault,
        NodeSettings.IDLE_MS,
        NodeSettings.RECOVERY_BACKLOG_BYTES,
        NodeSettings.LOAD_ROUND_MS,
        NodeSettings.OPEN_BATCH_SIZE,
        identity.meta().cluster().isEmpty(),
        JournalSettings.DEFAULT,
        DirectSettings.of(config.sizing().tailCacheBytes()),
        identity.meta().controllerOnly());
  }

  static NetSettings netSettings(
      Config config, MemoryBudgets memory, ConnectionLimit connectionLimit) {
    return new NetSettings(
        config.get(NetworkKeys.REQUEST_MAX_BYTES),
        memory.of(Budget.REQUESTS).limitBytes(),
        config.get(NetworkKeys.CONNECTIONS_MAX_IDLE_MS),
        connectionLimit.limitFor(config.get(NetworkKeys.MAX_CONNECTIONS)),
        config.get(NetworkKeys.PEER_QUEUE_BYTES),
        config.get(NetworkKeys.RECEIVE_BUFFER_BYTES));
  }
}
