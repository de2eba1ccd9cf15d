package io.dure.log.recovery;

/**
 * Judges the leader epochs of batches that no {@link EpochFile} covers: those written at storage
 * version 0, and those whose file was lost. Nothing proves such an epoch, so it is accepted if it
 * is plausible.
 *
 * @param adoptedEpoch the newest epoch that the replica is known to have adopted, or -1
 */
record UnrecordedEpochs(int adoptedEpoch) {
  /**
   * How far the epoch of a batch may be above the adopted one: more leader changes than one power
   * cut can erase.
   */
  private static final long MAX_EPOCHS_AHEAD = 1_000;

  boolean isPlausible(EpochCheck.Batch batch) {
    return batch.epoch() >= batch.previousEpoch()
        && (adoptedEpoch < 0 || batch.epoch() <= adoptedEpoch + MAX_EPOCHS_AHEAD)
        && !isContradicted(batch);
  }

  /**
   * Whether the batch starts an epoch, and the next one has an earlier epoch that fits the log
   * before both. Either of the two may be the damaged one.
   */
  private static boolean isContradicted(EpochCheck.Batch batch) {
    if (batch.epoch() == batch.previousEpoch()) {
      return false;
    }
    int next = batch.nextEpoch().get().orElse(batch.epoch());
    return next >= batch.previousEpoch() && next < batch.epoch();
  }
}
