package io.dure.broker.request;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.NodeRoles;
import io.dure.metadata.TopicImage;
import io.dure.rpc.PeerRequest.Kafka;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.BrokerRequests;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The handlers' view of the cluster: its metadata, and requests to other nodes. Callable from any
 * thread.
 */
public interface Cluster {
  NodeId self();

  /**
   * The committed metadata that this node knows. A handler takes the image once per request and
   * uses it throughout.
   */
  ClusterImage image();

  /**
   * True if the image is current, so that a topic which is missing in it does not exist (see {@link
   * io.dure.runtime.Node#isCurrent}).
   */
  boolean isCurrent();

  /** See {@link io.dure.runtime.Node#hasCaughtUp}. */
  boolean hasCaughtUp();

  /**
   * The leader to which clients are directed for a partition (see {@link
   * io.dure.runtime.Node#leaderForClients}).
   */
  Optional<Leadership> leaderForClients(PartitionId partition);

  /**
   * The address of {@code broker} for a client that reached this node at {@code arrivedAt}; see
   * {@link ClientAddresses#of}.
   */
  Optional<Endpoint> addressOf(BrokerImage broker, Endpoint arrivedAt);

  /**
   * The node with the active controller, as far as this node knows. Empty while this node is cut
   * off from the majority of the metadata quorum.
   */
  Optional<NodeId> controller();

  /**
   * The node to which clients send requests for the controller. Every broker forwards them, so a
   * live broker is named in place of a controller-only node.
   */
  default Optional<NodeId> controllerForClients() {
    ClusterImage image = image();
    return controller()
        .flatMap(node ->
            NodeRoles.isControllerOnly(image, node)
                ? NodeRoles.replicaHosts(image).stream().filter(image::isLive).findFirst()
                : Optional.of(node));
  }

  /**
   * Live nodes from which this node receives nothing (see {@link io.dure.runtime.Node#unheard}).
   */
  Map<NodeId, Long> unheard();

  /** See {@link io.dure.runtime.Node#acknowledgesUnflushed}. */
  boolean acknowledgesUnflushed(TopicImage topic);

  /** Monotonic milliseconds, for deadlines. */
  long nowMs();

  /** Milliseconds since 1970, for the timestamps of records. */
  long wallMs();

  /** Sends typed requests to the nodes of the cluster. */
  BrokerRequests requests();

  /** Sends a Kafka request, with its header, to the active controller; the response is a body. */
  default void requestController(
      ByteBuffer request, long deadlineMs, Executor caller, Consumer<Optional<ByteBuffer>> done) {
    requests()
        .requestController(
            new Kafka(request),
            deadlineMs,
            caller,
            it -> done.accept(it.map(Kafka.Response::body)));
  }

  /** Sends a Kafka request, with its header, to one node; the response is a body. */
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
