package io.dure.runtime.partition;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.files.ReadMemory;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.quorum.Quorum;
import io.dure.runtime.Node;
import io.dure.runtime.metadata.MetadataHost;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.storage.PartitionDirectories;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Inspects a simulated node between two turns of its event loops. */
public final class NodeProbe {
  private NodeProbe() {}

  /**
   * The state of one replica.
   *
   * @param host compared by identity; a partition that was closed and reopened has a different host
   * @param joinedEpoch the joined epoch, or a negative value if there is no valid one
   * @param durablyJoined the joined epoch that would survive a power loss now
   * @param ledEpoch the epoch that the replica leads, or -1 if it is not the leader
   * @param commitQuorum the commit quorum of the newest epoch known to the node
   * @param heldEnd the offset (exclusive) up to which the replica considers its log flushed
   * @param lacks the reason, if the replica's own files show that records are missing
   */
  public record Replica(
      PartitionId partition,
      String directory,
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
   * The voter set according to a node's metadata log.
   *
   * @param ledEpoch the epoch that the node leads, or -1 if it is not the leader
   * @param settled whether the node is the leader and the newest voter set is committed
   */
  public record Voters(List<NodeId> nodes, int ledEpoch, boolean settled) {}

  public static Voters voters(Node node) {
    Quorum quorum = node.metadataHost().quorum();
    int ledEpoch = quorum.replica().leads() ? quorum.epoch() : -1;
    return new Voters(quorum.voters(), ledEpoch, quorum.isSettled());
  }

  /** Returns a view of an open replica's high watermark, which stays readable after it closes. */
  public static LongSupplier highWatermark(Node node, PartitionId partition) {
    return host(node, partition).orElseThrow().partition()::highWatermark;
  }

  private static Optional<ReplicaHost> host(Node node, PartitionId partition) {
    return node.replicasByLoop().stream()
        .flatMap(loopReplicas -> loopReplicas.hosts().stream())
        .filter(host -> host.id().equals(partition))
        .findFirst();
  }

  /** Displaces all records that the node has loaded. */
  public static void evictLoads(Node node) {
    ReadMemory memory = node.replicasByLoop().getFirst().context().readMemory();
    for (int i = 0; i < 5; i++) {
      memory.take(memory.capacity() / 4).ifPresent(ReadMemory.Buffer::unpin);
    }
  }

  /** Receives a replica's log. */
  public interface LogVisitor {
    void visit(PartitionId partition, PartitionLog log, long highWatermark);
  }

  /** Visits the logs of a node's topics, which is much cheaper than {@link #each}. */
  public static void eachLog(Node node, LogVisitor visitor) {
    for (LoopReplicas loopReplicas : node.replicasByLoop()) {
      for (ReplicaHost host : loopReplicas.hosts()) {
        visitor.visit(host.id(), host.log(), host.partition().highWatermark());
      }
    }
  }

  /** Visits all replicas of a node, including its metadata replica. */
  public static void each(Node node, Consumer<Replica> visitor) {
    MetadataHost metadata = node.metadataHost();
    visitor.accept(
        new Replica(
            PartitionId.METADATA,
            PartitionDirectories.METADATA,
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
            metadata.log().incompleteReason()));
    for (LoopReplicas loopReplicas : node.replicasByLoop()) {
      for (ReplicaHost host : loopReplicas.hosts()) {
        visitor.accept(
            new Replica(
                host.id(),
                PartitionDirectories.name(host.topicName(), host.id().index()),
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
                    .incompleteReason()
                    .or(() -> host.incomplete().filter(why -> why.contains("journal")))));
      }
    }
  }

  /**
   * Returns whether every replica of the node is considered to have all the records that it has
   * acknowledged, even after a power loss.
   */
  public static boolean isComplete(Node node) {
    return isComplete(node.metadataHost().quorum().replica())
        && node.replicasByLoop().stream()
            .flatMap(loopReplicas -> loopReplicas.hosts().stream())
            .allMatch(host -> isComplete(host.replica()));
  }

  /** Returns whether the node has opened every replica that its image assigns to it. */
  public static boolean hasOpenedAll(Node node, NodeId self) {
    long assigned =
        node.image().topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(partition -> partition.hasMember(self))
            .count();
    return node.replicasByLoop().stream().mapToLong(loop -> loop.hosts().size()).sum() >= assigned;
  }

  /** Returns a replica that is assigned to the node but is neither open, queued nor failed. */
  public static Optional<PartitionId> forgottenReplica(Node node, NodeId self) {
    List<LoopReplicas> loops = node.replicasByLoop();
    for (int i = 0; i < loops.size(); i++) {
      LoopReplicas loop = loops.get(i);
      for (TopicImage topic : loop.assigned().image().topics()) {
        for (PartitionImage partition : topic.partitions()) {
          if (partition.hasMember(self)
              && PartitionRouter.loopOf(partition.id(), loops.size()) == i
              && !loop.assigned().isTracked(partition.id())) {
            return Optional.of(partition.id());
          }
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isComplete(io.dure.replication.Replica replica) {
    return !replica.state().isIncomplete() && !replica.durable().isIncomplete();
  }

  /** Returns whether a disk failure has taken any replica offline until the next restart. */
  public static boolean hasFailed(Node node) {
    return node.replicasByLoop().stream()
        .anyMatch(loopReplicas -> loopReplicas.failed().count() > 0);
  }

  /** Returns a human-readable description of a node's replica of a partition. */
  public static String describe(Node node, PartitionId partition) {
    return host(node, partition).map(ReplicaHost::toString).orElse("no replica of " + partition);
  }
}
