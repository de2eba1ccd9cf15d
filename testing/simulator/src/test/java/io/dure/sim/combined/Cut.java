package io.dure.sim.combined;

import java.util.Map;
import java.util.Objects;

/**
 * What a restore, promotion or failover promises to take to the next cluster.
 *
 * @param ends the offset (exclusive) up to which each partition has been copied
 * @param sinceNs everything that was confirmed before this time has been copied
 * @param untilNs nothing that was requested after this time has been copied
 * @param isConsistent whether transactions are whole, and the outputs match the positions of groups
 */
record Cut(Map<Partition, Long> ends, long sinceNs, long untilNs, boolean isConsistent) {
  long endOf(Partition partition) {
    return Objects.requireNonNull(ends.get(partition));
  }
}
