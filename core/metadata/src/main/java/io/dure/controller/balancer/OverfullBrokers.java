package io.dure.controller.balancer;

import io.dure.base.NodeId;
import io.dure.metadata.DiskLimits;
import io.dure.metadata.DiskLimits.Mark;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which brokers shed replicas, and how much. A broker begins when two checks in a row find
 * it above {@link Mark#OVERFULL}, and continues down to {@link Mark#BALANCE}.
 */
final class OverfullBrokers {
  /**
   * A disk after the reassignments in progress.
   *
   * @param limitBytes the size of the broker's replicas at which it would be at {@link
   *     Mark#BALANCE}
   */
  record Reading(boolean isOverfull, long assignedBytes, long limitBytes) {}

  private Map<NodeId, Reading> previous = Map.of();
  private Map<NodeId, Long> shedTo = Map.of();

  static Map<NodeId, Reading> read(DiskLimits disks, BrokerBytes bytes) {
    Map<NodeId, Reading> readings = new HashMap<>();
    if (disks.hasSeparateDisks()) {
      for (NodeId node : disks.reports().keySet()) {
        long freed = disks.onVolumeOf(node, bytes.outgoing);
        long assigned = bytes.assigned.getOrDefault(node, 0L);
        long room = (disks.room(node, Mark.BALANCE) + freed) / disks.sharers(node).size();
        readings.put(
            node,
            new Reading(disks.room(node, Mark.OVERFULL) + freed < 0, assigned, assigned + room));
      }
    }
    return readings;
  }

  Map<NodeId, Long> shedTo() {
    return shedTo;
  }

  void onChecked(Map<NodeId, Reading> readings) {
    Map<NodeId, Long> next = new HashMap<>();
    readings.forEach((node, now) -> {
      Reading before = previous.get(node);
      if (before != null && (shedTo.containsKey(node) || (before.isOverfull && now.isOverfull))) {
        // Files are freed some time after their move, which makes a single reading too low.
        long limit = Math.max(now.limitBytes, shedTo.getOrDefault(node, before.limitBytes));
        if (now.assignedBytes > limit) {
          next.put(node, limit);
        }
      }
    });
    previous = readings;
    shedTo = next;
  }
}
