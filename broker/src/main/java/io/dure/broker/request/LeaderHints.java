package io.dure.broker.request;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Collects the leaders that one response names, so that it can include their addresses (KIP-951). A
 * client that asked the wrong broker then finds the leader without a Metadata request. Confined to
 * the construction of one response.
 */
public final class LeaderHints {
  /** Where the client finds a leader. */
  public record Address(BrokerImage broker, Endpoint endpoint) {}

  private final Cluster cluster;
  private final ClusterImage image;
  private final Endpoint arrivedAt;
  private final TreeSet<NodeId> named = new TreeSet<>();

  /**
   * @param arrivedAt the address of this node that the client used
   */
  public LeaderHints(Cluster cluster, ClusterImage image, Endpoint arrivedAt) {
    this.cluster = cluster;
    this.image = image;
    this.arrivedAt = arrivedAt;
  }

  /** The leader to add to an error response, if the leader explains {@code error}. */
  public Optional<Leadership> beside(WireError error, Optional<Leadership> where) {
    if (error != WireError.NOT_LEADER_OR_FOLLOWER && error != WireError.FENCED_LEADER_EPOCH) {
      return Optional.empty();
    }
    where.ifPresent(leadership -> named.add(leadership.leader()));
    return where;
  }

  public List<Address> addresses() {
    List<Address> addresses = new ArrayList<>();
    for (NodeId node : named) {
      image
          .broker(node)
          .ifPresent(broker ->
              cluster
                  .addressOf(broker, arrivedAt)
                  .ifPresent(endpoint -> addresses.add(new Address(broker, endpoint))));
    }
    return addresses;
  }
}
