package io.dure.console.node;

import io.dure.base.MemoryUse;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.Denial;
import io.dure.rpc.TypedRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a console reads from its node, and through it from the cluster. Thread-safe. Methods that
 * need data of the node's event loops wait for them briefly.
 */
public interface NodeView {
  NodeId self();

  /** The newest committed image known to this node; empty until it has joined the cluster. */
  ClusterImage image();

  /** Why this node does not serve clients yet, as short phrases for people; empty if it does. */
  List<String> waitsFor();

  /** The metadata quorum as this node knows it; empty until it has joined the cluster. */
  Optional<Quorum> quorum();

  /**
   * @param controllerHere whether this node is the active controller
   * @param committed end (exclusive) of the known committed records
   * @param behind how many records are not yet durable on each node; only the leader knows this
   */
  record Quorum(
      Optional<NodeId> leader,
      int epoch,
      boolean controllerHere,
      long committed,
      List<NodeId> voters,
      List<Behind> behind) {
    public Quorum {
      voters = List.copyOf(voters);
      behind = List.copyOf(behind);
    }
  }

  record Behind(NodeId node, long records) {}

  /** Returns whether a message from the node arrived within about the last second. */
  boolean reachable(NodeId node);

  /** Whether replicas of the topic acknowledge records before they flush them. */
  boolean acknowledgesUnflushed(TopicImage topic);

  /** Returns the metrics, summed over the event loops. Waits for them. */
  NodeMetrics reading();

  /** Returns this node's replicas. Waits for the event loops. */
  List<Copy> copies();

  /**
   * @param lag how many committed records the replica is known to lack
   */
  record Copy(PartitionId partition, long sizeBytes, long lag) {}

  /**
   * Returns the clients that push their metrics to this node (KIP-714), the newest first. Waits for
   * an event loop.
   *
   * @param filter a part of their ids; empty for all
   * @param most how many to return
   */
  List<Client> clients(String filter, int most);

  /**
   * @param instance the id that distinguishes clients with the same client id
   * @param software its library and version
   * @param address of its connection, HOST:PORT
   * @param everyMs the requested push interval
   * @param labels such as its group and its transactional id
   * @param figures by the names of {@code /api/clients}; only those for which it sends enough
   *     metrics
   */
  record Client(
      String instance,
      String clientId,
      String software,
      String address,
      long silentMs,
      int everyMs,
      Map<String, String> labels,
      Map<String, Double> figures) {
    public Client {
      labels = Map.copyOf(labels);
      figures = Map.copyOf(figures);
    }
  }

  /** Returns what this node has denied clients lately, the last one first. */
  List<Denial> denials();

  /** The quotas that apply to users of this console. */
  UserQuotas quotas();

  /** Returns which clients had to wait for their quotas on this node, and for how long. */
  List<Throttled> throttled();

  /**
   * @param quota Kafka's name of the quota
   * @param client whom it is for, such as {@code user billing}
   * @param seconds the waits of all connections since this node started
   */
  record Throttled(String quota, String client, double seconds) {}

  /**
   * Returns the folders of replicas that are out of use because the disk failed. Waits for the
   * event loops.
   */
  List<String> failures();

  Disk disk();

  /**
   * The volume that holds the data folder.
   *
   * @param low whether producers' records are refused for lack of space
   */
  record Disk(String path, long totalBytes, long usableBytes, boolean low) {}

  /** Sends a request to a node, possibly this one. Blocks; empty without a response in time. */
  <R> Optional<R> request(NodeId node, TypedRequest<R> request);

  /**
   * When this node's certificate ends, in milliseconds since 1970; empty if its port has no TLS.
   */
  Optional<Long> certificateEndsMs();

  /** The shares of this node's heap. */
  List<MemoryUse> memory();

  /** Milliseconds since 1970. */
  long wallMs();
}
