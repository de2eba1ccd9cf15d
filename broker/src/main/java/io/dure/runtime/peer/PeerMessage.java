package io.dure.runtime.peer;

import io.dure.base.Assurance;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.codec.Id;
import io.dure.codec.MalformedData;
import io.dure.controller.api.ControllerEvent;
import io.dure.quorum.QuorumMessage;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Messages between nodes. Each node connects to every other one, so there is one connection per
 * direction. Messages of one connection keep their order. A connection that breaks may lose any
 * number of its last messages. Responses travel on the connection of the other direction.
 *
 * <p>These declarations are the wire format; see {@link io.dure.codec.Schema}.
 */
public sealed interface PeerMessage {
  /** Throws {@link MalformedData} if the fields of a received message contradict each other. */
  default void verify() {}

  /** Messages of brokers to the controller, which become events of its core. */
  sealed interface ToController extends PeerMessage {}

  /**
   * A replication message of one partition, or of the metadata log if it is {@link
   * PartitionId#METADATA}.
   */
  @Id(1)
  record Replication(PartitionId partition, ReplicaMessage message) implements PeerMessage {
    @Override
    public void verify() {
      boolean valid =
          switch (message) {
            case ReplicaMessage.Begin begin -> begin.startLog().isWellFormed();
            case ReplicaMessage.Append append -> append.records().isWellFormed();
            default -> true;
          };
      MalformedData.require(valid, "offsets in a message of epoch", message.epoch());
    }
  }

  @Id(2)
  record Quorum(QuorumMessage message) implements PeerMessage {}

  /**
   * A piece of the metadata snapshot that covers the log up to {@code end} (exclusive). Its last
   * record is of {@code lastEpoch}.
   */
  @Id(3)
  record Snapshot(
      int epoch, long end, int lastEpoch, int totalBytes, int position, ByteBuffer bytes)
      implements PeerMessage {
    @Override
    public void verify() {
      boolean within = position >= 0 && (long) position + bytes.remaining() <= totalBytes;
      MalformedData.require(within, "snapshot position", position);
    }
  }

  /**
   * Controller to broker: refuse older epochs of these partitions, and report the state of your
   * replicas.
   */
  @Id(4)
  record Fence(int controllerEpoch, List<FenceOf> partitions) implements PeerMessage {
    public Fence {
      partitions = List.copyOf(partitions);
    }
  }

  record FenceOf(PartitionId partition, int epoch) {}

  /**
   * Broker to controller: the fences in this list are durable on this broker.
   *
   * @param incarnation of the process that answers
   * @param imageEnd end (exclusive) of the metadata that the broker had applied when it answered
   *     the first
   */
  @Id(5)
  record Fenced(
      int controllerEpoch, Incarnation incarnation, long imageEnd, List<FencedAt> partitions)
      implements ToController {
    public Fenced {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * One replica's answer to the fence of a new epoch.
   *
   * @param epoch {@link #DISK_FAILED} if the disk failed under the replica, so that it can never
   *     answer; the other fields mean nothing then. An older controller takes this for an outdated
   *     answer
   */
  record FencedAt(
      PartitionId partition,
      int epoch,
      int joinedEpoch,
      long start,
      long end,
      Assurance assurance) {
    public static final int DISK_FAILED = ControllerEvent.FenceAnswer.DISK_FAILED;

    public static FencedAt diskFailed(PartitionId partition) {
      return new FencedAt(
          partition, DISK_FAILED, ReplicaState.INCOMPLETE, 0, 0, Assurance.INCOMPLETE);
    }
  }

  /** Broker to controller: registers the process. Repeated until the registration is committed. */
  @Id(6)
  record Register(
      NodeId node,
      UUID process,
      Endpoint endpoint,
      Optional<String> rack,
      List<FeatureRange> features,
      boolean controllerOnly,
      boolean recordedInDirectory)
      implements PeerMessage {
    public Register {
      features = List.copyOf(features);
    }
  }

  /** Leader to controller: the replicas that are in sync. */
  @Id(7)
  record InSync(PartitionId partition, int epoch, Set<NodeId> replicas) implements ToController {
    public InSync {
      replicas = Set.copyOf(replicas);
    }
  }

  /** Broker to controller: this process will end soon, so elect other leaders. */
  @Id(8)
  record Stopping(Incarnation incarnation) implements ToController {}

  /**
   * Leader to controller: size and write rate of these partitions. Repeated after clear changes,
   * and now and then.
   */
  @Id(9)
  record Loads(List<LoadOf> partitions) implements ToController {
    public Loads {
      partitions = List.copyOf(partitions);
    }

    @Override
    public void verify() {
      for (LoadOf load : partitions) {
        long least = Math.min(load.bytes(), load.bytesPerSecond());
        MalformedData.require(least >= 0, "load", least);
      }
    }
  }

  /**
   * Size and write rate of one partition.
   *
   * @param bytes size of the leader's log
   * @param bytesPerSecond recent average of the bytes written
   */
  record LoadOf(PartitionId partition, long bytes, long bytesPerSecond) {}

  /** Leader to controller: the epoch is open. */
  @Id(10)
  record Opened(PartitionId partition, int epoch) implements ToController {}

  /**
   * Broker to controller: the replica that was appointed for this epoch cannot lead, because its
   * disk failed or it cannot reach its followers. Repeated until another replica leads or this one
   * can.
   */
  @Id(11)
  record CannotLead(PartitionId partition, int epoch) implements ToController {}

  /**
   * Leader to follower: the log starts at {@code start}; adopt it. Follower to leader: my log
   * starts at {@code start}, and durably at {@code durableStart}.
   *
   * @param epoch of the sender's replica; a message of an earlier epoch may be about another copy
   */
  @Id(12)
  record LogStart(PartitionId partition, int epoch, long start, long durableStart)
      implements PeerMessage {}

  /** Any node to the active controller: an encoded {@link io.dure.rpc.TypedRequest}. */
  @Id(13)
  record ControllerRequest(long id, ByteBuffer request) implements PeerMessage {}

  /**
   * Response to {@link ControllerRequest}: empty if this node is not the active controller, so that
   * the sender has to try again later.
   */
  @Id(14)
  record ControllerResponse(long id, Optional<ByteBuffer> response) implements PeerMessage {}

  /**
   * Any node to any other: an encoded {@link io.dure.rpc.TypedRequest}.
   *
   * @param life random id of the sending process
   * @param id increases with each request of a process, so that a late one is detected
   */
  @Id(15)
  record BrokerRequest(long life, long id, ByteBuffer request) implements PeerMessage {}

  /** Response to {@link BrokerRequest}: empty if there is none. */
  @Id(16)
  record BrokerResponse(long id, Optional<ByteBuffer> response) implements PeerMessage {}

  /**
   * Names the running process. It is the first message on every new connection. It is sent again
   * after about 200 ms without other messages, and when {@code diskLow} changes.
   *
   * @param diskLow whether the sender's disk is nearly full
   */
  @Id(17)
  record Heartbeat(UUID process, boolean diskLow) implements PeerMessage {}
}
