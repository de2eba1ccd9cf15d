package io.dure.runtime.partition.read;

import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.format.LogPosition;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.TopicOwner.Action;
import io.dure.runtime.host.DeviceLoads;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.replica.ReadFailureLog;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** Serves the fetches of one partition. Stateless; called only on the partition's event loop. */
public final class PartitionReads {
  private PartitionReads() {}

  /**
   * Reads records. If the disk fails, the client receives an error and the node keeps running.
   *
   * <p>A client may have received an offset or epoch from a newer leader that is not in this log.
   * This node therefore confirms its leadership before reporting that the position does not exist.
   */
  public static void read(ReplicaHost host, ReadRequest request, Consumer<ReadOutcome> done) {
    ReadOutcome outcome = read(host, request);
    if (dependsOnEnd(host, request, outcome)) {
      host.checkLeadership(newest ->
          done.accept(
              newest ? read(host, request) : rejected(host, WireError.OFFSET_NOT_AVAILABLE)));
    } else {
      done.accept(outcome);
    }
  }

  /** See {@link io.dure.runtime.partition.api.Partitions#readAhead}. */
  public static void readAhead(ReplicaHost host, long offset, int maxBytes, ReadLane lane) {
    DeviceLoads loads = host.groupCommitLog().loads();
    // The first load may be that of the index.
    if (!host.groupCommitLog().isClosing() && !loads.isInMemory(offset, maxBytes, lane)) {
      loads.afterLoad(() -> readAhead(host, offset, maxBytes, lane));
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

  private static ReadOutcome read(ReplicaHost host, ReadRequest request) {
    try {
      return readNow(host, request);
    } catch (DiskException e) {
      onReadFailure(host, request.offset(), e);
      return rejected(
          host, e.isUnrepairable() ? WireError.CORRUPT_MESSAGE : WireError.KAFKA_STORAGE_ERROR);
    }
  }

  static void onReadFailure(ReplicaHost host, long offset, DiskException e) {
    if (e.isCorrupt()) {
      host.requestScrub(offset);
    }
    if (offset >= host.log().startOffset()) { // the backup reports the failures of its store
      long nowMs = host.services().context().clock().nowMs();
      ReadFailureLog failures = host.services().readFailures();
      failures.onFailure(host.topicName(), host.id().index(), "read at offset " + offset, e, nowMs);
    }
  }

  private static ReadOutcome readNow(ReplicaHost host, ReadRequest request) {
    boolean mayServeAsFollower =
        FollowerFetchPolicy.mayServe(host, request) || host.clients().isDeposedLeader();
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
    if (request.offset() >= visibleEnd(host, request.isolation()) && host.partition().isCutOff()) {
      // Committed records never change, but a successor may have more of them.
      return new ReadOutcome.Rejected(
          WireError.NOT_LEADER_OR_FOLLOWER,
          Optional.empty(),
          start(host),
          host.partition().highWatermark());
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
        .forConsumer(request.offset(), request.lane(), request.mayLoad());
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
  static LogPosition endOfEpoch(ReplicaHost host, int epoch) {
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
  static Optional<WireError> rejection(
      ReplicaHost host, boolean mayServeAsFollower, int leaderEpoch) {
    var owned = Action.READ.rejection(host.services().metadata().image(), host.id().topic());
    if (owned.isPresent()) {
      return Optional.of(owned.get().error());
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
  static int newestEpoch(ReplicaHost host) {
    return host.partition().leads()
        ? host.partition().ledEpoch()
        : host.partition().image().epoch();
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
