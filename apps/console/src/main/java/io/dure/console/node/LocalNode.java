package io.dure.console.node;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.memory.MemoryUse;
import io.dure.model.ClientTotals;
import io.dure.model.Degraded;
import io.dure.model.Traffic;
import io.dure.operations.NodeView;
import io.dure.rpc.Denial;
import io.dure.rpc.RegistryStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The view of a broker with its own measurements, which are not filtered for any user. The routes
 * obtain them only by requests to the brokers. Thread-safe.
 */
public interface LocalNode extends NodeView {
  /** Returns whether this broker has withdrawn, so that its event loops may not respond. */
  boolean isWithdrawn();

  /** Returns the metrics, summed over the event loops. Waits for them. */
  NodeMetrics metrics();

  /** Returns the state of the schema registry, if this broker has loaded it. */
  Optional<RegistryStatus> registry();

  /** Returns the state of the links to the other registered brokers. */
  Links links();

  /**
   * @param timeouts the number of open connections that were replaced because they were dead
   */
  record Links(List<Link> peers, long timeouts) {}

  /**
   * @param sends whether this broker's messages reach the peer
   * @param receives whether the peer's messages reach this broker
   */
  record Link(int peer, boolean sends, boolean receives) {}

  /** Returns this node's replicas. Waits for the event loops. */
  List<LocalReplica> replicas();

  /**
   * @param lag the number of committed records that the replica is known to be missing
   */
  record LocalReplica(PartitionId partition, long sizeBytes, long lag) {}

  /** Returns the traffic of each topic on this node. It may include topics that were deleted. */
  Map<TopicId, Traffic> traffic();

  /** Returns the traffic of a team's topics on this node. */
  Traffic teamTraffic(String team);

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

  /** Returns the totals of a bounded set of user names. The empty name stands for all others. */
  Map<String, ClientTotals> totalsByUser();

  /** Like {@link #totalsByUser}, for the open connections by software. */
  Map<String, Long> connectionsBySoftware();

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

  /** Returns the components of this broker that do not work. */
  List<Degraded> degraded();

  Disk disk();

  /**
   * The volume that contains the data directory.
   *
   * @param low whether produce requests are rejected for lack of space
   */
  record Disk(String path, long totalBytes, long usableBytes, boolean low) {}

  /**
   * Returns when this broker's certificate expires, in milliseconds since the epoch, or empty if
   * its port does not use TLS.
   */
  Optional<Long> certificateExpiryMs();

  /** Returns the usage of this broker's memory budgets. */
  List<MemoryUse> memory();
}
