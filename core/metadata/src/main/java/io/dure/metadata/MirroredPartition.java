package io.dure.metadata;

import io.dure.codec.Tag;
import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import java.util.Optional;

/**
 * The state that the leaders of a mirrored partition need in addition to its log. It changes
 * rarely: when copying begins or ends, when the source's leader epoch changes, and at intervals for
 * compacted topics.
 *
 * @param version increases by one with each change. A leader's change is accepted only if it is
 *     based on the current version
 * @param origin the source's log start offset when copying began or last skipped deleted records;
 *     empty if copying has yet to begin there
 * @param completeAtMs a wall-clock time such that the copy has every record that the source had
 *     committed by then, or else the time at which copying began; -1 before that
 */
public record MirroredPartition(
    long version,
    Optional<Long> origin,
    SourceEpochs epochs,
    long completeAtMs,
    Optional<CopyStop> stop,
    Optional<CopySeal> seal,
    @Tag(1) Optional<Skipped> skipped) {

  /** The state of a partition that has no record in the metadata log. */
  public static final MirroredPartition INITIAL =
      new MirroredPartition(
          0,
          Optional.empty(),
          SourceEpochs.NONE,
          -1,
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /**
   * The source's leader epochs at the end of the copy, whose batches carry this cluster's epochs.
   * Two suffice, because a change is recorded while the whole log is committed, and before the
   * first batch of the new epoch is appended.
   *
   * @param offset the log end offset when the change was recorded
   */
  public record SourceEpochs(int before, long offset, int after) {
    public static final SourceEpochs NONE = new SourceEpochs(-1, 0, -1);

    /** Returns the source's epoch of the last batch of a log that ends at {@code end}, or -1. */
    public int lastAt(long end) {
      return end > offset ? after : before;
    }
  }

  /**
   * The offsets that the source deleted before they were copied, and that no operator has skipped.
   *
   * @param offsets their total number
   * @param lastEnd the end (exclusive) of the last range
   */
  public record Skipped(long offsets, long lastFrom, long lastEnd) {}

  /** Returns the seal if it was recorded in the given step of the mirror. */
  public Optional<CopySeal> sealIn(long step) {
    return seal.filter(it -> it.step() == step);
  }

  // Each of the following methods returns the next version.

  /** Begins to copy at {@code start}. A copy that had begun earlier skips the offsets before it. */
  public MirroredPartition begun(long start, long logEnd, SourceEpochs first, long wallMs) {
    long before = skipped.map(Skipped::offsets).orElse(0L);
    Optional<Skipped> total =
        origin
            .map(it -> Math.max(it, logEnd))
            .map(from -> new Skipped(before + start - from, from, start))
            .or(() -> skipped);
    return new MirroredPartition(version + 1, Optional.of(start), first, wallMs, stop, seal, total);
  }

  public MirroredPartition with(SourceEpochs next) {
    return new MirroredPartition(version + 1, origin, next, completeAtMs, stop, seal, skipped);
  }

  public MirroredPartition completeAt(long wallMs) {
    return new MirroredPartition(version + 1, origin, epochs, wallMs, stop, seal, skipped);
  }

  public MirroredPartition with(CopyStop reason) {
    return new MirroredPartition(
        version + 1, origin, epochs, completeAtMs, Optional.of(reason), seal, skipped);
  }

  public MirroredPartition with(CopySeal next) {
    return new MirroredPartition(
        version + 1, origin, epochs, completeAtMs, stop, Optional.of(next), skipped);
  }

  /** Clears the stop. With {@code skipDeleted}, copying begins again at the source's start. */
  public MirroredPartition resumed(boolean skipDeleted) {
    return new MirroredPartition(
        version + 1,
        skipDeleted ? Optional.empty() : origin,
        epochs,
        completeAtMs,
        Optional.empty(),
        seal,
        skipped);
  }
}
