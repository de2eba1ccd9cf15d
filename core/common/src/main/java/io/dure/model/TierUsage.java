package io.dure.model;

import io.dure.codec.Tag;
import java.util.Collection;
import java.util.Optional;

/**
 * Where the records of one or more tiered partitions are, as their leaders report it.
 *
 * @param localBytes the size of the leaders' replicas
 * @param remoteBytes the size of the records that are verified in a bucket and may leave the disks
 * @param uploadLagMs the age of the oldest record that is not uploaded, by its timestamp; 0 if all
 *     are uploaded, and empty if it is unknown
 * @param problem why records could not be verified, expired or read in the last minute
 * @param lost the offsets that cannot be read, if the problem is a missing or damaged object. A
 *     total has none
 */
public record TierUsage(
    long localBytes,
    long remoteBytes,
    Optional<Long> uploadLagMs,
    Optional<String> problem,
    @Tag(0) Optional<Lost> lost) {
  /**
   * @param from the first offset (inclusive)
   * @param end the offset from which reading can continue
   */
  public record Lost(long from, long end) {
    public boolean contains(long offset) {
      return from <= offset && offset < end;
    }
  }

  /** Returns the total sizes, the highest age and the first problem. */
  public static TierUsage total(Collection<TierUsage> all) {
    return all.stream()
        .reduce(
            new TierUsage(0, 0, Optional.of(0L), Optional.empty(), Optional.empty()),
            TierUsage::plus);
  }

  /** Omits the cause of a problem, which names the store and is not for every user of a topic. */
  public TierUsage withoutCause() {
    String effect =
        lost.map(it ->
                "The offsets from %d to %d cannot be read; the records continue at offset %d."
                    .formatted(it.from(), it.end() - 1, it.end()))
            .orElse("The store has failed.");
    String text = effect + " An administrator can see the cause.";
    return new TierUsage(localBytes, remoteBytes, uploadLagMs, problem.map(_ -> text), lost);
  }

  private TierUsage plus(TierUsage other) {
    return new TierUsage(
        localBytes + other.localBytes,
        remoteBytes + other.remoteBytes,
        uploadLagMs.flatMap(own -> other.uploadLagMs.map(its -> Math.max(own, its))),
        problem.or(other::problem),
        Optional.empty());
  }
}
