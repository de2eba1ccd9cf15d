package io.dure.mirror.core;

import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.model.MirrorFinding;
import io.dure.rpc.CopyProgress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Everything on which {@link Promotion} bases a decision. Times are monotonic.
 *
 * @param mirror a mirror with a promotion or failover in progress
 * @param sinceMs the time since which the coordinator has known this state of the mirror
 * @param notBeforeMs the earliest time at which the partitions may be sealed again
 * @param partitions the partitions that the switch covers
 */
public record SwitchReadings(
    MirrorImage mirror,
    long sinceMs,
    long notBeforeMs,
    List<Partition> partitions,
    Map<Subject, Reading> readings) {

  /** The things that the coordinator reads. Some readings also copy what they have read. */
  public enum Subject {
    /** The source's topics, from any broker. */
    METADATA,
    /** One ordinary pass over topics, ACLs, group offsets and the leaders' progress. */
    PASS,
    /** The last records of each partition, on both clusters. */
    TAILS,
    /** The progress and the findings of the leaders. */
    LEADERS,
    /** All topic settings and ACLs, which are copied. */
    SETTINGS,
    GROUPS,
    /** The results of storing the offsets of {@link #GROUPS} in this cluster. */
    OFFSETS,
    /** The source's topics, from every broker. */
    BROKERS,
    /** The source's changes since {@link #GROUPS}, and the offsets that differ in this cluster. */
    GROUPS_AGAIN,
    /** The {@link SourceRange} of each partition. */
    RANGES
  }

  /** A reading that ended at {@code atMs}. What could not be read is among its findings. */
  public record Reading(long atMs, List<MirrorFinding> findings) {}

  /**
   * A partition on both clusters.
   *
   * @param progress empty unless its leader has responded
   */
  public record Partition(
      String topic,
      int index,
      boolean hasLeader,
      MirroredPartition state,
      Optional<CopyProgress> progress,
      OnSource source) {}

  /** A partition on the source. */
  public sealed interface OnSource {
    record Unknown(String reason) implements OnSource {}

    record Known(SourceRange range, QuietPeriod.State activity) implements OnSource {}
  }
}
