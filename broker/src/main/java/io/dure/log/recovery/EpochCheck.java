package io.dure.log.recovery;

import io.dure.log.format.EpochHistory;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Decides whether recovery accepts the leader epoch of a batch past the recovery point, by the
 * log's {@link EpochFile}. Every flush of a batch of a new epoch includes that file, so the file
 * has the epoch of every batch that was flushed. It also has the epoch of every batch that was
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
     * The batch may have reached the disk before the file did, in a flush that never finished. It
     * is removed like a torn write.
     */
    UNCONFIRMED,

    DAMAGED
  }

  /**
   * A batch whose checksum and base offset are verified.
   *
   * @param previousEpoch the epoch of the batch before it, or -1 if that is not known
   * @param nextEpoch reads the epoch of the next batch; empty if no well-formed header follows
   */
  record Batch(long offset, int epoch, int previousEpoch, Supplier<OptionalInt> nextEpoch) {}

  private final EpochFile file;
  private final int adoptedEpoch;
  private final UnrecordedEpochs unrecorded;

  /** Read for the first batch: after a clean shutdown there is none. */
  private Optional<List<EpochHistory.Entry>> entries = Optional.empty();

  /** How many entries start at or before the last batch that was checked. */
  private int passed;

  /**
   * @param adoptedEpoch the newest epoch that the replica is known to have adopted, or -1
   */
  EpochCheck(EpochFile file, int adoptedEpoch) {
    this.file = file;
    this.adoptedEpoch = adoptedEpoch;
    this.unrecorded = new UnrecordedEpochs(adoptedEpoch);
  }

  /** Batches must be checked in the order of their offsets. */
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
