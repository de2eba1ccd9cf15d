package io.dure.sim.node;

import io.dure.sim.Invariant;
import java.util.List;

/** The conditions that must always be true for complete nodes. */
final class NodeInvariants {
  private NodeInvariants() {}

  static List<Invariant<NodeFact>> all(CommittedLogs committed, DurabilityChecker durability) {
    return List.of(
        new ReplicationInvariants.OneLeaderPerEpoch(),
        new ReplicationInvariants.LeaderCompleteness(committed),
        new ReplicationInvariants.HighWatermarkIsMonotonic(),
        new ReplicationInvariants.CommittedIsNeverTruncated(),
        new DurabilityInvariants.TruncatedNeverReappears(durability),
        new DurabilityInvariants.LossRequiresDamage(),
        new DurabilityInvariants.JoinsWithFlushedRecords(),
        new DurabilityInvariants.CommittedIsDurableOnQuorum(durability),
        new ReplicationInvariants.CommittedNeverChanges(committed),
        new ReplicationInvariants.OffsetsWithoutGaps(committed),
        new ClientInvariants.ProducersInOrder(committed),
        new ClientInvariants.AcknowledgedIsCommitted(committed),
        new ClientInvariants.ReadIsCommitted(committed),
        new ClientInvariants.DeletedStaysDeleted(),
        new ReplicationInvariants.DroppedWasCommitted(committed),
        new ClientInvariants.EndOffsetIsMonotonic(),
        new ClientInvariants.AcknowledgedAclsAreEnforced());
  }
}
