package io.dure.balance;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import java.util.List;

/**
 * A change of one partition's replicas. Both lists are in preference order.
 *
 * @param topic the name of the topic
 * @param bytes bytes to copy, as far as the partition's size is known
 * @param reasons at least one, in the order in which they came up
 */
public record Move(
    String topic,
    PartitionId partition,
    List<NodeId> from,
    List<NodeId> to,
    long bytes,
    List<Reason> reasons) {
  public Move {
    from = List.copyOf(from);
    to = List.copyOf(to);
    reasons = List.copyOf(reasons);
  }

  /** The brokers that get a replica. */
  public List<NodeId> added() {
    return to.stream().filter(node -> !from.contains(node)).toList();
  }

  /** The brokers that lose their replica. */
  public List<NodeId> dropped() {
    return from.stream().filter(node -> !to.contains(node)).toList();
  }
}
