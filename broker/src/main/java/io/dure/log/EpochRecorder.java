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
 *   <li>If the replica has not durably adopted that epoch yet, which is rare, the file is flushed
 *       before the batch is written. So a crash cannot leave a batch whose epoch is in neither
 *       place, and recovery knows such a batch to be damaged.
 *   <li>Entries of batches that were truncated or lost are removed durably before other batches
 *       take their offsets. After a power cut they would make these batches look damaged.
 *   <li>The file is created at storage version 1. Once it exists it is maintained whatever the
 *       settings say, because a log may be opened before the version is known.
 * </ul>
 */
final class EpochRecorder {
  private enum State {
    /** The log was opened or truncated, and the file has not been compared with it since. */
    UNKNOWN,
    ABSENT,
    CURRENT
  }

  private final LogState body;
  private final RecoveryPointManager points;
  private State state = State.UNKNOWN;
  private int adoptedEpoch = -1;

  EpochRecorder(LogState body, RecoveryPointManager points) {
    this.body = body;
    this.points = points;
  }

  /**
   * Has the next flush include the file if an epoch starts past the recovery point: its entry may
   * exist only in the page cache.
   *
   * @param recoveryPointEnd the end (exclusive) of what was known to be durable
   */
  void onOpened(long recoveryPointEnd) {
    EpochHistory history = body.history();
    if (!history.entries().isEmpty() && history.entries().getLast().start() >= recoveryPointEnd) {
      reconcile(history, history.lastEpoch());
    }
  }

  /** The replica has durably adopted {@code epoch}. */
  void onAdopted(int epoch) {
    adoptedEpoch = epoch;
  }

  /** The log was truncated or reset. */
  void onTruncated() {
    state = State.UNKNOWN;
  }

  /** To be called before batches are written that extend the log's history to {@code extended}. */
  void beforeAppend(EpochHistory extended) {
    EpochHistory history = body.history();
    switch (state) {
      case UNKNOWN -> reconcile(extended, extended.epochAt(history.end()));
      case ABSENT -> createIfEnabled(extended);
      case CURRENT -> {
        if (extended.lastEpoch() != history.lastEpoch()) {
          write(extended);
        }
      }
    }
    int epoch = extended.lastEpoch();
    if (state == State.CURRENT && epoch != history.lastEpoch() && epoch > adoptedEpoch) {
      body.epochFile().flush();
    }
  }

  /**
   * @param nextEpoch the lowest epoch that a batch at the log's end can have
   */
  private void reconcile(EpochHistory history, int nextEpoch) {
    EpochFile file = body.epochFile();
    boolean obsolete =
        file.read()
            .map(List::getLast)
            .filter(last -> last.start() > body.history().end() || last.epoch() > nextEpoch)
            .isPresent();
    if (!file.exists()) {
      state = State.ABSENT;
      createIfEnabled(history);
      return;
    }
    write(history);
    if (obsolete) {
      file.flush();
    }
    state = State.CURRENT;
  }

  private void createIfEnabled(EpochHistory history) {
    if (body.settings().recordsEpochs()) {
      write(history);
      points.newNames();
      state = State.CURRENT;
    }
  }

  private void write(EpochHistory history) {
    body.epochFile().write(history.entries());
    points.epochsWritten();
  }
}
