package io.dure.broker;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.Rng;
import io.dure.broker.request.ClientAddresses;
import io.dure.broker.request.Cluster;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.Node;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.team.TeamStorage;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The {@link Cluster} of a running broker, backed by this process's {@link Node}. Thread-safe
 * because the node is thread-safe.
 *
 * @param addresses the broker addresses advertised to clients
 */
public record NodeCluster(
    NodeId self, Node node, Clock clock, ClientAddresses addresses, BrokerRequests requests)
    implements Cluster {
  public NodeCluster(NodeId self, Node node, Clock clock, ClientAddresses addresses) {
    this(self, node, clock, addresses, node.requests());
  }

  /**
   * Creates the instance and registers the handler for Kafka requests that other nodes forward to
   * this node's controller.
   */
  public static NodeCluster of(
      NodeId self, Node node, Clock clock, Rng rng, ClientAddresses addresses) {
    new ControllerRequestHandler((command, done) -> node.command(command, Runnable::run, done), rng)
        .registerWith(node.controllerHandlers());
    return new NodeCluster(self, node, clock, addresses);
  }

  @Override
  public ClusterImage image() {
    return node.image();
  }

  @Override
  public boolean isCurrent() {
    return node.isCurrent();
  }

  @Override
  public boolean hasCaughtUp() {
    return node.hasCaughtUp();
  }

  @Override
  public void awaitLatestMetadata(Executor caller, Consumer<Boolean> done) {
    node.awaitLatestMetadata(caller, done);
  }

  @Override
  public Optional<Leadership> leaderForClients(PartitionId partition) {
    return node.leaderForClients(partition);
  }

  @Override
  public Optional<Endpoint> addressOf(BrokerImage broker, Endpoint arrivedAt) {
    return broker.controllerOnly() ? Optional.empty() : addresses.of(broker, arrivedAt);
  }

  @Override
  public Optional<NodeId> controller() {
    // A node that is partitioned from the majority still remembers the last leader.
    return node.isCurrent() ? node.metadata().leader() : Optional.empty();
  }

  @Override
  public OptionalLong unresponsiveSinceMs() {
    return node.unresponsiveSinceMs();
  }

  @Override
  public Set<NodeId> peersLostWithin(long ms) {
    return node.peers().lostWithin(ms);
  }

  @Override
  public Optional<TeamStorage.Reading> teamUsage(String team) {
    return node.teamStorage().reading(team);
  }

  @Override
  public long nowMs() {
    return clock.nowMs();
  }

  @Override
  public long wallMs() {
    return clock.wallMs();
  }
}
