package io.dure.log.recovery;

/**
 * Validates the leader epochs of batches that no {@link EpochFile} covers, because they were
 * written at storage version 0 or the file was lost. Such an epoch cannot be verified, so it is
 * accepted if it is plausible.
 *
 * @param adoptedEpoch the latest epoch that the replica is known to have adopted, or -1
 */
record UnrecordedEpochs(int adoptedEpoch) {
  /**
   * The maximum amount by which a batch's epoch may exceed the adopted epoch. It is larger than the
   * number of leader changes that a single power loss can erase.
   */
  private static final long MAX_EPOCHS_AHEAD = 1_000;

  boolean isPlausible(EpochCheck.Batch batch) {
    return batch.epoch() >= batch.previousEpoch()
        && (adoptedEpoch < 0 || batch.epoch() <= adoptedEpoch + MAX_EPOCHS_AHEAD)
        && !isContradicted(batch);
  }

  /**
   * Returns whether the batch starts an epoch and the next batch has an earlier epoch that is
   * consistent with the preceding log. Either batch may be the corrupt one.
   */
  private static boolean isContradicted(EpochCheck.Batch batch) {
    if (batch.epoch() == batch.previousEpoch()) {
      return false;
    }
    int next = batch.nextEpoch().get().orElse(batch.epoch());
    return next >= batch.previousEpoch() && next < batch.epoch();
  }
}
