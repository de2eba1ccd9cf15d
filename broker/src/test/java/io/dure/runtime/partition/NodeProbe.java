package io.dure.runtime.partition;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.quorum.Quorum;
import io.dure.runtime.Node;
import io.dure.runtime.metadata.MetadataHost;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.storage.PartitionFolders;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Looks into a node of the simulator between two turns of its loops. */
public final class NodeProbe {
  private NodeProbe() {}

  /**
   * How one replica stands.
   *
   * @param host told apart by identity: a partition that was closed and opened again is another one
   * @param joinedEpoch below 0: none that counts
   * @param durablyJoined the same as it would be after a power cut now
   * @param ledEpoch -1: it does not lead
   * @param commitQuorum of the newest epoch known to the node
   * @param heldEnd what it counts as flushed (exclusive)
   * @param lacks why its own files tell that records are missing
   */
  public record Replica(
      PartitionId partition,
      String folder,
      Object host,
      PartitionLog log,
      int epoch,
      int joinedEpoch,
      int durablyJoined,
      int ledEpoch,
      int commitQuorum,
      boolean open,
      long highWatermark,
      long heldEnd,
      Optional<String> lacks) {}

  /**
   * Who votes as a node's metadata log says.
   *
   * @param ledEpoch -1: the node does not lead
   * @param settled whether the node leads and the newest set is committed
   */
  public record Voters(List<NodeId> nodes, int ledEpoch, boolean settled) {}

  public static Voters voters(Node node) {
    Quorum quorum = node.metadataHost().quorum();
    int ledEpoch = quorum.replica().leads() ? quorum.epoch() : -1;
    return new Voters(quorum.voters(), ledEpoch, quorum.isSettled());
  }

  /** All replicas of a node, its share in the metadata included. */
  public static void each(Node node, Consumer<Replica> look) {
    MetadataHost metadata = node.metadataHost();
    look.accept(
        new Replica(
            PartitionId.METADATA,
            PartitionFolders.METADATA,
            metadata,
            metadata.log(),
            metadata.quorum().replica().epoch(),
            metadata.quorum().replica().state().joinedEpoch(),
            metadata.quorum().replica().durable().joinedEpoch(),
            metadata.ledEpoch(),
            metadata.quorum().voters().size() / 2 + 1,
            metadata.controller().isActive(),
            metadata.highWatermark(),
            metadata.quorum().replica().flushedEnd(),
            metadata.log().lacks()));
    for (LoopReplicas loopReplicas : node.shards()) {
      for (ReplicaHost host : loopReplicas.hosts()) {
        look.accept(
            new Replica(
                host.id(),
                PartitionFolders.name(host.topicName(), host.id().index()),
                host,
                host.log(),
                host.replica().epoch(),
                host.replica().state().joinedEpoch(),
                host.replica().durable().joinedEpoch(),
                host.partition().ledEpoch(),
                host.partition().image().commitQuorum(),
                host.partition().isOpened(),
                host.partition().highWatermark(),
                host.replica().flushedEnd(),
                host.log()
                    .lacks()
                    .or(() -> host.incomplete().filter(why -> why.contains("journal")))));
      }
    }
  }

  /**
   * Whether every replica of the node counts as one that holds all it has acknowledged, also after
   * a power cut.
   */
  public static boolean isComplete(Node node) {
    return isComplete(node.metadataHost().quorum().replica())
        && node.shards().stream()
            .flatMap(loopReplicas -> loopReplicas.hosts().stream())
            .allMatch(host -> isComplete(host.replica()));
  }

  /** Whether the node has opened every replica that its image assigns to it. */
  public static boolean hasOpenedAll(Node node, NodeId self) {
    long assigned =
        node.image().topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(partition -> partition.hasMember(self))
            .count();
    return node.shards().stream().mapToLong(loop -> loop.hosts().size()).sum() >= assigned;
  }

  private static boolean isComplete(io.dure.replication.Replica replica) {
    return !replica.state().isIncomplete() && !replica.durable().isIncomplete();
  }

  /** Whether the disk failed under some replica, so that it is out of use until a restart. */
  public static boolean hasFailed(Node node) {
    return node.shards().stream().anyMatch(loopReplicas -> loopReplicas.failed().count() > 0);
  }
}
