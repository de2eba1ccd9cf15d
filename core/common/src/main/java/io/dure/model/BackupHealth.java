package io.dure.model;

import io.dure.base.TopicId;
import io.dure.codec.Tag;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the controller knows about the objects of the cluster's backup.
 *
 * <p>A user does not receive the ranges of topics that it may not describe, but receives the
 * counts, because hiding them would report a damaged backup as healthy.
 *
 * @param checkedMs the time at which the last complete check of the keys began; empty until this
 *     controller has completed one, so that damage is unknown
 * @param checkProblem why the last check has failed, until one succeeds
 * @param damagedRanges the number of ranges of offsets that are neither repaired nor accepted
 * @param unreadableRanges those of them that consumers cannot read
 * @param damage the first of these ranges, beginning with the unreadable ones
 * @param otherLocations the other backups that the tiered records or the newest point still need
 * @param pendingPurges the IDs of the first purged topics that still have objects
 * @param purgeSinceMs the time since which this controller has seen one of these purges pending
 * @param missingPoints the number of restore points that have disappeared before the cluster
 *     deleted them
 */
public record BackupHealth(
    Optional<Long> checkedMs,
    Optional<BackupStatus.Problem> checkProblem,
    int damagedRanges,
    int unreadableRanges,
    List<Damage> damage,
    List<Location> otherLocations,
    List<TopicId> pendingPurges,
    Optional<Long> purgeSinceMs,
    @Tag(0) int missingPoints) {

  /**
   * Offsets whose objects are missing or damaged.
   *
   * @param topic the topic's name, or its ID if the cluster no longer has it
   * @param end the offset from which reading can continue
   * @param isUnreadable whether the store had the only copy. Otherwise only restore points are
   *     affected, and the cluster uploads the records that it still has again
   * @param cause a sentence that names the object
   */
  public record Damage(
      TopicId topicId,
      String topic,
      int partition,
      long from,
      long end,
      boolean isUnreadable,
      String cause) {
    /** Returns the name of the partition, such as {@code orders-0}. */
    public String partitionName() {
      return topic + "-" + partition;
    }
  }

  /**
   * A backup that must be kept until a point of the cluster has its records.
   *
   * @param bytes the size of the spans whose copies are not complete; 0 if only the point is
   *     missing
   */
  public record Location(String url, int partitions, long bytes) {}

  /** Returns the number of damaged ranges that {@link #damage} omits. */
  public int unlistedRanges() {
    return damagedRanges - damage.size();
  }

  /** Omits the ranges of other topics from the list. They are still counted. */
  public BackupHealth visibleFor(Predicate<String> topics) {
    return new BackupHealth(
        checkedMs,
        checkProblem,
        damagedRanges,
        unreadableRanges,
        damage.stream().filter(it -> topics.test(it.topic())).toList(),
        otherLocations,
        pendingPurges,
        purgeSinceMs,
        missingPoints);
  }
}
