package io.dure.runtime.partition.repair;

import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.PurgeGuard;
import io.dure.rpc.PeerRequest.Batches;
import io.dure.rpc.PeerRequest.CompactedRepair;
import io.dure.rpc.PeerRequest.Repair;
import io.dure.runtime.partition.replica.ReplicaHost;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The requester and responder sides of requests for the records of a corrupt range. A response
 * contains only committed records, because an incomplete or lagging replica may have different
 * records above the high watermark.
 *
 * <p>Compacted batches must be consistent with the records that the requester retains, so a replica
 * sends them only if
 *
 * <ul>
 *   <li>it has compacted its log at least as far as the requester. Otherwise aborted records and
 *       values of deleted keys would reappear. A replica that is behind compacts its log now and
 *       responds to a later request;
 *   <li>it has not purged any tombstone or marker that the requester's earlier records still need.
 * </ul>
 */
public final class RepairRequests {
  private RepairRequests() {}

  static CompactedRepair compacted(ReplicaHost host, long from, long end) {
    PartitionLog log = host.log();
    long compactedEnd = log.purgeGuard().compactedEnd();
    // Without compaction, a segment can only have been rewritten for a repair.
    long touchedEnd =
        isCompacted(log) ? Math.max(compactedEnd, log.lastCompactedEnd()) : compactedEnd;
    return new CompactedRepair(host.id(), from, end, compactedEnd, touchedEnd);
  }

  /**
   * Stores the purged end offset of a response before its batches are used. Returns false on
   * failure.
   */
  static boolean inheritPurgedEnd(ReplicaHost host, Batches response) {
    try {
      host.log().purgeGuard().inherit(response.purgedEnd());
      return true;
    } catch (DiskException e) {
      host.writeFailed(e);
      return false;
    }
  }

  public static Optional<Batches> respond(Repair request, ReplicaHost host) {
    return ifCommitted(
        host,
        request.from(),
        request.end(),
        () ->
            host.log()
                .repair()
                .readAsWritten(request.from(), request.end())
                .map(span -> new Batches(span.bytes(), 0)));
  }

  public static Optional<Batches> respond(
      CompactedRepair request, ReplicaHost host, Compactor compactor) {
    return ifCommitted(
        host, request.from(), request.end(), () -> compactedBatches(request, host, compactor));
  }

  private static Optional<Batches> ifCommitted(
      ReplicaHost host, long from, long end, Supplier<Optional<Batches>> read) {
    try {
      return end <= host.partition().highWatermark() ? read.get() : Optional.empty();
    } catch (DiskException e) {
      host.requestScrub(from);
      return Optional.empty();
    }
  }

  private static Optional<Batches> compactedBatches(
      CompactedRepair request, ReplicaHost host, Compactor compactor) {
    PurgeGuard guard = host.log().purgeGuard();
    if (guard.hasPurgedFor(request.from(), request.compactedEnd())) {
      return Optional.empty();
    }
    long requiredEnd = requiredEnd(request, host);
    if (guard.compactedEnd() < requiredEnd) {
      compactor.request(host, requiredEnd);
      return Optional.empty();
    }
    long purgedEnd = request.from() < guard.purgedEnd() ? guard.purgedEnd() : 0;
    return host.log()
        .repair()
        .readAsCompacted(request.from(), request.end())
        .map(span -> new Batches(span.bytes(), purgedEnd));
  }

  /**
   * Returns the offset up to which the responder must be compacted. The range must also be free of
   * aborted records, because a requester that replicated its log after their removal has no record
   * of their transaction.
   */
  private static long requiredEnd(CompactedRepair request, ReplicaHost host) {
    PartitionLog log = host.log();
    long from = request.from();
    long end = request.end();
    boolean mayHaveAborted =
        isCompacted(log) && (host.lastStable() < end || !log.abortedIn(from, end).isEmpty());
    return Math.max(
        from < request.touchedEnd() ? request.touchedEnd() : 0, mayHaveAborted ? end : 0);
  }

  private static boolean isCompacted(PartitionLog log) {
    return log.settings().compactionSettings().enabled();
  }
}
