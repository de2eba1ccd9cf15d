package io.dure.balance;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.DiskLimits;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The disk space that a plan may use.
 *
 * @param sizes the current sizes of the partitions, whereas those of a layout may be older
 * @param incoming the bytes that each broker has yet to receive
 * @param shedTo the size to which overfull brokers must reduce their replicas
 */
public record Space(
    DiskLimits limits,
    ToLongFunction<PartitionId> sizes,
    Map<NodeId, Long> incoming,
    Map<NodeId, Long> shedTo) {
  public static final Space UNLIMITED = new Space(DiskLimits.NONE, _ -> 0, Map.of(), Map.of());
}
