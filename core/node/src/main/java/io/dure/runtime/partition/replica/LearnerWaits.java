package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds back the new replicas of tiered partitions while tiered storage takes the uploaded records
 * off the disks, so that they copy only the rest. Accessed only from the partitions' event loop.
 *
 * <p>A wait only saves bytes, and no record depends on it: the local start offset moves by the
 * usual rules, and a replica that is behind it starts again there. A reassignment waits at most
 * once under each leader.
 */
public final class LearnerWaits {
  /** A wait ends after this time without progress, so that a store that hangs stops no repair. */
  static final long PATIENCE_MS = 30_000;

  /** A smaller log is copied faster than it is read back, unless its segments are smaller too. */
  private static final long MIN_LOG_BYTES = 16L << 20;

  /**
   * @param target the instance in the image, which identifies the reassignment
   */
  private record Wait(List<NodeId> target, long untilMs) {}

  private final Clock clock;
  private final Map<PartitionId, Wait> waits = new HashMap<>(0);

  LearnerWaits(Clock clock) {
    this.clock = clock;
  }

  /** Returns whether a learner that needs the records from this offset must wait for now. */
  boolean holds(PartitionImage partition, PartitionLog log, long from, ClusterImage image) {
    if (from > log.startOffset()) {
      return false;
    }
    Wait known = waits.get(partition.id());
    if ((known == null || !Identity.same(known.target, partition.target()))
        && log.sizeBytes() >= Math.min(MIN_LOG_BYTES, log.settings().segmentBytes())
        && offloads(partition.id(), image)) {
      waits.put(partition.id(), new Wait(partition.target(), clock.nowMs() + PATIENCE_MS));
    }
    return isWaiting(partition);
  }

  private static boolean offloads(PartitionId id, ClusterImage image) {
    return image.forClients().topic(id.topic()).filter(TopicImage::isTiered).isPresent()
        && image.backup().restoring(id.topic()).isEmpty();
  }

  public boolean isWaiting(PartitionImage partition) {
    Wait wait = waits.get(partition.id());
    return wait != null
        && Identity.same(wait.target, partition.target())
        && clock.nowMs() < wait.untilMs;
  }

  /** Prolongs a wait, because records have left the disks. */
  public void onOffloaded(PartitionImage partition) {
    if (isWaiting(partition)) {
      waits.put(partition.id(), new Wait(partition.target(), clock.nowMs() + PATIENCE_MS));
    }
  }

  public void end(PartitionId partition) {
    waits.computeIfPresent(partition, (_, wait) -> new Wait(wait.target, Long.MIN_VALUE));
  }

  void forget(PartitionId partition) {
    waits.remove(partition);
  }
}
