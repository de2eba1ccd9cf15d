package io.dure.model;

import io.dure.base.NodeId;
import io.dure.codec.Tag;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The state of a cluster's backup, according to its controller. Times are from the controller's
 * wall clock.
 *
 * @param requestedMs the last request for a point in this term of the controller, or 0
 * @param url the cluster's own backup; empty if the controller has no {@code backup.url}
 * @param isKnown whether the controller has read the list of points yet
 * @param oldestMs the time of the oldest point, if there is one
 * @param attempt the point that is being taken
 * @param problem why the last attempt to take a point has failed, until one succeeds
 * @param expiryProblem why expired or purged objects could not be deleted
 * @param restore the current or most recent restore into this cluster
 * @param settingNotices the settings that differ between the nodes, each with its remedy
 * @param health empty without a {@code backup.url}
 */
public record BackupStatus(
    NodeId controller,
    long nowMs,
    long requestedMs,
    Optional<String> url,
    long intervalMs,
    long retentionMs,
    boolean isKnown,
    int points,
    Optional<Long> oldestMs,
    Optional<Point> newest,
    Optional<Attempt> attempt,
    Optional<Problem> problem,
    Optional<Problem> expiryProblem,
    Optional<Restore> restore,
    @Tag(0) List<String> settingNotices,
    @Tag(1) Optional<BackupHealth> health) {
  /** Returns the status for a user who may describe only these topics. */
  public BackupStatus visibleFor(Predicate<String> topics) {
    return new BackupStatus(
        controller,
        nowMs,
        requestedMs,
        url,
        intervalMs,
        retentionMs,
        isKnown,
        points,
        oldestMs,
        newest,
        attempt,
        problem,
        expiryProblem,
        restore,
        settingNotices,
        health.map(it -> it.visibleFor(topics)));
  }

  /**
   * @param holdMs the longest time for which a coordinator held commits
   * @param notices what the point omits
   * @param unavailableTopics the number of topics that it omits because a partition was unavailable
   */
  public record Point(
      String name, long timeMs, long holdMs, List<String> notices, @Tag(0) int unavailableTopics) {}

  /**
   * @param pendingBytes an estimate of what has yet to be uploaded
   */
  public record Attempt(long startedMs, int pendingPartitions, long pendingBytes) {}

  /**
   * @param text a sentence with the cause and the remedy
   * @param isPermanent whether retries will fail until an operator acts
   * @param sinceMs the time of the first consecutive failure
   * @param attemptMs the time at which the last failed attempt began
   */
  public record Problem(String text, boolean isPermanent, long sinceMs, long attemptMs) {}

  public enum Phase {
    RUNNING,
    FINISHED,
    CANCELED
  }

  /**
   * @param progress present while the restore runs, once the controller has read its point
   * @param gaps the offsets that an operator has allowed the restore to omit
   * @param unacceptedGaps the first gaps at which the running restore waits
   */
  public record Restore(
      UUID id,
      PointRef from,
      RestoreOptions options,
      Phase phase,
      List<String> notices,
      Optional<Progress> progress,
      Optional<Problem> problem,
      @Tag(0) List<RestoreGap> gaps,
      @Tag(1) List<RestoreGap.Found> unacceptedGaps) {}

  /** Offsets are counted from each partition's log start offset. */
  public record Progress(
      int topics,
      int partitions,
      int completePartitions,
      long offsets,
      long copiedOffsets,
      boolean groupsComplete) {}
}
