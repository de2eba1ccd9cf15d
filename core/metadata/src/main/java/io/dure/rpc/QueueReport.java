package io.dure.rpc;

import io.dure.base.NodeId;
import io.dure.codec.Tag;
import java.util.List;
import java.util.Optional;

/**
 * The state of a share group's partitions, sorted by topic and index.
 *
 * @param deadLetterTopic the group's dead-letter topic
 * @param wallMs the broker's time, for comparison with {@link ShareSummary#nextDueMs}
 */
public record QueueReport(
    String groupId, List<Partition> partitions, Optional<String> deadLetterTopic, long wallMs) {

  /**
   * One share-partition.
   *
   * @param logEnd the high watermark; empty if the leader did not respond
   * @param status empty if the partition has no start offset yet. If the leader has not loaded the
   *     share-partition, it contains the stored summary and no holders
   * @param isLoaded whether the leader has loaded the share-partition
   * @param loadProblem why the leader cannot load it, with the remedy
   * @param oldestWaitingMs the longest time for which a record has been due without being held; 0
   *     if none is, and empty if that is unknown or was not requested
   */
  public record Partition(
      String topic,
      int index,
      Optional<NodeId> leader,
      Optional<Long> logEnd,
      Optional<ShareStatus> status,
      boolean isLoaded,
      @Tag(0) Optional<String> loadProblem,
      @Tag(1) Optional<Long> oldestWaitingMs) {
    public Partition(
        String topic,
        int index,
        Optional<NodeId> leader,
        Optional<Long> logEnd,
        Optional<ShareStatus> status,
        boolean isLoaded,
        Optional<String> loadProblem) {
      this(topic, index, leader, logEnd, status, isLoaded, loadProblem, Optional.empty());
    }

    public Partition withOldestWaitingMs(Optional<Long> ms) {
      return new Partition(topic, index, leader, logEnd, status, isLoaded, loadProblem, ms);
    }

    /** Returns why records cannot be delivered or dead letters cannot be written. */
    public Optional<String> problem() {
      return loadProblem.or(() -> status.flatMap(ShareStatus::problem));
    }

    /** Returns the number of offsets that are not completed, or empty if that is unknown. */
    public Optional<Long> lag() {
      return logEnd.flatMap(end -> status.map(it -> it.summary().lag(end)));
    }
  }
}
