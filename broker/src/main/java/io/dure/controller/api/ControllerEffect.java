package io.dure.controller.api;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.MetadataRecord;
import java.util.List;
import java.util.UUID;

/** An action that the controller asks its host to run. The effects of a step are run in order. */
public sealed interface ControllerEffect {
  /**
   * Append these records to the metadata log as one atomic batch; each takes one offset.
   *
   * @param baseOffset the offset that the first record must get. If the log ends elsewhere, the
   *     controller's image does not match the log, and the controller must be deposed.
   */
  record Append(long baseOffset, List<MetadataRecord> records) implements ControllerEffect {
    public Append {
      records = List.copyOf(records);
    }
  }

  /**
   * Answer a command once everything appended before is committed. If that can no longer happen,
   * the command gets no answer.
   */
  record Reply(long id, CommandResult commandResult) implements ControllerEffect {}

  /**
   * Ask a broker, possibly this one, to refuse all older epochs of these partitions. The message
   * may be lost or repeated. A replica that knows a higher epoch answers with that one.
   */
  record SendFence(NodeId to, int controllerEpoch, List<FenceOf> fences)
      implements ControllerEffect {
    public SendFence {
      fences = List.copyOf(fences);
    }
  }

  record FenceOf(PartitionId partition, int epoch) {}

  /** For the log: elections wait up to {@code remainingMs} for replicas on these brokers. */
  record WaitsForReplicas(List<NodeId> missing, int partitions, long remainingMs)
      implements ControllerEffect {}

  /** For the log: leaders were elected without the awaited replicas on these brokers. */
  record WaitExpired(List<NodeId> missing, int partitions) implements ControllerEffect {}

  /** The process is not registered; the reason is for the operator of the broker. */
  record RegistrationRefused(NodeId node, UUID process, String reason)
      implements ControllerEffect {}
}
