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
 * Collects the leaders referenced in a response so that the response can include their addresses
 * (KIP-951). A client that contacted the wrong broker can then find the leader without a Metadata
 * request. Each instance is used to build a single response.
 */
public final class LeaderHints {
  /** The address at which the client can reach a leader. */
  public record Address(BrokerImage broker, Endpoint endpoint) {}

  private final Cluster cluster;
  private final ClusterImage image;
  private final Endpoint arrivedAt;
  private final TreeSet<NodeId> leaders = new TreeSet<>();

  /**
   * @param arrivedAt the address of this node that the client used
   */
  public LeaderHints(Cluster cluster, ClusterImage image, Endpoint arrivedAt) {
    this.cluster = cluster;
    this.image = image;
    this.arrivedAt = arrivedAt;
  }

  /**
   * Returns the leader to include in an error response, if {@code error} is caused by a leader
   * change.
   */
  public Optional<Leadership> leaderFor(WireError error, Optional<Leadership> current) {
    if (error != WireError.NOT_LEADER_OR_FOLLOWER && error != WireError.FENCED_LEADER_EPOCH) {
      return Optional.empty();
    }
    current.ifPresent(leadership -> leaders.add(leadership.leader()));
    return current;
  }

  public List<Address> addresses() {
    List<Address> addresses = new ArrayList<>();
    for (NodeId node : leaders) {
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
