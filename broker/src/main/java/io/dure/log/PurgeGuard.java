package io.dure.log;

import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerState;
import io.dure.log.producer.ProducerTable;
import java.nio.ByteBuffer;

/**
 * The rules that keep replicas consistent when compaction <em>purges</em>, that is, removes expired
 * tombstones and transaction markers. A log that combines its own older records with the purged
 * records of another replica would have a value without its tombstone, or a transaction without its
 * marker. Confined to the log's event loop.
 *
 * <ul>
 *   <li>A replica purges only below the offset to which all replicas have compacted ({@link
 *       #limit}), so a replica that was merely offline misses nothing.
 *   <li>Each log stores its {@link #purgedEnd}. A follower copies the records below its leader's
 *       purged end only into an empty log, and only from one leader epoch and one purged end
 *       ({@link #prepareCopy}). This covers replicas that the first rule could not know of, such as
 *       one restored from a backup.
 *   <li>A damaged range is replaced only by that of a replica in a compatible state ({@link
 *       #hasPurgedFor}, {@link #compactedEnd}).
 * </ul>
 */
public final class PurgeGuard {
  private static final int NO_EPOCH = -1;

  private final LogState body;
  private final RecoveryPointManager points;

  /** The leader epoch in which this log began to copy a purged log. Not stored. */
  private int copyEpoch = NO_EPOCH;

  /** The leader's purged end at that time. */
  private long copyPurgedEnd;

  /** The last leader epoch in which this log was found to be outdated. */
  private int outdatedEpoch = NO_EPOCH;

  PurgeGuard(LogState body, RecoveryPointManager points) {
    this.body = body;
    this.points = points;
  }

  /**
   * Tombstones and markers below this offset (exclusive) may have been purged, from this log or
   * from one that it was copied from.
   */
  public long purgedEnd() {
    return points.last().purgedEnd();
  }

  /**
   * The offset below which the next compaction may purge; 0 if it must not purge. Every compaction
   * that purges raises the purged end, so that a follower's copy in progress is invalidated.
   *
   * @param cleanedByOthers the lowest cleaned end of the other replicas
   */
  long limit(long cleanedByOthers) {
    long cleanedByAll = Math.min(cleanedByOthers, body.cleanedEnd());
    return cleanedByAll > purgedEnd() ? cleanedByAll : 0;
  }

  // ---- copying from a leader ----

  /**
   * Prepares this log for the records of the leader of {@code epoch}. Blocks while it stores the
   * leader's purged end, which this log needs when it leads later.
   *
   * @return false if this log is outdated: it must be reset, and copied again from its start
   */
  public boolean prepareCopy(int epoch, long leaderPurgedEnd) {
    if (body.history().end() >= leaderPurgedEnd
        || (copyEpoch == epoch && copyPurgedEnd == leaderPurgedEnd)) {
      return true;
    }
    // A transaction whose records were deleted still needs its marker, unless a reset brought it.
    boolean awaitsMarker = body.firstUnstable() != Long.MAX_VALUE && outdatedEpoch != epoch;
    if (body.history().start() < body.history().end() || awaitsMarker) {
      outdatedEpoch = epoch;
      return false;
    }
    inherit(leaderPurgedEnd);
    copyEpoch = epoch;
    copyPurgedEnd = leaderPurgedEnd;
    return true;
  }

  /** The log is reset, which also resets its purged end. */
  void onReset() {
    copyEpoch = NO_EPOCH;
  }

  /** To be called before records of a log with that purged end are written. Durable on return. */
  public void inherit(long otherPurgedEnd) {
    if (otherPurgedEnd > purgedEnd()) {
      points.purgedThrough(otherPurgedEnd);
    }
  }

  /**
   * This replica begins to lead. After an unclean election its log may end below the purged end,
   * and the offsets in between are then used for new records.
   */
  public void onLeads() {
    if (purgedEnd() > body.history().end()) {
      points.purgedThrough(body.history().end());
    }
  }

  /**
   * Ends the transactions in a producer snapshot of the log's start whose markers may be purged. A
   * follower that starts from the snapshot would wait for these markers forever. Records of such a
   * transaction that are still in the log open it again, and their marker is kept.
   */
  ByteBuffer withoutPurgedTransactions(ByteBuffer snapshot) {
    long start = body.history().start();
    byte[] bytes = new byte[snapshot.remaining()];
    snapshot.duplicate().get(bytes);
    var table = new ProducerTable();
    if (start >= purgedEnd() || bytes.length == 0 || !table.decode(bytes)) {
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

  /** Whether the transaction that was open at the log's start is still open at its end. */
  private boolean isOpenSince(ProducerState atStart) {
    return body.firstUnstable() <= atStart.txnFirstOffset()
        && body.producers().states().stream()
            .anyMatch(now -> now.txnFirstOffset() == atStart.txnFirstOffset());
  }

  // ---- repairing from another replica ----

  /**
   * The log has no record that a record or marker below this offset (exclusive) made obsolete,
   * because it was compacted that far, or copied from a log that was.
   */
  public long compactedEnd() {
    return Math.max(body.cleanedEnd(), purgedEnd());
  }

  /**
   * Whether this log may lack a tombstone or marker from {@code from} on that another replica still
   * needs, given that replica's {@link #compactedEnd}.
   */
  public boolean hasPurgedFor(long from, long otherCompactedEnd) {
    return purgedEnd() > Math.max(from, otherCompactedEnd);
  }
}
