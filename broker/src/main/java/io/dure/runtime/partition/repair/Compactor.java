package io.dure.runtime.partition.repair;

import io.dure.base.DiskException;
import io.dure.log.compaction.Compaction;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.storage.LogFileTask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the logs of one event loop, one at a time, always the log whose compaction is worth
 * most. Every replica compacts its own log, below the high watermark that it knows. Accessed only
 * from that loop.
 *
 * <p>Before each compaction the other replicas are asked how far they have compacted, because
 * tombstones and markers are purged only below that offset; see {@link io.dure.log.PurgeGuard}.
 *
 * <p>Background tasks read and write the segments, about 1 MiB at a time with a pause after it, so
 * that flushes are not delayed. Only the swap of a finished segment runs on the loop.
 *
 * <p>If the disk fails to read a log, its replica fails and not the node. If it fails to write a
 * compacted segment, only that new segment is lost, and the log stays as it was.
 */
public final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  /** Pause after each piece of work. It limits the share of the disk that compaction takes. */
  private static final long PAUSE_MS = 5;

  private final LoopContext context;
  private final BrokerRequests brokerRequests;
  private final LongSupplier everyMs;
  private final Supplier<Collection<ReplicaHost>> hosts;
  private final Set<ReplicaHost> uncompactable = new HashSet<>(0);

  /** The offset to which a log has to be compacted before it can repair another replica. */
  private final Map<ReplicaHost, Long> requestedEnds = new HashMap<>(0);

  private boolean awaitingReplicas;
  private Optional<Running> running = Optional.empty();
  private long nextCheckMs = Long.MIN_VALUE;

  private record Running(ReplicaHost host, Compaction compaction) {}

  /**
   * @param everyMs current period of the search for a log to compact
   */
  public Compactor(
      LoopContext context,
      BrokerRequests brokerRequests,
      LongSupplier everyMs,
      Supplier<Collection<ReplicaHost>> hosts) {
    this.context = context;
    this.brokerRequests = brokerRequests;
    this.everyMs = everyMs;
    this.hosts = hosts;
  }

  /** Has the log compacted up to {@code end} (exclusive), however little of it is dirty. */
  void request(ReplicaHost host, long end) {
    requestedEnds.merge(host, end, Math::max);
  }

  public void onTick(long nowMs) {
    if (awaitingReplicas || running.isPresent() || nowMs < nextCheckMs) {
      return;
    }
    nextCheckMs = nowMs + everyMs.getAsLong();
    uncompactable.retainAll(hosts.get());
    requestedEnds
        .entrySet()
        .removeIf(each ->
            each.getKey().isClosed() || each.getKey().log().cleanedEnd() >= each.getValue());
    long wallMs = context.clock().plausibleWallMs();
    Optional<ReplicaHost> best = Optional.empty();
    double most = 0;
    for (ReplicaHost host : hosts.get()) {
      double worth = reading(host, () -> worth(host, wallMs)).orElse(0.0);
      if (worth > most) {
        most = worth;
        best = Optional.of(host);
      }
    }
    best.ifPresent(this::askReplicas);
  }

  private void askReplicas(ReplicaHost host) {
    awaitingReplicas = true;
    CleanedEnds.lowestOfOthers(
        host,
        context,
        brokerRequests,
        cleanedByOthers -> {
          awaitingReplicas = false;
          if (!host.isClosed() && isCompactable(host)) {
            begin(host, cleanedByOthers);
          }
        });
  }

  private boolean isCompactable(ReplicaHost host) {
    return host.log().settings().compactionSettings().enabled()
        && !uncompactable.contains(host)
        && host.log().repair().damages().isEmpty();
  }

  private double worth(ReplicaHost host, long wallMs) {
    if (!isCompactable(host)) {
      return 0;
    }
    host.groupCommitLog().rollIfOld(wallMs);
    if (!context.diskSpace().acceptsReplication(mayWrite(host))) {
      return 0;
    }
    double worth = host.log().worthCompacting(host.partition().highWatermark(), wallMs);
    Long requestedEnd = requestedEnds.get(host);
    if (requestedEnd == null || requestedEnd > host.partition().highWatermark()) {
      return worth;
    }
    host.groupCommitLog().rollIfActive(requestedEnd - 1);
    // The lowest priority, as the records may be too young to be compacted yet.
    return Math.max(worth, Double.MIN_VALUE);
  }

  /**
   * Runs {@code read}. Returns nothing if the disk failed, which takes the replica out of use, or
   * if no file can be opened now.
   */
  private static <T> Optional<T> reading(ReplicaHost host, Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (DiskException e) {
      if (!e.passes()) {
        host.diskFailed(e);
      }
      return Optional.empty();
    }
  }

  /**
   * Upper bound of what a compaction writes. The old segment is deleted only after the new one is
   * complete.
   */
  private static long mayWrite(ReplicaHost host) {
    return Math.min(host.log().sizeBytes(), host.log().settings().segmentBytes());
  }

  private void begin(ReplicaHost host, long cleanedByOthers) {
    long committed = host.partition().highWatermark();
    long wallMs = context.clock().plausibleWallMs();
    int maxKeys = Compaction.maxKeys(context.memory().budget().heapBytes());
    reading(host, () -> host.log().beginCompaction(committed, wallMs, maxKeys, cleanedByOthers))
        .flatMap(begun -> begun)
        .ifPresent(compaction -> {
          var now = new Running(host, compaction);
          running = Optional.of(now);
          host.groupCommitLog().compacting(true);
          continueRun(now);
        });
  }

  private void continueRun(Running now) {
    if (!now.host().groupCommitLog().beginWork()) {
      abandon(now);
      running = Optional.empty();
      return;
    }
    var attempt = new LogFileTask(now.compaction()::work);
    context
        .backgroundTasks()
        .submit(attempt, context.loop(), () -> onWorked(now, attempt.failure()));
  }

  private void onWorked(Running now, Optional<DiskException> failure) {
    Compaction compaction = now.compaction();
    GroupCommitLog groupCommitLog = now.host().groupCommitLog();
    if (groupCommitLog.isClosing()) {
      abandon(now);
      running = Optional.empty();
      groupCommitLog.endWork();
      return;
    }
    groupCommitLog.endWork();
    if (failure.isPresent()) {
      end(now);
      abandon(now);
      if (failure.get().passes()) {
        LOG.warn("partition {} is compacted later: {}", now.host().id(), messageOf(failure.get()));
      } else {
        giveUp(now.host(), messageOf(failure.get()));
      }
      return;
    }
    if (compaction.isReady() && !swap(now)) {
      return;
    }
    if (!compaction.isDone()) {
      context.loop().schedule(PAUSE_MS, () -> continueRun(now));
      return;
    }
    groupCommitLog.log().compacted(compaction);
    end(now);
    compaction
        .unreadable()
        .ifPresent(batch ->
            LOG.warn(
                "partition {}: the records of the batch at {} cannot be unpacked ({}); compaction"
                    + " keeps such batches as they are",
                now.host().id(),
                batch.offset(),
                batch.why()));
    // Another log may need compaction, or this one may need more.
    nextCheckMs = Math.min(nextCheckMs, context.clock().nowMs() + PAUSE_MS);
    compaction
        .failure()
        .ifPresent(why -> {
          abandon(now);
          nextCheckMs = context.clock().nowMs() + everyMs.getAsLong();
          LOG.warn("partition {} is compacted once it is mended: {}", now.host().id(), why);
          now.host().lookForDamage(compaction.failedIn());
        });
  }

  /**
   * Returns false if the disk failed on the way. The recovery point may name the new segment
   * already, so its file is left to recovery, which finishes the swap.
   */
  private boolean swap(Running now) {
    var failure = new ArrayList<DiskException>(0);
    context.runOrStop(
        now.host().id(),
        () -> {
          try {
            now.host().log().swap(now.compaction());
          } catch (DiskException e) {
            if (e.passes()) {
              throw e; // the swap is half done: the node stops, and its next start finishes it
            }
            failure.add(e);
          }
        });
    if (!failure.isEmpty()) {
      running = Optional.empty();
      now.host().diskFailed(failure.getFirst());
    }
    return failure.isEmpty();
  }

  private void end(Running now) {
    now.host().groupCommitLog().compacting(false);
    running = Optional.empty();
  }

  private void giveUp(ReplicaHost host, String why) {
    LOG.error("partition {} is not compacted any more: {}", host.id(), why);
    uncompactable.add(host);
  }

  /**
   * Deletes the unfinished segment. If that fails, the next compaction or the next opening of the
   * log deletes it.
   */
  private static void abandon(Running now) {
    try {
      now.compaction().abandon();
    } catch (DiskException e) {
      LOG.warn("partition {}: {}", now.host().id(), messageOf(e));
    }
  }

  private static String messageOf(DiskException e) {
    return String.valueOf(e.getMessage());
  }
}
