package io.dure.log;

import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerState;
import io.dure.log.producer.ProducerTable;
import java.nio.ByteBuffer;

/**
 * The rules that keep replicas consistent when compaction <em>purges</em>, that is, removes expired
 * tombstones and transaction markers. A log that combined its own older records with the purged
 * records of another replica would contain a value without its tombstone, or a transaction without
 * its marker. Confined to the log's event loop.
 *
 * <ul>
 *   <li>A replica purges only below the offset up to which all replicas have compacted ({@link
 *       #limit}), so a replica that was merely offline misses nothing.
 *   <li>Each log stores its {@link #purgedEnd}. A follower copies records below its leader's purged
 *       end only into an empty log, and only within one leader epoch and one purged end ({@link
 *       #prepareCopy}). This covers replicas that the first rule cannot account for, such as a
 *       replica restored from a backup.
 *   <li>A damaged range is repaired only from a replica in a compatible state ({@link
 *       #hasPurgedFor}, {@link #compactedEnd}).
 * </ul>
 */
public final class PurgeGuard {
  private static final int NO_EPOCH = -1;

  private final LogState logState;
  private final RecoveryPointManager points;

  /** The leader epoch in which this log started copying a purged log. Not persisted. */
  private int copyEpoch = NO_EPOCH;

  /** The leader's purged end at that time. */
  private long copyPurgedEnd;

  /** The last leader epoch in which this log was found to be outdated. */
  private int outdatedEpoch = NO_EPOCH;

  PurgeGuard(LogState logState, RecoveryPointManager points) {
    this.logState = logState;
    this.points = points;
  }

  /**
   * Returns the offset (exclusive) below which tombstones and markers may have been purged, either
   * from this log or from a log that it was copied from.
   */
  public long purgedEnd() {
    return points.last().purgedEnd();
  }

  /**
   * Returns the offset below which the next compaction may purge, or 0 if it must not purge. Every
   * compaction that purges advances the purged end, which invalidates any copy in progress on a
   * follower.
   *
   * @param cleanedByOthers the lowest cleaned end of the other replicas
   */
  long limit(long cleanedByOthers) {
    long cleanedByAll = Math.min(cleanedByOthers, logState.cleanedEnd());
    return cleanedByAll > purgedEnd() ? cleanedByAll : 0;
  }

  // ---- copying from a leader ----

  /**
   * Prepares this log to receive records from the leader of {@code epoch}. Blocks while storing the
   * leader's purged end, which this replica needs if it later becomes leader.
   *
   * @return false if this log is outdated and must be reset and copied again from the start
   */
  public boolean prepareCopy(int epoch, long leaderPurgedEnd) {
    if (logState.history().end() >= leaderPurgedEnd
        || (copyEpoch == epoch && copyPurgedEnd == leaderPurgedEnd)) {
      return true;
    }
    // A transaction whose records were deleted still needs its marker, unless it was loaded by a
    // reset.
    boolean awaitsMarker = logState.firstUnstable() != Long.MAX_VALUE && outdatedEpoch != epoch;
    if (logState.history().start() < logState.history().end() || awaitsMarker) {
      outdatedEpoch = epoch;
      return false;
    }
    inherit(leaderPurgedEnd);
    copyEpoch = epoch;
    copyPurgedEnd = leaderPurgedEnd;
    return true;
  }

  /** Called when the log is reset, which also resets its purged end. */
  void onReset() {
    copyEpoch = NO_EPOCH;
  }

  /**
   * Must be called before writing records from a log with the given purged end. Durable on return.
   */
  public void inherit(long otherPurgedEnd) {
    if (otherPurgedEnd > purgedEnd()) {
      points.storePurgedEndSync(otherPurgedEnd);
    }
  }

  /**
   * Called when this replica becomes leader. After an unclean election, its log may end below the
   * purged end, and the offsets in between are reused for new records.
   */
  public void onBecomeLeader() {
    if (purgedEnd() > logState.history().end()) {
      points.storePurgedEndSync(logState.history().end());
    }
  }

  /** See {@link PartitionLog#producersAtStart}. A corrupt batch may have been a marker. */
  ByteBuffer producersAtStart() {
    if (logState.producers().isEmpty() && logState.snapshots().isEmpty()) {
      return ByteBuffer.allocate(0);
    }
    StartProducers loaded = StartProducers.of(logState);
    boolean mayLackMarkers = loaded.hasSkippedDamage() || logState.history().start() < purgedEnd();
    return mayLackMarkers ? withoutEnded(loaded.snapshot()) : loaded.snapshot();
  }

  /**
   * Completes the transactions whose markers may be missing in a producer snapshot of the log
   * start. A follower that starts from the snapshot would otherwise wait for these markers forever.
   * Any records of such a transaction that are still in the log reopen it, and their marker is
   * retained.
   */
  private ByteBuffer withoutEnded(ByteBuffer snapshot) {
    long start = logState.history().start();
    byte[] bytes = new byte[snapshot.remaining()];
    snapshot.duplicate().get(bytes);
    var table = new ProducerTable();
    if (bytes.length == 0 || !table.decode(bytes)) {
      return snapshot;
    }
    for (ProducerState producer : table.states()) {
      if (producer.txnFirstOffset() >= 0 && !isOpenSince(producer)) {
        var marker =
            new TxnMarker(
                producer.producerId(),
                producer.epoch(),
                producer.coordinatorEpoch(),
                true,
                (short) 1);
        table.apply(ControlBatch.of(marker, producer.lastTimestampMs()), 0);
      }
    }
    table.committedTo(start);
    return ByteBuffer.wrap(table.encode());
  }

  /**
   * Returns whether the transaction that was open at the log start offset is still open at the log
   * end offset.
   */
  private boolean isOpenSince(ProducerState atStart) {
    return logState.firstUnstable() <= atStart.txnFirstOffset()
        && logState.producers().states().stream()
            .anyMatch(now -> now.txnFirstOffset() == atStart.txnFirstOffset());
  }

  // ---- repairing from another replica ----

  /**
   * Returns the offset (exclusive) up to which this log, or a log that it was copied from, has been
   * compacted. The log contains no record that was made obsolete by a record or marker below this
   * offset.
   */
  public long compactedEnd() {
    return Math.max(logState.cleanedEnd(), purgedEnd());
  }

  /**
   * Returns whether this log may be missing a tombstone or marker at or after {@code from} that
   * another replica still needs, given that replica's {@link #compactedEnd}.
   */
  public boolean hasPurgedFor(long from, long otherCompactedEnd) {
    return purgedEnd() > Math.max(from, otherCompactedEnd);
  }
}
