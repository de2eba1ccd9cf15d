package io.dure.broker.request;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.PeerRequest.Kafka;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.team.TeamStorage;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The handlers' view of the cluster, which provides its metadata and sends requests to other nodes.
 * Thread-safe.
 */
public interface Cluster {
  NodeId self();

  /**
   * Returns the committed metadata known to this node. A handler reads the image once per request
   * and uses it throughout.
   */
  ClusterImage image();

  /**
   * Returns true if the image is current, which means that a topic missing from it does not exist
   * (see {@link io.dure.runtime.Node#isCurrent}).
   */
  boolean isCurrent();

  /** See {@link io.dure.runtime.Node#hasCaughtUp}. */
  boolean hasCaughtUp();

  /** See {@link io.dure.runtime.Node#awaitLatestMetadata}. */
  void awaitLatestMetadata(Executor caller, Consumer<Boolean> done);

  /**
   * Returns the leader to which clients are directed for a partition (see {@link
   * io.dure.runtime.Node#leaderForClients}).
   */
  Optional<Leadership> leaderForClients(PartitionId partition);

  /**
   * Returns the address of {@code broker} for a client that reached this node at {@code arrivedAt}.
   * See {@link ClientAddresses#of}.
   */
  Optional<Endpoint> addressOf(BrokerImage broker, Endpoint arrivedAt);

  /**
   * Returns the active controller known to this node, or empty while this node is partitioned from
   * the majority of the metadata quorum.
   */
  Optional<NodeId> controller();

  /**
   * Returns the node to which clients should send controller requests. Every broker forwards them,
   * so another one is returned in place of a controller that the response does not list.
   *
   * @param listed the live brokers in the response
   */
  default Optional<NodeId> controllerAmong(Collection<NodeId> listed) {
    return controller()
        .flatMap(node -> listed.contains(node) ? Optional.of(node) : listed.stream().findFirst());
  }

  /** See {@link io.dure.runtime.Node#unresponsiveSinceMs}. */
  OptionalLong unresponsiveSinceMs();

  /** Returns the peers that have exited or withdrawn within this time, and have not returned. */
  Set<NodeId> peersLostWithin(long ms);

  /** Returns what a team uses in the whole cluster; empty until it has been measured. */
  Optional<TeamStorage.Reading> teamUsage(String team);

  /** Returns the monotonic time in milliseconds, for deadlines. */
  long nowMs();

  /** Returns the wall-clock time in milliseconds since the epoch, for record timestamps. */
  long wallMs();

  /** Returns the client that sends typed requests to the nodes of the cluster. */
  BrokerRequests requests();

  /**
   * Sends a Kafka request, including its header, to the active controller. The response has no
   * header.
   */
  default void requestController(
      Kafka request, long deadlineMs, Executor caller, Consumer<Optional<ByteBuffer>> done) {
    requests()
        .requestController(
            request, deadlineMs, caller, it -> done.accept(it.map(Kafka.Response::body)));
  }

  /** Sends a Kafka request, including its header, to a node. The response has no header. */
  default void requestBroker(
      NodeId to,
      ByteBuffer request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<ByteBuffer>> done) {
    requests()
        .request(
            to,
            new Kafka(request),
            deadlineMs,
            caller,
            it -> done.accept(it.map(Kafka.Response::body)));
  }
}
