package io.dure.console.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.memory.MemoryUse;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.Denial;
import io.dure.rpc.TypedRequest;
import io.dure.security.Authorizer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The console's view of its broker and, through that broker, of the cluster. Thread-safe. Methods
 * that need data from the event loops block briefly.
 */
public interface NodeView {
  NodeId self();

  /**
   * Returns the latest committed image on this broker. It is empty until the broker has joined the
   * cluster.
   */
  ClusterImage image();

  /**
   * Returns short, human-readable reasons why this broker is not serving clients yet, or an empty
   * list if it is ready.
   */
  List<String> waitsFor();

  /** Returns whether this broker has withdrawn, so that its event loops may not respond. */
  boolean isWithdrawn();

  /**
   * Returns this broker's view of the metadata quorum, or empty until it has joined the cluster.
   */
  Optional<Quorum> quorum();

  /**
   * @param controllerHere whether this broker is the active controller
   * @param committed the end offset (exclusive) of the records known to be committed
   * @param behind the number of records that are not yet durable on each broker; known only to the
   *     leader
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

  /** Returns whether replicas of the topic acknowledge records before flushing them. */
  boolean acknowledgesUnflushed(TopicImage topic);

  /** Returns the metrics, summed over the event loops. Waits for them. */
  NodeMetrics metrics();

  /** Returns this node's replicas. Waits for the event loops. */
  List<LocalReplica> replicas();

  /**
   * @param lag the number of committed records that the replica is known to be missing
   */
  record LocalReplica(PartitionId partition, long sizeBytes, long lag) {}

  /**
   * Returns the clients that push metrics to this broker (KIP-714), newest first. Waits for an
   * event loop.
   *
   * @param filter a substring of the client ID; empty for all clients
   * @param most the maximum number to return
   */
  List<Client> clients(String filter, int most);

  /**
   * @param instance the ID that distinguishes clients with the same client ID
   * @param software the client library and its version
   * @param address the address of the connection, as HOST:PORT
   * @param pushIntervalMs the requested push interval
   * @param labels attributes such as the group and the transactional ID
   * @param figures the values by their names in {@code /api/clients}; contains only values that can
   *     be derived from the pushed metrics
   */
  record Client(
      String instance,
      String clientId,
      String software,
      String address,
      long silentMs,
      int pushIntervalMs,
      Map<String, String> labels,
      Map<String, Double> figures) {
    public Client {
      labels = Map.copyOf(labels);
      figures = Map.copyOf(figures);
    }
  }

  /** Returns this broker's recent authorization denials, newest first. */
  List<Denial> denials();

  /** Counts bytes against a user's consume quota, and returns how long the user is throttled. */
  long countConsumed(String principal, long bytes);

  Security security();

  /**
   * @param isSecure whether the cluster was created as a secure cluster, or was converted to one
   * @param authorizer the rules by which this broker evaluates ACLs; empty if ACLs are disabled
   */
  record Security(boolean isSecure, Optional<Authorizer> authorizer) {}

  /** Returns the clients that were throttled on this broker, and for how long. */
  List<Throttled> throttled();

  /**
   * @param quota Kafka's name of the quota
   * @param client the quota entity, such as {@code user billing}
   * @param seconds the total throttle time of all connections since startup
   */
  record Throttled(String quota, String client, double seconds) {}

  /**
   * Returns the directories of the replicas that are offline because of a disk failure. Waits for
   * the event loops.
   */
  List<String> failures();

  Disk disk();

  /**
   * The volume that contains the data directory.
   *
   * @param low whether produce requests are rejected for lack of space
   */
  record Disk(String path, long totalBytes, long usableBytes, boolean low) {}

  /** Sends a query to a broker, which may be this one. Blocks, and returns empty on timeout. */
  <R> Optional<R> request(NodeId node, TypedRequest<R> request);

  /**
   * Returns when this broker's certificate expires, in milliseconds since the epoch, or empty if
   * its port does not use TLS.
   */
  Optional<Long> certificateExpiryMs();

  /** Returns the usage of this broker's memory budgets. */
  List<MemoryUse> memory();

  /** Returns the wall-clock time in milliseconds since the epoch. */
  long wallMs();
}
