package io.dure.runtime.partition.read;

import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.LogPosition;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.TimedOffset;
import io.dure.replication.Role;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.replica.PartitionState;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves fetches and offset lookups of one partition. Stateless; called only on the partition's
 * event loop.
 */
public final class PartitionReads {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReads.class);

  /** Covers the distance between two entries of the time index, and a usual batch. */
  private static final int LOOKUP_BYTES = 128 << 10;

  private PartitionReads() {}

  /**
   * Reads records. If the disk fails, the client receives an error and the node keeps running.
   *
   * <p>A client may have received an offset or epoch from a newer leader that is not in this log.
   * This node therefore confirms its leadership before reporting that the position does not exist.
   */
  public static void read(
      ReplicaHost host, boolean minority, ReadRequest request, Consumer<ReadOutcome> done) {
    ReadOutcome outcome = read(host, minority, request);
    if (dependsOnEnd(host, request, outcome)) {
      host.checkLeadership(newest ->
          done.accept(
              newest
                  ? read(host, minority, request)
                  : rejected(host, WireError.OFFSET_NOT_AVAILABLE)));
    } else {
      done.accept(outcome);
    }
  }

  /** Returns true if {@code outcome} is valid only when no newer leader exists. */
  private static boolean dependsOnEnd(ReplicaHost host, ReadRequest request, ReadOutcome outcome) {
    long highWatermark = host.partition().highWatermark();
    return switch (outcome) {
      case ReadOutcome.Diverged diverged ->
          request.offset() > highWatermark || diverged.common().end() >= highWatermark;
      case ReadOutcome.Rejected rejected ->
          rejected.error() == WireError.OFFSET_OUT_OF_RANGE
              && (request.offset() > highWatermark || TieredLog.of(host).isStartUnsure());
      case ReadOutcome.InLog _, ReadOutcome.PreferredReplica _ -> false;
    };
  }

  private static ReadOutcome read(ReplicaHost host, boolean minority, ReadRequest request) {
    try {
      return readNow(host, minority, request);
    } catch (DiskException e) {
      onReadFailure(host, request.offset(), e);
      return rejected(host, WireError.KAFKA_STORAGE_ERROR);
    }
  }

  static void onReadFailure(ReplicaHost host, long offset, DiskException e) {
    if (e.isCorrupt()) {
      host.requestScrub(offset);
    }
    if (offset >= host.log().startOffset()) { // the backup reports the failures of its store
      LOG.error("failed to read partition {} at offset {}: {}", host.id(), offset, e.getMessage());
    }
  }

  private static ReadOutcome readNow(ReplicaHost host, boolean minority, ReadRequest request) {
    // Committed records never change, so a node that cannot reach the leader may still serve them.
    // A consumer that uses this node as its preferred read replica (KIP-392) is redirected once it
    // has read them all, because it may still be able to reach the leader.
    boolean partitioned = minority && !host.partition().leaderReachable();
    boolean hasMore = request.offset() < host.partition().highWatermark();
    boolean mayServeAsFollower =
        FollowerFetchPolicy.mayServe(host, request)
            || (partitioned && (hasMore || !FollowerFetchPolicy.isNear(host, request)))
            || host.clients().leaderChange().isInProgressForDeposedLeader();
    Optional<WireError> rejection = rejection(host, mayServeAsFollower, request.leaderEpoch());
    if (rejection.isPresent()) {
      return rejected(host, rejection.get());
    }
    PartitionLog log = host.log();
    if (request.offset() < log.startOffset()) {
      TieredLog tiers = TieredLog.of(host);
      if (tiers.isTiered() && !tiers.leadsWithRange()) {
        return rejected(host, WireError.NOT_LEADER_OR_FOLLOWER);
      }
      return tiers.isRemote(request.offset())
          ? found(host, request)
          : rejected(host, WireError.OFFSET_OUT_OF_RANGE);
    }
    if (request.offset() > host.partition().highWatermark()) {
      // A leader whose epoch is not open yet may not know the latest high watermark.
      boolean mayBeCommitted = !host.partition().isOpened() || request.offset() <= log.endOffset();
      if (!mayBeCommitted) {
        // A client that sends the epoch of its last record receives the point where its log
        // diverges.
        return divergence(host, request)
            .map(common -> diverged(host, common))
            .orElseGet(() -> rejected(host, WireError.OFFSET_OUT_OF_RANGE));
      }
      if (request.offset() > log.endOffset()) {
        return rejected(host, WireError.OFFSET_NOT_AVAILABLE);
      }
    }
    Optional<LogPosition> divergence = divergence(host, request);
    if (divergence.isPresent()) {
      return diverged(host, divergence.get());
    }
    return FollowerFetchPolicy.followerFor(host, request)
        .<ReadOutcome>map(follower ->
            new ReadOutcome.PreferredReplica(
                follower, host.partition().highWatermark(), start(host), host.lastStable()))
        .orElseGet(() -> found(host, request));
  }

  private static ReadOutcome diverged(ReplicaHost host, LogPosition common) {
    return new ReadOutcome.Diverged(
        common, host.partition().highWatermark(), start(host), host.lastStable());
  }

  private static ReadOutcome found(ReplicaHost host, ReadRequest request) {
    return new BatchRead(host, request.maxBytes(), request.isolation())
        .forConsumer(request.offset());
  }

  private static long start(ReplicaHost host) {
    return TieredLog.of(host).start();
  }

  /** Returns the end offset (exclusive) of the records visible to a reader. */
  static long visibleEnd(ReplicaHost host, Isolation isolation) {
    return switch (isolation) {
      case READ_UNCOMMITTED -> host.partition().highWatermark();
      case READ_COMMITTED -> host.lastStable();
    };
  }

  private static Optional<LogPosition> divergence(ReplicaHost host, ReadRequest request) {
    if (request.lastFetchedEpoch() < 0) {
      return Optional.empty();
    }
    LogPosition here = endOfEpoch(host, request.lastFetchedEpoch());
    boolean same = here.lastEpoch() == request.lastFetchedEpoch() && here.end() >= request.offset();
    // At the log start offset, nothing is known about an epoch whose records have all been deleted.
    return same || request.offset() == host.log().startOffset()
        ? Optional.empty()
        : Optional.of(here);
  }

  /**
   * Returns the end of the latest epoch up to {@code epoch} that has records in this log. This
   * node's current leader epoch is included even without records, because a client may have it from
   * the response to {@link Locate.Latest}.
   */
  private static LogPosition endOfEpoch(ReplicaHost host, int epoch) {
    LogPosition end = TieredLog.of(host).history().endOf(epoch);
    boolean led = host.partition().leads() && host.partition().ledEpoch() == epoch;
    return led ? new LogPosition(epoch, end.end()) : end;
  }

  private static ReadOutcome rejected(ReplicaHost host, WireError error) {
    Optional<Leadership> leader =
        host.partition().leads()
            ? Optional.of(host.partition().leadership())
            : host.partition().leadershipElsewhere();
    return new ReadOutcome.Rejected(error, leader, start(host), host.partition().highWatermark());
  }

  /**
   * Returns the error that prevents this replica from serving a client, or empty if it may serve
   * it.
   *
   * @param leaderEpoch the leader epoch known to the client, or -1
   */
  private static Optional<WireError> rejection(
      ReplicaHost host, boolean mayServeAsFollower, int leaderEpoch) {
    if (host.services().metadata().image().backup().restoring(host.id().topic()).isPresent()) {
      // An application that saw a part of the log would take it for the whole.
      return Optional.of(WireError.OFFSET_NOT_AVAILABLE);
    }
    boolean leads = host.partition().leads();
    if (!leads && mayServeAsFollower) {
      return Optional.empty();
    }
    int newest = newestEpoch(host);
    if (leaderEpoch >= 0 && leaderEpoch != newest) {
      return Optional.of(
          leaderEpoch < newest ? WireError.FENCED_LEADER_EPOCH : WireError.UNKNOWN_LEADER_EPOCH);
    }
    return leads ? Optional.empty() : Optional.of(WireError.NOT_LEADER_OR_FOLLOWER);
  }

  /** Returns the latest leader epoch known to this replica. */
  private static int newestEpoch(ReplicaHost host) {
    return host.partition().leads()
        ? host.partition().ledEpoch()
        : host.partition().image().epoch();
  }

  /**
   * Looks up an offset. Only the current leader knows the log end, so this node first confirms its
   * leadership if the result depends on it: a client must never receive a lower offset than another
   * leader has already returned.
   */
  public static void locate(
      ReplicaHost host,
      boolean minority,
      Locate what,
      int leaderEpoch,
      Consumer<LocateOutcome> done) {
    LocateOutcome outcome = locate(host, minority, what, leaderEpoch);
    if (outcome instanceof LocateOutcome.Found found && dependsOnEnd(host, what, found)) {
      host.checkLeadership(newest -> {
        LocateOutcome now = locate(host, minority, what, leaderEpoch);
        withRemote(
            host,
            what,
            newest || now instanceof LocateOutcome.Rejected ? now : notAvailable(),
            done);
      });
    } else {
      withRemote(host, what, outcome, done);
    }
  }

  /** Runs a lookup by time once the batches with which it begins are in memory. */
  public static void whenInMemory(ReplicaHost host, Locate.AtTime at, Runnable locate) {
    long offset;
    try {
      offset = host.log().offsetBefore(at.timestampMs());
    } catch (DiskException _) {
      offset = host.log().endOffset(); // the lookup reports it
    }
    host.groupCommitLog().loads().whenInMemory(offset, LOOKUP_BYTES, locate);
  }

  private static void withRemote(
      ReplicaHost host, Locate what, LocateOutcome local, Consumer<LocateOutcome> done) {
    if (local instanceof LocateOutcome.Found && what instanceof Locate.AtTime at) {
      TieredLog.of(host).find(at.timestampMs(), false, local, done);
    } else if (local instanceof LocateOutcome.Found found && what instanceof Locate.MaxTimestamp) {
      TieredLog.of(host).find(Math.max(0, found.timestampMs()), true, local, done);
    } else {
      done.accept(local);
    }
  }

  /** Returns true if {@code found} is valid only when no newer leader exists. */
  private static boolean dependsOnEnd(ReplicaHost host, Locate what, LocateOutcome.Found found) {
    return switch (what) {
      case Locate.Latest _, Locate.MaxTimestamp _ -> true;
      // A newer leader may have a later matching record.
      case Locate.AtTime _ -> found.offset() < 0 || TieredLog.of(host).isStartUnsure();
      case Locate.EndOfEpoch(int epoch) -> epoch >= 0 && !isEndFinal(host, epoch);
      case Locate.Earliest _ -> TieredLog.of(host).isStartUnsure();
      case Locate.EarliestLocal _, Locate.Uploaded _ -> false;
    };
  }

  /**
   * Returns true if no newer leader can have records of {@code epoch} that are missing from this
   * log. This is the case if a committed record of a later epoch follows, or if this node has
   * opened that epoch or a later one.
   */
  private static boolean isEndFinal(ReplicaHost host, int epoch) {
    PartitionState partition = host.partition();
    return endOfEpoch(host, epoch).end() < partition.highWatermark()
        || (partition.isOpened() && epoch <= partition.ledEpoch());
  }

  private static LocateOutcome locate(
      ReplicaHost host, boolean minority, Locate what, int leaderEpoch) {
    try {
      LocateOutcome outcome = locateNow(host, minority, what, leaderEpoch);
      host.log()
          .takeUnreadable()
          .ifPresent(batch ->
              LOG.warn(
                  "partition {}: cannot decode the records of the batch at offset {} ({});"
                      + " timestamp lookups use the header timestamp of such batches",
                  host.id(),
                  batch.offset(),
                  batch.reason()));
      return outcome;
    } catch (DiskException e) {
      if (e.isCorrupt()) {
        host.requestScrub(host.log().history().start());
      }
      LOG.error("failed to look up an offset in partition {}: {}", host.id(), e.getMessage());
      return new LocateOutcome.Rejected(WireError.KAFKA_STORAGE_ERROR, Optional.empty());
    }
  }

  private static LocateOutcome locateNow(
      ReplicaHost host, boolean minority, Locate what, int leaderEpoch) {
    Optional<WireError> rejection =
        rejection(host, minority && !host.partition().leaderReachable(), leaderEpoch);
    if (rejection.isPresent()) {
      return new LocateOutcome.Rejected(rejection.get(), host.partition().leadershipElsewhere());
    }
    PartitionLog log = host.log();
    TieredLog tiers = TieredLog.of(host);
    if (tiers.isStartUnsure() && !tiers.leadsWithRange()) {
      return notAvailable();
    }
    return switch (what) {
      case Locate.Earliest _ -> found(host, log, tiers.start(), -1);
      case Locate.EarliestLocal _ -> found(host, log, log.startOffset(), -1);
      case Locate.Uploaded(boolean isLast) -> {
        long end = tiers.uploadedEnd();
        long offset = isLast ? end - 1 : tiers.isTiered() ? Math.max(end, tiers.start()) : -1;
        yield offset < 0 ? new LocateOutcome.Found(-1, -1, -1) : found(host, log, offset, -1);
      }
      case Locate.Latest(Isolation isolation) ->
          endUnknown(host)
              ? notAvailable()
              : new LocateOutcome.Found(visibleEnd(host, isolation), -1, newestEpoch(host));
      case Locate.MaxTimestamp(Isolation isolation) ->
          endUnknown(host)
              ? notAvailable()
              : found(host, log, log.maxTimestamp(visibleEnd(host, isolation)));
      case Locate.AtTime(long timestampMs, Isolation isolation) -> {
        Optional<TimedOffset> at = log.firstAtOrAfter(timestampMs, visibleEnd(host, isolation));
        // The record may be above the known high watermark and still be committed.
        yield at.isEmpty() && endUnknown(host) ? notAvailable() : found(host, log, at);
      }
      case Locate.EndOfEpoch(int epoch) -> {
        LogPosition end = endOfEpoch(host, epoch);
        // A follower's log may have epochs that its metadata image does not have yet.
        if (epoch < 0 || epoch > Math.max(newestEpoch(host), log.history().lastEpoch())) {
          yield new LocateOutcome.Found(-1, -1, -1);
        }
        // If no record of that epoch or an older one remains, a client in that epoch has read
        // everything below the log start offset. Return its own epoch, so that it continues instead
        // of detecting a truncation.
        int reportedEpoch = end.lastEpoch() < 0 ? epoch : end.lastEpoch();
        yield new LocateOutcome.Found(end.end(), -1, reportedEpoch);
      }
    };
  }

  /**
   * Returns true if this node leads an epoch that is not open yet, so that more records may be
   * committed than it knows of. Such records are below the log end offset at the start of the
   * epoch, so a new topic has none.
   */
  private static boolean endUnknown(ReplicaHost host) {
    return !host.partition().isOpened()
        && host.replica().role() instanceof Role.Leading(var leadership)
        && host.partition().highWatermark() < leadership.startLog().end();
  }

  private static LocateOutcome notAvailable() {
    return new LocateOutcome.Rejected(WireError.OFFSET_NOT_AVAILABLE, Optional.empty());
  }

  private static LocateOutcome found(ReplicaHost host, PartitionLog log, Optional<TimedOffset> at) {
    return at.map(there -> found(host, log, there.offset(), there.timestampMs()))
        .orElseGet(() -> new LocateOutcome.Found(-1, -1, -1));
  }

  /**
   * Builds a lookup result. For an empty log the epoch is that of the current leader, which will
   * write the record at that offset.
   */
  private static LocateOutcome found(
      ReplicaHost host, PartitionLog log, long offset, long timestampMs) {
    EpochHistory history =
        offset < log.startOffset() ? TieredLog.of(host).history() : log.history();
    int last = history.lastEpoch() < 0 ? host.partition().image().epoch() : history.lastEpoch();
    int epoch = offset < history.end() ? history.epochAt(offset) : last;
    return new LocateOutcome.Found(offset, timestampMs, epoch);
  }

  /**
   * Returns complete committed batches, copied to the heap. Empty at the end of the log and while
   * the batches are corrupt.
   */
  public static Optional<ByteBuffer> committedBytes(ReplicaHost host, long offset, int maxBytes) {
    if (offset >= host.partition().highWatermark()) {
      return Optional.empty();
    }
    try {
      return bytes(host, offset, maxBytes);
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      host.requestScrub(offset);
      return Optional.empty();
    }
  }

  private static Optional<ByteBuffer> bytes(ReplicaHost host, long offset, int maxBytes) {
    LogSlice slice = host.log().read(offset, maxBytes, host.partition().highWatermark());
    if (slice.sizeBytes() == 0) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.file().read(slice.position(), bytes);
    return Optional.of(bytes.flip());
  }
}
