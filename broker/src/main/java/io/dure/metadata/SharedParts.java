package io.dure.metadata;

import java.util.HashMap;
import java.util.Map;

/**
 * Lets the partitions that one batch of records changes share their equal parts. Thousands of them
 * have the same few lists of replicas and leaders, which would take more memory than the rest.
 */
final class SharedParts {
  private final Map<Object, Object> known = new HashMap<>();

  /** An equal partition, made of the parts that were seen first. */
  PartitionImage in(PartitionImage partition) {
    return new PartitionImage(
        partition.id(),
        first(partition.replicas()),
        partition.commitQuorum(),
        partition.epoch(),
        first(partition.leader()),
        first(partition.leaderIncarnation()),
        first(partition.inSync()),
        partition.earlier(),
        partition.target(),
        partition.placedByHand(),
        partition.askedCopies(),
        partition.logStart());
  }

  @SuppressWarnings("unchecked") // equal parts are of the same kind
  private <T> T first(T part) {
    return (T) known.computeIfAbsent(part, itself -> itself);
  }
}
