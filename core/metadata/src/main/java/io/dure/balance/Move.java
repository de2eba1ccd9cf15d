package io.dure.balance;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import java.util.List;

/**
 * A change of one partition's replicas. Both lists are in preference order.
 *
 * @param topic the name of the topic
 * @param bytes the number of bytes to copy, if the partition's size is known
 * @param reasons at least one reason, in the order in which they arose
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

  /** Returns the brokers that gain a replica. */
  public List<NodeId> added() {
    return to.stream().filter(node -> !from.contains(node)).toList();
  }
}
