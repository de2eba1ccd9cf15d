package io.dure.runtime.partition;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.PurgeGuard;
import io.dure.runtime.peer.PeerApiKey;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * As {@link RepairRequest}, for batches that may be compacted. They have to fit between the records
 * that the requester keeps, so a replica responds only if
 *
 * <ul>
 *   <li>it has compacted its log at least as far as the requester. Otherwise aborted records and
 *       values of deleted keys would return. A replica that has not compacts its log now, and
 *       responds to a later request;
 *   <li>it has purged no tombstone or marker that the requester's earlier records still need.
 * </ul>
 *
 * <p>The response is the purged end of the responder's log (8 bytes), followed by the batches.
 *
 * @param compactedEnd the requester's {@link PurgeGuard#compactedEnd}
 * @param touchedEnd compaction has removed nothing of the requester's log from this offset on
 */
record CompactedRepairRequest(
    PartitionId partition, long from, long end, long compactedEnd, long touchedEnd)
    implements ReplicaRequest {
  static final int BODY_BYTES = 4 * Long.BYTES;

  static CompactedRepairRequest of(ReplicaHost host, long from, long end) {
    PartitionLog log = host.log();
    long compactedEnd = log.purgeGuard().compactedEnd();
    // Without compaction, a segment was rewritten only to repair it.
    long touchedEnd =
        isCompacted(log) ? Math.max(compactedEnd, log.lastCompactedEnd()) : compactedEnd;
    return new CompactedRepairRequest(host.id(), from, end, compactedEnd, touchedEnd);
  }

  ByteBuffer encode() {
    return ReplicaRequest.header(PeerApiKey.RECORDS_IF_COMPATIBLE, partition, BODY_BYTES)
        .putLong(from)
        .putLong(end)
        .putLong(compactedEnd)
        .putLong(touchedEnd)
        .flip();
  }

  /** Stores the purged end of a response, and returns its batches; empty if that fails. */
  static Optional<ByteBuffer> accept(ReplicaHost host, ByteBuffer response) {
    if (response.remaining() < Long.BYTES) {
      return Optional.empty();
    }
    ByteBuffer in = response.duplicate();
    try {
      host.log().purgeGuard().inherit(in.getLong());
    } catch (DiskException e) {
      host.writeFailed(e);
      return Optional.empty();
    }
    return Optional.of(in.slice());
  }

  @Override
  public Optional<ByteBuffer> respond(LoopReplicas replicas) {
    return replicas
        .host(partition)
        .flatMap(host -> {
          try {
            return respond(host, replicas.compactor());
          } catch (DiskException e) {
            host.lookForDamage(from);
            return Optional.empty();
          }
        });
  }

  private Optional<ByteBuffer> respond(ReplicaHost host, Compactor compactor) {
    PurgeGuard guard = host.log().purgeGuard();
    if (end > host.partition().highWatermark() || guard.hasPurgedFor(from, compactedEnd)) {
      return Optional.empty();
    }
    long requiredEnd = requiredEnd(host);
    if (guard.compactedEnd() < requiredEnd) {
      compactor.request(host, requiredEnd);
      return Optional.empty();
    }
    long purgedEnd = from < guard.purgedEnd() ? guard.purgedEnd() : 0;
    return new RepairRequest(partition, from, end, true)
        .answer(host)
        .map(batches ->
            ByteBuffer.allocate(Long.BYTES + batches.remaining())
                .putLong(purgedEnd)
                .put(batches.duplicate())
                .flip());
  }

  /**
   * How far the responder has to be compacted. The range must have no aborted records either: a
   * requester that copied its log after they were removed does not know their transaction.
   */
  private long requiredEnd(ReplicaHost host) {
    PartitionLog log = host.log();
    boolean mayHaveAborted =
        isCompacted(log) && (host.lastStable() < end || !log.abortedIn(from, end).isEmpty());
    return Math.max(from < touchedEnd ? touchedEnd : 0, mayHaveAborted ? end : 0);
  }

  private static boolean isCompacted(PartitionLog log) {
    return log.settings().compactionSettings().enabled();
  }
}
