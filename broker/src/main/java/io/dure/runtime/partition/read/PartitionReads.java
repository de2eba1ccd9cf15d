package io.dure.runtime.partition.read;

import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.LogPosition;
import io.dure.log.segment.AbortedTxn;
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
import java.util.List;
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

  private PartitionReads() {}

  /**
   * Reads records. If the disk fails, the client gets an error, and the node goes on.
   *
   * <p>A client may have received an offset or an epoch that this log lacks from a newer leader. So
   * this node confirms its leadership before it reports that the position does not exist.
   */
  public static void read(
      ReplicaHost host, boolean minority, ReadRequest request, Consumer<ReadOutcome> done) {
    ReadOutcome outcome = read(host, minority, request);
    if (dependsOnEnd(host, request, outcome)) {
      host.checkLeadership(newest ->
          done.accept(
              newest
                  ? read(host, minority, request)
                  : refused(host, WireError.OFFSET_NOT_AVAILABLE)));
    } else {
      done.accept(outcome);
    }
  }

  /** Whether {@code outcome} is valid only if no newer leader exists. */
  private static boolean dependsOnEnd(ReplicaHost host, ReadRequest request, ReadOutcome outcome) {
    long highWatermark = host.partition().highWatermark();
    return switch (outcome) {
      case ReadOutcome.Diverged diverged ->
          request.offset() > highWatermark || diverged.common().end() >= highWatermark;
      case ReadOutcome.Refused refused ->
          request.offset() > highWatermark && refused.error() == WireError.OFFSET_OUT_OF_RANGE;
      case ReadOutcome.Found _, ReadOutcome.Nearer _ -> false;
    };
  }

  private static ReadOutcome read(ReplicaHost host, boolean minority, ReadRequest request) {
    try {
      return readNow(host, minority, request);
    } catch (DiskException e) {
      if (e.isCorrupt()) {
        host.lookForDamage(request.offset());
      }
      LOG.error(
          "partition {} cannot be read at {}: {}", host.id(), request.offset(), e.getMessage());
      return refused(host, WireError.KAFKA_STORAGE_ERROR);
    }
  }

  private static ReadOutcome readNow(ReplicaHost host, boolean minority, ReadRequest request) {
    // Committed records never change, so a node that cannot reach the leader may still serve them.
    // A consumer that was sent here as to its nearest replica (KIP-392) is sent back once it has
    // read them all: it may still reach the leader.
    boolean cutOff = minority && !host.partition().leaderReachable();
    boolean hasMore = request.offset() < host.partition().highWatermark();
    boolean mayReadOn =
        FollowerFetchPolicy.mayServe(host, request)
            || (cutOff && (hasMore || !FollowerFetchPolicy.isNear(host, request)))
            || host.clients().leaderChange().isOnForDeposed();
    Optional<WireError> refusal = refusal(host, mayReadOn, request.leaderEpoch());
    if (refusal.isPresent()) {
      return refused(host, refusal.get());
    }
    PartitionLog log = host.log();
    if (request.offset() < log.startOffset()) {
      return refused(host, WireError.OFFSET_OUT_OF_RANGE);
    }
    if (request.offset() > host.partition().highWatermark()) {
      // A leader whose epoch is not open yet may not know the newest high watermark.
      boolean mayBeCommitted = !host.partition().isOpened() || request.offset() <= log.endOffset();
      if (!mayBeCommitted) {
        // A client that sends the epoch of its last record is told where its log diverges.
        return divergence(host, request)
            .map(common -> diverged(host, common))
            .orElseGet(() -> refused(host, WireError.OFFSET_OUT_OF_RANGE));
      }
      if (request.offset() > log.endOffset()) {
        return refused(host, WireError.OFFSET_NOT_AVAILABLE);
      }
    }
    Optional<LogPosition> divergence = divergence(host, request);
    if (divergence.isPresent()) {
      return diverged(host, divergence.get());
    }
    return FollowerFetchPolicy.followerFor(host, request)
        .<ReadOutcome>map(follower ->
            new ReadOutcome.Nearer(
                follower, host.partition().highWatermark(), log.startOffset(), host.lastStable()))
        .orElseGet(() -> found(host, request));
  }

  private static ReadOutcome diverged(ReplicaHost host, LogPosition common) {
    return new ReadOutcome.Diverged(
        common, host.partition().highWatermark(), host.log().startOffset(), host.lastStable());
  }

  private static ReadOutcome.Found found(ReplicaHost host, ReadRequest request) {
    PartitionLog log = host.log();
    long lastStable = host.lastStable();
    LogSlice slice =
        log.readRecords(
            request.offset(), request.maxBytes(), visibleEnd(host, request.isolation()));
    List<AbortedTxn> aborted =
        request.isolation() == Isolation.READ_COMMITTED && slice.sizeBytes() > 0
            ? log.abortedIn(Math.max(request.offset(), slice.from()), slice.end())
            : List.of();
    return new ReadOutcome.Found(
        slice, host.partition().highWatermark(), log.startOffset(), lastStable, aborted);
  }

  /** The end (exclusive) of the records that a reader may see. */
  private static long visibleEnd(ReplicaHost host, Isolation isolation) {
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
    // At the log's start nothing is known about an epoch whose records are all deleted.
    return same || request.offset() == host.log().startOffset()
        ? Optional.empty()
        : Optional.of(here);
  }

  /**
   * The end of the newest epoch up to {@code epoch} that has records here. The epoch that this node
   * leads counts even without records: a client has it from the answer to {@link Locate.Latest}.
   */
  private static LogPosition endOfEpoch(ReplicaHost host, int epoch) {
    LogPosition end = host.log().history().endOf(epoch);
    boolean led = host.partition().leads() && host.partition().ledEpoch() == epoch;
    return led ? new LogPosition(epoch, end.end()) : end;
  }

  private static ReadOutcome refused(ReplicaHost host, WireError error) {
    Optional<Leadership> leader =
        host.partition().leads()
            ? Optional.of(host.partition().leadership())
            : host.partition().leadershipElsewhere();
    return new ReadOutcome.Refused(
        error, leader, host.log().startOffset(), host.partition().highWatermark());
  }

  /**
   * Why this replica may not serve a client; empty if it may.
   *
   * @param leaderEpoch the epoch that the client knows, or -1
   */
  private static Optional<WireError> refusal(ReplicaHost host, boolean mayReadOn, int leaderEpoch) {
    boolean leads = host.partition().leads();
    if (!leads && mayReadOn) {
      return Optional.empty();
    }
    int newest = newestEpoch(host);
    if (leaderEpoch >= 0 && leaderEpoch != newest) {
      return Optional.of(
          leaderEpoch < newest ? WireError.FENCED_LEADER_EPOCH : WireError.UNKNOWN_LEADER_EPOCH);
    }
    return leads ? Optional.empty() : Optional.of(WireError.NOT_LEADER_OR_FOLLOWER);
  }

  /** The newest leader epoch that this replica knows. */
  private static int newestEpoch(ReplicaHost host) {
    return host.partition().leads()
        ? host.partition().ledEpoch()
        : host.partition().image().epoch();
  }

  /**
   * Looks up an offset. Only the current leader knows where the log ends, so this node checks its
   * leadership first if the answer depends on the end: a client must not be told less than an
   * earlier leader has told it.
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
        done.accept(newest || now instanceof LocateOutcome.Refused ? now : notAvailable());
      });
    } else {
      done.accept(outcome);
    }
  }

  /** Whether {@code found} is valid only if no newer leader exists. */
  private static boolean dependsOnEnd(ReplicaHost host, Locate what, LocateOutcome.Found found) {
    return switch (what) {
      case Locate.Latest _, Locate.MaxTimestamp _ -> true;
      // A newer leader may have a later record that fits.
      case Locate.AtTime _ -> found.offset() < 0;
      case Locate.EndOfEpoch(int epoch) -> epoch >= 0 && !isEndFinal(host, epoch);
      case Locate.Earliest _ -> false;
    };
  }

  /**
   * Whether no newer leader can have records of {@code epoch} that this log lacks. This holds if a
   * committed record of a later epoch follows, or if this node has opened that epoch or a later
   * one.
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
                  "partition {}: the records of the batch at {} cannot be unpacked ({}); such"
                      + " batches are found by the timestamp in their header",
                  host.id(),
                  batch.offset(),
                  batch.why()));
      return outcome;
    } catch (DiskException e) {
      if (e.isCorrupt()) {
        host.lookForDamage(host.history().start());
      }
      LOG.error("partition {} cannot be searched: {}", host.id(), e.getMessage());
      return new LocateOutcome.Refused(WireError.KAFKA_STORAGE_ERROR, Optional.empty());
    }
  }

  private static LocateOutcome locateNow(
      ReplicaHost host, boolean minority, Locate what, int leaderEpoch) {
    Optional<WireError> refusal =
        refusal(host, minority && !host.partition().leaderReachable(), leaderEpoch);
    if (refusal.isPresent()) {
      return new LocateOutcome.Refused(refusal.get(), host.partition().leadershipElsewhere());
    }
    PartitionLog log = host.log();
    return switch (what) {
      case Locate.Earliest _ -> found(host, log, log.startOffset(), -1);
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
        // The record may lie above the known high watermark and be committed nevertheless.
        yield at.isEmpty() && endUnknown(host) ? notAvailable() : found(host, log, at);
      }
      case Locate.EndOfEpoch(int epoch) -> {
        LogPosition end = endOfEpoch(host, epoch);
        // A follower's log may have epochs that its metadata image does not have yet.
        if (epoch < 0 || epoch > Math.max(newestEpoch(host), log.history().lastEpoch())) {
          yield new LocateOutcome.Found(-1, -1, -1);
        }
        // If no record of that epoch or an older one is left, a client of that epoch has read
        // everything before the start. It is told that it may go on, and not that its log was
        // truncated.
        int told = end.lastEpoch() < 0 ? epoch : end.lastEpoch();
        yield new LocateOutcome.Found(end.end(), -1, told);
      }
    };
  }

  /**
   * Whether this node leads an epoch that is not open yet, so that more records may be committed
   * than it knows. These lie below the end that its log had when the epoch began; a new topic has
   * none.
   */
  private static boolean endUnknown(ReplicaHost host) {
    return !host.partition().isOpened()
        && host.replica().role() instanceof Role.Leading(var leadership)
        && host.partition().highWatermark() < leadership.startLog().end();
  }

  private static LocateOutcome notAvailable() {
    return new LocateOutcome.Refused(WireError.OFFSET_NOT_AVAILABLE, Optional.empty());
  }

  private static LocateOutcome found(ReplicaHost host, PartitionLog log, Optional<TimedOffset> at) {
    return at.map(there -> found(host, log, there.offset(), there.timestampMs()))
        .orElseGet(() -> new LocateOutcome.Found(-1, -1, -1));
  }

  /**
   * In an empty log the epoch is that of the current leader, which will write the record at that
   * offset.
   */
  private static LocateOutcome found(
      ReplicaHost host, PartitionLog log, long offset, long timestampMs) {
    EpochHistory history = log.history();
    int last = history.lastEpoch() < 0 ? host.partition().image().epoch() : history.lastEpoch();
    int epoch = offset < history.end() ? history.epochAt(offset) : last;
    return new LocateOutcome.Found(offset, timestampMs, epoch);
  }

  /**
   * Whole committed batches, copied to the heap. Empty at the end of the log, and while the batches
   * are damaged.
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
      host.lookForDamage(offset);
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
