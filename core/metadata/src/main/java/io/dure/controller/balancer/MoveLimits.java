package io.dure.controller.balancer;

import io.dure.balance.Move;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the copies to and from each broker. A broker has a window of {@link #WINDOW_BYTES}, and
 * {@code balance.moves.per.broker} slots for the copies that do not fit in it. Hundreds of small
 * partitions therefore move at once, and they never keep a large one waiting.
 *
 * <p>A copy counts until its partition has switched, so slow switches also slow the copies. It does
 * not count while it waits for a replica that is offline or lags, which may take long.
 *
 * <p>Created off the event loop, and then confined to it.
 */
final class MoveLimits {
  static final long WINDOW_BYTES = 256L << 20;

  /** What a copy counts for at least, because each creates a replica and needs an election. */
  static final long MIN_COPY_BYTES = 1L << 20;

  /** A copy whose size is not reported needs a slot. */
  private static final long UNKNOWN_BYTES = WINDOW_BYTES + 1;

  private static final class Usage {
    long windowBytes;
    int slots;

    boolean fitsWindow(long bytes) {
      return windowBytes + bytes <= WINDOW_BYTES;
    }
  }

  /** What one copy has taken from one broker. */
  private record Charge(Usage broker, long windowBytes, int slots) {}

  private final int slotsPerBroker;
  private final Map<NodeId, Usage> brokers = new HashMap<>();
  private final Map<PartitionId, List<Charge>> charges = new HashMap<>();

  MoveLimits(int slotsPerBroker) {
    this.slotsPerBroker = slotsPerBroker;
  }

  /** Replaces what the partition counts for by its reassignment in progress, if it has one. */
  void update(PartitionImage partition, ClusterImage image, ReportedLoads loads) {
    release(partition.id());
    for (NodeId learner : partition.learners()) {
      if (partition.isTargetReady(image)) {
        charge(partition, learner, MIN_COPY_BYTES);
      } else if (image.isLive(learner) && !partition.inSync().contains(learner)) {
        charge(partition, learner, bytes(partition, learner, loads));
      }
    }
  }

  /** Returns whether a move may start. One that copies nothing always may. */
  boolean hasRoom(Move move, PartitionImage partition, ReportedLoads loads) {
    for (NodeId node : move.to()) {
      if (!partition.hasMember(node)) {
        long bytes = bytes(partition, node, loads);
        if (!hasRoom(node, bytes) || !hasRoom(partition.leader().orElse(node), bytes)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Counts a move until the image has it. */
  void add(Move move, PartitionImage partition, ReportedLoads loads) {
    for (NodeId node : move.to()) {
      if (!partition.hasMember(node)) {
        charge(partition, node, bytes(partition, node, loads));
      }
    }
  }

  private static long bytes(PartitionImage partition, NodeId learner, ReportedLoads loads) {
    return loads.has(partition.id())
        ? Math.max(MIN_COPY_BYTES, loads.bytesToCopy(partition, learner))
        : UNKNOWN_BYTES;
  }

  private boolean hasRoom(NodeId node, long bytes) {
    Usage usage = usageOf(node);
    return usage.fitsWindow(bytes) || usage.slots < slotsPerBroker;
  }

  private void charge(PartitionImage partition, NodeId learner, long bytes) {
    List<Charge> taken = charges.computeIfAbsent(partition.id(), _ -> new ArrayList<>(2));
    taken.add(take(usageOf(learner), bytes));
    partition.leader().ifPresent(leader -> taken.add(take(usageOf(leader), bytes)));
  }

  private static Charge take(Usage usage, long bytes) {
    var charge = usage.fitsWindow(bytes) ? new Charge(usage, bytes, 0) : new Charge(usage, 0, 1);
    usage.windowBytes += charge.windowBytes;
    usage.slots += charge.slots;
    return charge;
  }

  private void release(PartitionId partition) {
    for (Charge charge : charges.getOrDefault(partition, List.of())) {
      charge.broker.windowBytes -= charge.windowBytes;
      charge.broker.slots -= charge.slots;
    }
    charges.remove(partition);
  }

  private Usage usageOf(NodeId node) {
    return brokers.computeIfAbsent(node, _ -> new Usage());
  }
}
