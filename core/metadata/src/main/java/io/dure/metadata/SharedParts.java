package io.dure.metadata;

import java.util.HashMap;
import java.util.Map;

/**
 * Interns the equal parts of the partitions that one batch of records changes. Thousands of
 * partitions have the same few replica lists and leaders, which would otherwise dominate their
 * memory usage.
 */
final class SharedParts {
  private final Map<Object, Object> known = new HashMap<>();

  /** Returns an equal partition built from interned parts. */
  PartitionImage intern(PartitionImage partition) {
    return new PartitionImage(
        partition.id(),
        canonical(partition.replicas()),
        partition.commitQuorum(),
        canonical(partition.soleVoter()),
        partition.epoch(),
        canonical(partition.leader()),
        canonical(partition.leaderIncarnation()),
        canonical(partition.reportedInSync()),
        partition.earlier(),
        partition.target(),
        partition.manuallyAssigned(),
        partition.requestedReplicationFactor(),
        partition.logStart());
  }

  @SuppressWarnings("unchecked") // equal parts have the same type
  private <T> T canonical(T part) {
    return (T) known.computeIfAbsent(part, itself -> itself);
  }
}
