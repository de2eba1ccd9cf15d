package io.dure.runtime.partition.read;

import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.TimeLookup;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.LogPosition;
import io.dure.log.segment.TimedOffset;
import io.dure.replication.Role;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.replica.PartitionState;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request for an offset. Only the current leader knows the log end, so this node first confirms
 * its leadership if the result depends on it: a client must never receive a lower offset than
 * another leader has already returned. Accessed only from the partition's event loop.
 */
public final class OffsetLookup {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetLookup.class);

  /** What the end offset of a search by time depends on. */
  private record Term(boolean leads, int epoch, boolean isEndUnknown) {}

  private record Search(Term term, TimeLookup lookup) {}

  private final ReplicaHost host;
  private final Locate what;
  private final int leaderEpoch;
  private final ReadLane lane;
  private final Consumer<LocateOutcome> done;
  private Optional<Search> search = Optional.empty();

  /**
   * @param leaderEpoch the leader epoch known to the client, or -1
   */
  public OffsetLookup(
      ReplicaHost host, Locate what, int leaderEpoch, ReadLane lane, Consumer<LocateOutcome> done) {
    this.host = host;
    this.what = what;
    this.leaderEpoch = leaderEpoch;
    this.lane = lane;
    this.done = done;
  }

  /** Calls {@code done} once, possibly before it returns. */
  public void run() {
    locate(outcome -> {
      if (outcome instanceof LocateOutcome.Found found && dependsOnEnd(found)) {
        host.checkLeadership(newest ->
            locate(now ->
                withRemote(
                    newest || now instanceof LocateOutcome.Rejected ? now : notAvailable())));
      } else {
        withRemote(outcome);
      }
    });
  }

  private void locate(Consumer<LocateOutcome> then) {
    attempt()
        .ifPresentOrElse(then, () -> host.groupCommitLog().loads().afterLoad(() -> locate(then)));
  }

  /**
   * Returns the search of the records that were visible when it began, unless the leader has
   * changed since.
   */
  private TimeLookup search(Isolation isolation) {
    var term =
        new Term(host.partition().leads(), PartitionReads.newestEpoch(host), endUnknown(host));
    search =
        search
            .filter(it -> it.term().equals(term))
            .or(() ->
                Optional.of(
                    new Search(
                        term, host.log().lookup(PartitionReads.visibleEnd(host, isolation)))));
    return search.orElseThrow().lookup();
  }

  private void withRemote(LocateOutcome local) {
    if (local instanceof LocateOutcome.Found && what instanceof Locate.AtTime at) {
      TieredLog.of(host).find(at.timestampMs(), false, local, done);
    } else if (local instanceof LocateOutcome.Found found && what instanceof Locate.MaxTimestamp) {
      TieredLog.of(host).find(Math.max(0, found.timestampMs()), true, local, done);
    } else {
      done.accept(local);
    }
  }

  /** Returns true if {@code found} is valid only when no newer leader exists. */
  private boolean dependsOnEnd(LocateOutcome.Found found) {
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
    return PartitionReads.endOfEpoch(host, epoch).end() < partition.highWatermark()
        || (partition.isOpened() && epoch <= partition.ledEpoch());
  }

  private Optional<LocateOutcome> attempt() {
    if (host.isClosed()) {
      return Optional.of(new LocateOutcome.Rejected(WireError.NOT_LEADER_OR_FOLLOWER));
    }
    try {
      Optional<LocateOutcome> outcome =
          host.groupCommitLog().loads().attempt(lane, this::locateNow);
      host.log()
          .takeUnreadable()
          .ifPresent(batch ->
              LOG.warn(
                  "topic {}, partition {}: cannot decode the records of the batch at offset {} ({});"
                      + " timestamp lookups use the header timestamp of such batches",
                  host.topicName(),
                  host.id().index(),
                  batch.offset(),
                  batch.reason()));
      return outcome;
    } catch (DiskException e) {
      if (e.isCorrupt()) {
        host.requestScrub(host.log().history().start());
      }
      host.services()
          .readFailures()
          .onFailure(
              host.topicName(),
              host.id().index(),
              "look up an offset",
              e,
              host.services().context().clock().nowMs());
      boolean isFinal = e.isCorrupt() && host.log().repair().hasUnrepairable();
      return Optional.of(
          new LocateOutcome.Rejected(
              isFinal ? WireError.CORRUPT_MESSAGE : WireError.KAFKA_STORAGE_ERROR));
    }
  }

  private LocateOutcome locateNow() {
    Optional<WireError> rejection = PartitionReads.rejection(host, false, leaderEpoch);
    if (rejection.isPresent()) {
      return new LocateOutcome.Rejected(rejection.get());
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
              : new LocateOutcome.Found(
                  PartitionReads.visibleEnd(host, isolation), -1, PartitionReads.newestEpoch(host));
      case Locate.MaxTimestamp(Isolation isolation) ->
          endUnknown(host) ? notAvailable() : found(host, log, search(isolation).largest());
      case Locate.AtTime(long timestampMs, Isolation isolation) -> {
        Optional<TimedOffset> at = search(isolation).firstAtOrAfter(timestampMs);
        // The record may be above the known high watermark and still be committed.
        yield at.isEmpty() && endUnknown(host) ? notAvailable() : found(host, log, at);
      }
      case Locate.EndOfEpoch(int epoch) -> {
        LogPosition end = PartitionReads.endOfEpoch(host, epoch);
        // A follower's log may have epochs that its metadata image does not have yet.
        if (epoch < 0
            || epoch > Math.max(PartitionReads.newestEpoch(host), log.history().lastEpoch())) {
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
    return new LocateOutcome.Rejected(WireError.OFFSET_NOT_AVAILABLE);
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
}
