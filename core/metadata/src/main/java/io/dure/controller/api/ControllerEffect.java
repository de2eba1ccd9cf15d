package io.dure.controller.api;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.MetadataRecord;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** An action for the controller's host to run. The effects of a step are run in order. */
public sealed interface ControllerEffect {
  /**
   * Append these records to the metadata log as one atomic batch; each occupies one offset.
   *
   * @param baseOffset the required offset of the first record. If the log end offset differs, the
   *     controller's image does not match the log, and the controller must be deposed.
   */
  record Append(long baseOffset, List<MetadataRecord> records) implements ControllerEffect {
    public Append {
      records = List.copyOf(records);
    }
  }

  /**
   * Respond to a command once everything appended earlier is committed. If that can no longer
   * happen, no response is sent.
   */
  record Reply(long id, CommandResult commandResult) implements ControllerEffect {}

  /**
   * Request that a broker, possibly this one, reject all older epochs of these partitions. The
   * message may be lost or duplicated. A replica that knows a higher epoch responds with that
   * epoch.
   */
  record SendFence(NodeId to, int controllerEpoch, List<PartitionFence> fences)
      implements ControllerEffect {
    public SendFence {
      fences = List.copyOf(fences);
    }
  }

  /**
   * @param isPlanned whether the election replaces a working leader
   */
  record PartitionFence(PartitionId partition, int epoch, boolean isPlanned) {}

  /**
   * Run {@code work} on another thread, and pass the event that it returns to the controller. The
   * work reads only immutable values and may take seconds.
   */
  record Compute(Supplier<ControllerEvent.Computed> work) implements ControllerEffect {}

  /**
   * Once everything appended earlier is committed, record these changes in the audit log. No client
   * has requested them directly.
   */
  record Audit(String cause, List<String> changes) implements ControllerEffect {}

  /** Log that a broker is considered failed, because it has sent nothing for {@code timeoutMs}. */
  record BrokerSilent(NodeId node, long timeoutMs) implements ControllerEffect {}

  /** Log that elections are waiting up to {@code remainingMs} for replicas on these brokers. */
  record WaitsForReplicas(List<NodeId> missing, int partitions, long remainingMs)
      implements ControllerEffect {}

  /** Log that leaders were elected without the awaited replicas on these brokers. */
  record WaitExpired(List<NodeId> missing, int partitions) implements ControllerEffect {}

  /**
   * The registration of the process was rejected; the reason is intended for the broker's operator.
   */
  record RegistrationRejected(NodeId node, UUID process, String reason)
      implements ControllerEffect {}
}
