package io.dure.log;

import io.dure.log.format.EpochHistory;
import io.dure.log.recovery.EpochFile;
import java.util.List;

/**
 * Keeps a log's {@link EpochFile} up to date. Confined to the log's event loop.
 *
 * <ul>
 *   <li>The file is written before the first batch of an epoch, and the next flush of the log
 *       includes it. Other appends and flushes do not touch it.
 *   <li>In the rare case that the replica has not yet durably adopted that epoch, the file is
 *       flushed before the batch is written. A crash therefore cannot leave a batch whose epoch is
 *       recorded in neither place, and recovery can treat such a batch as corrupt.
 *   <li>Entries for truncated or lost batches are removed durably before their offsets are reused.
 *       Otherwise the new batches would appear corrupt after a power loss.
 *   <li>A missing file is created only by an append. Until then, the epochs in the log have no
 *       checksum, and must not appear to have one.
 * </ul>
 */
final class EpochRecorder {
  private enum State {
    /** The log was opened or truncated, and the file has not been compared with it since. */
    UNKNOWN,
    CURRENT
  }

  private final LogState logState;
  private final RecoveryPointManager points;
  private State state = State.UNKNOWN;
  private int adoptedEpoch = -1;

  EpochRecorder(LogState logState, RecoveryPointManager points) {
    this.logState = logState;
    this.points = points;
  }

  /**
   * Schedules the file for the next flush if an epoch starts past the recovery point, because its
   * entry may exist only in the page cache.
   *
   * @param recoveryPointEnd the end offset (exclusive) of the data known to be durable
   */
  void onOpened(long recoveryPointEnd) {
    EpochHistory history = logState.history();
    if (!history.entries().isEmpty()
        && history.entries().getLast().start() >= recoveryPointEnd
        && logState.epochFile().exists()) {
      reconcile(history, history.lastEpoch());
    }
  }

  /** Called after the replica has durably adopted {@code epoch}. */
  void onAdopted(int epoch) {
    adoptedEpoch = epoch;
  }

  /** Called when the log is truncated or reset. */
  void onTruncated() {
    state = State.UNKNOWN;
  }

  /**
   * Must be called before writing batches that extend the log's epoch history to {@code extended}.
   */
  void beforeAppend(EpochHistory extended) {
    EpochHistory history = logState.history();
    switch (state) {
      case UNKNOWN -> reconcile(extended, extended.epochAt(history.end()));
      case CURRENT -> {
        if (extended.lastEpoch() != history.lastEpoch()) {
          write(extended);
        }
      }
    }
    int epoch = extended.lastEpoch();
    if (epoch != history.lastEpoch() && epoch > adoptedEpoch) {
      logState.epochFile().flush();
    }
  }

  /**
   * @param nextEpoch the lowest epoch that a batch at the log's end can have
   */
  private void reconcile(EpochHistory history, int nextEpoch) {
    EpochFile file = logState.epochFile();
    boolean obsolete =
        file.read()
            .map(List::getLast)
            .filter(last -> last.start() > logState.history().end() || last.epoch() > nextEpoch)
            .isPresent();
    boolean isNew = !file.exists();
    write(history);
    if (isNew) {
      points.markDirectoryDirty();
    } else if (obsolete) {
      file.flush();
    }
    state = State.CURRENT;
  }

  private void write(EpochHistory history) {
    logState.epochFile().write(history.entries());
    points.epochsWritten();
  }
}
