package io.dure.controller.api;

import io.dure.base.Assurance;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.model.DiskReport;
import io.dure.model.LoadReport;
import java.util.List;
import java.util.Map;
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
   * @param newClusterId a new random ID, used only if the cluster has no ID yet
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
   * A command from a client or a broker. The controller responds with exactly one {@link
   * ControllerEffect.Reply} with the same ID.
   *
   * @param wallMs the wall-clock time, which is recorded when a topic is deleted
   */
  record CommandReceived(long id, Command command, long wallMs) implements ControllerEvent {}

  /**
   * A broker process requests registration. It retries until its registration is in the metadata
   * log.
   *
   * @param features the features that its release supports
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
   * The responses of one broker process to a {@link ControllerEffect.SendFence}.
   *
   * @param imageEnd the smallest metadata end offset (exclusive) that the replicas had seen when
   *     they responded
   */
  record FenceResponsesReceived(
      NodeId from,
      int controllerEpoch,
      Incarnation incarnation,
      long imageEnd,
      List<FenceResponse> responses)
      implements ControllerEvent {
    public FenceResponsesReceived {
      responses = List.copyOf(responses);
    }
  }

  /**
   * The response of one replica to a fence.
   *
   * @param epoch the epoch below which the replica now durably rejects all epochs: the requested
   *     epoch, or a higher one that it already knew. With {@link #DISK_FAILED} the other fields are
   *     undefined.
   * @param joinedEpoch the last epoch that it has joined; -1 if none
   * @param start its log start offset; all earlier records are deleted
   * @param end its log end offset (exclusive)
   */
  record FenceResponse(
      PartitionId partition,
      int epoch,
      int joinedEpoch,
      long start,
      long end,
      Assurance assurance) {
    /**
     * The epoch reported by a replica whose disk has failed. The replica is excluded from elections
     * until its broker is restarted.
     */
    public static final int DISK_FAILED = -2;
  }

  /**
   * The election that made this node the controller waited for these voters from {@code sinceMs}
   * and completed without them.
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
   * A broker reports the sizes and the traffic of partitions. The report may be delayed, duplicated
   * or lost.
   */
  record LoadsReported(NodeId from, List<LoadReport> loads) implements ControllerEvent {
    public LoadsReported {
      loads = List.copyOf(loads);
    }
  }

  /** A leader reports that its epoch is open. Repeated until the metadata reflects it. */
  record OpenedReported(NodeId from, PartitionId partition, int epoch) implements ControllerEvent {}

  /**
   * The appointed leader of this epoch, on a live broker, cannot lead: its disk has failed, or it
   * cannot commit because it cannot reach enough followers. Repeated until it recovers or another
   * replica becomes the leader.
   */
  record CannotLeadReported(NodeId from, PartitionId partition, int epoch)
      implements ControllerEvent {}

  /**
   * The controller received a message from this process, for example an acknowledgment of the
   * metadata log, so the process is alive.
   */
  record BrokerContacted(NodeId node, UUID process, long nowMs) implements ControllerEvent {}

  /**
   * The node's process is known to have exited: connections to its port are refused, or a different
   * process responds at its address. Also sent if it was the leader of the metadata log and was
   * replaced because it was unresponsive.
   */
  record BrokerGone(NodeId node) implements ControllerEvent {}

  /** The node has announced that it withdraws because of a stall. It is also reported as gone. */
  record BrokerWithdrawn(NodeId node) implements ControllerEvent {}

  /**
   * The disks of the brokers, as of their last heartbeats.
   *
   * @param full the brokers that reject produce requests because their disks are nearly full
   */
  record DisksReported(Set<NodeId> full, Map<NodeId, DiskReport> reports)
      implements ControllerEvent {
    public DisksReported {
      full = Set.copyOf(full);
      reports = Map.copyOf(reports);
    }
  }

  /**
   * The process is shutting down and requests that its leaderships be transferred. It repeats the
   * request until it no longer leads any partition.
   */
  record ShutdownRequested(NodeId node, Incarnation incarnation) implements ControllerEvent {}

  /** The current round-trip time to the most distant broker. */
  record RoundTripMeasured(long ms) implements ControllerEvent {}

  /**
   * The last change of the metadata log's voters is committed, so the next change may be decided.
   *
   * @param inSync the nodes, voters or not, whose replica of the metadata log is in sync
   */
  record QuorumSettled(Set<NodeId> inSync) implements ControllerEvent {
    public QuorumSettled {
      inSync = Set.copyOf(inSync);
    }
  }

  /**
   * A {@link ControllerEffect.Compute} has completed.
   *
   * @param controllerEpoch the epoch of the controller that requested it; any other ignores it
   * @param continuation passes the result to the part of that controller that is waiting for it
   */
  record Computed(int controllerEpoch, Runnable continuation) implements ControllerEvent {}

  /** The event loop has served its other work, and the controller may continue its backlog. */
  record Resumed() implements ControllerEvent {}

  /** The current time; sent every 20 to 100 ms. */
  record Tick(long nowMs) implements ControllerEvent {}
}
