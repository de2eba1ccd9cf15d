package io.dure.log.recovery;

import io.dure.log.format.EpochHistory;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Determines whether recovery accepts the leader epoch of a batch past the recovery point, using
 * the log's {@link EpochFile}. Every flush of a batch of a new epoch includes that file, so the
 * file has the epoch of every batch that was flushed. It also has the epoch of every batch that was
 * written before the replica had durably adopted that epoch.
 *
 * <pre>
 * epoch of the batch    other evidence                         verdict
 * as recorded           -                                      VALID
 * lower than recorded   -                                      DAMAGED
 * higher than recorded  the file has a later entry             DAMAGED
 * higher than recorded  the next batch has a lower epoch       DAMAGED
 * higher than recorded  the replica has not adopted the epoch  DAMAGED
 * higher than recorded  none                                   UNCONFIRMED
 * not recorded          no valid file covers the offset        see {@link UnrecordedEpochs}
 * </pre>
 */
final class EpochCheck {
  enum Verdict {
    VALID,

    /**
     * The batch may have reached the disk before the epoch file, in a flush that never completed.
     * It is removed like a torn write.
     */
    UNCONFIRMED,

    DAMAGED
  }

  /**
   * A batch whose checksum and base offset have been verified.
   *
   * @param previousEpoch the epoch of the previous batch, or -1 if unknown
   * @param nextEpoch reads the epoch of the next batch; empty if no well-formed header follows
   */
  record Batch(long offset, int epoch, int previousEpoch, Supplier<OptionalInt> nextEpoch) {}

  private final EpochFile file;
  private final int adoptedEpoch;
  private final UnrecordedEpochs unrecorded;

  /**
   * Loaded when the first batch is checked; after a clean shutdown there are no batches to check.
   */
  private Optional<List<EpochHistory.Entry>> entries = Optional.empty();

  /** The number of entries that start at or before the last batch checked. */
  private int passed;

  /**
   * @param adoptedEpoch the newest epoch that the replica is known to have adopted, or -1
   */
  EpochCheck(EpochFile file, int adoptedEpoch) {
    this.file = file;
    this.adoptedEpoch = adoptedEpoch;
    this.unrecorded = new UnrecordedEpochs(adoptedEpoch);
  }

  /** Checks a batch. Batches must be checked in offset order. */
  Verdict check(Batch batch) {
    if (entries.isEmpty()) {
      entries = Optional.of(file.read().orElse(List.of()));
    }
    List<EpochHistory.Entry> recorded = entries.get();
    while (passed < recorded.size() && recorded.get(passed).start() <= batch.offset()) {
      passed++;
    }
    if (passed == 0) {
      return unrecorded.isPlausible(batch) ? Verdict.VALID : Verdict.DAMAGED;
    }
    // The recovery point is newer than the file if an earlier version of the file was restored.
    int expected = Math.max(batch.previousEpoch(), recorded.get(passed - 1).epoch());
    if (batch.epoch() == expected) {
      return Verdict.VALID;
    }
    boolean contradicted =
        batch.epoch() < expected
            || passed < recorded.size()
            || batch.epoch() > adoptedEpoch
            || batch.nextEpoch().get().orElse(batch.epoch()) < batch.epoch();
    return contradicted ? Verdict.DAMAGED : Verdict.UNCONFIRMED;
  }
}
