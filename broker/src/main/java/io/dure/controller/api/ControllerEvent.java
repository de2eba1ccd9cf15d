package io.dure.controller.api;

import io.dure.base.Assurance;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** An event that the host passes to the controller. Times are monotonic and in milliseconds. */
public sealed interface ControllerEvent {
  /**
   * This node leads the metadata log, its epoch is open, and {@code image} contains the whole log.
   *
   * @param controllerEpoch the epoch of the metadata log
   * @param image the image at the end of the log: the next record gets the offset {@code endOffset}
   * @param voters the voters of the metadata quorum; replicas may be placed on them even before
   *     they first register
   * @param newClusterId a new random id, used only if the cluster has none yet
   */
  record Activated(
      int controllerEpoch, ClusterImage image, Set<NodeId> voters, UUID newClusterId, long nowMs)
      implements ControllerEvent {
    public Activated {
      voters = Set.copyOf(voters);
    }
  }

  /**
   * This node no longer leads the metadata log, or an append failed; the controller discards its
   * state.
   */
  record Deposed() implements ControllerEvent {}

  /**
   * A command from a client or a broker; answered by exactly one {@link ControllerEffect.Reply}
   * with the same id.
   */
  record Commanded(long id, Command command) implements ControllerEvent {}

  /**
   * A broker process asks to be registered. It repeats the request until its registration is in the
   * metadata log.
   *
   * @param features the features that its program supports
   * @param controllerOnly see {@link io.dure.metadata.BrokerImage}, also for {@code
   *     recordedInDirectory}
   */
  record RegistrationRequested(
      NodeId node,
      UUID process,
      Endpoint endpoint,
      Optional<String> rack,
      List<FeatureRange> features,
      boolean controllerOnly,
      boolean recordedInDirectory)
      implements ControllerEvent {
    public RegistrationRequested {
      features = List.copyOf(features);
    }
  }

  /**
   * The answers of one broker process to a {@link ControllerEffect.SendFence}.
   *
   * @param imageEnd the smallest end (exclusive) of the metadata that the replicas had seen when
   *     they answered
   */
  record FencesAnswered(
      NodeId from,
      int controllerEpoch,
      Incarnation incarnation,
      long imageEnd,
      List<FenceAnswer> answers)
      implements ControllerEvent {
    public FencesAnswered {
      answers = List.copyOf(answers);
    }
  }

  /**
   * The answer of one replica to a fence.
   *
   * @param epoch the epoch that the replica now refuses older ones for, durably: the requested one,
   *     or a higher one that it knew already. With {@link #DISK_FAILED} the other fields have no
   *     meaning.
   * @param joinedEpoch the last epoch that it has joined; -1 if none
   * @param start start of its log; everything before is deleted
   * @param end end (exclusive) of its log
   */
  record FenceAnswer(
      PartitionId partition,
      int epoch,
      int joinedEpoch,
      long start,
      long end,
      Assurance assurance) {
    /**
     * Stands for the epoch of a replica whose disk has failed. It takes part in no election until
     * its broker is restarted.
     */
    public static final int DISK_FAILED = -2;
  }

  /**
   * The election that made this node the controller has waited for these voters since {@code
   * sinceMs}, and ended without them.
   */
  record QuorumWaited(Set<NodeId> missing, long sinceMs) implements ControllerEvent {
    public QuorumWaited {
      missing = Set.copyOf(missing);
    }
  }

  /** A leader reports its in-sync replicas. */
  record InSyncReported(NodeId from, PartitionId partition, int epoch, Set<NodeId> inSync)
      implements ControllerEvent {
    public InSyncReported {
      inSync = Set.copyOf(inSync);
    }
  }

  /**
   * A leader reports the sizes and the traffic of partitions. The report may come late, twice or
   * not at all.
   */
  record LoadsReported(NodeId from, List<Load> loads) implements ControllerEvent {
    public LoadsReported {
      loads = List.copyOf(loads);
    }
  }

  /**
   * Size and traffic of one partition.
   *
   * @param bytes the size of one replica
   * @param bytesPerSecond the rate at which producers write to its leader
   */
  record Load(PartitionId partition, long bytes, long bytesPerSecond) {}

  /** A leader reports that its epoch is open. Repeated until the metadata contain it. */
  record OpenedReported(NodeId from, PartitionId partition, int epoch) implements ControllerEvent {}

  /**
   * The appointed leader of this epoch, on a live broker, cannot lead: its disk has failed, or it
   * cannot commit because it does not reach enough followers. Repeated until another replica leads
   * or it can.
   */
  record CannotLeadReported(NodeId from, PartitionId partition, int epoch)
      implements ControllerEvent {}

  /**
   * The controller received a message from this process, for instance an acknowledgement of the
   * metadata log, so it is alive.
   */
  record BrokerHeard(NodeId node, UUID process, long nowMs) implements ControllerEvent {}

  /**
   * The node's process is known to have ended: its port refuses connections, or another process
   * answers in its place. Or it was the leader of the metadata log and was replaced because it was
   * silent.
   */
  record BrokerGone(NodeId node) implements ControllerEvent {}

  /**
   * The process is shutting down and hands over what it leads. It repeats the request until it
   * leads nothing.
   */
  record ShutdownRequested(NodeId node, Incarnation incarnation) implements ControllerEvent {}

  /**
   * The last change of the metadata log's voters is committed, so the next one may be decided.
   *
   * @param inSync the nodes whose replica of the metadata log is in sync, voters or not
   */
  record QuorumSettled(Set<NodeId> inSync) implements ControllerEvent {
    public QuorumSettled {
      inSync = Set.copyOf(inSync);
    }
  }

  /** The current time; sent every 20 to 100 ms. */
  record Tick(long nowMs) implements ControllerEvent {}
}
