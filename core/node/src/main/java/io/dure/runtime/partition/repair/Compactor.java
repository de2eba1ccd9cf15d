package io.dure.runtime.partition.repair;

import io.dure.base.Clock;
import io.dure.base.DiskException;
import io.dure.log.compaction.Compaction;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.api.CopiedLogs.Compactable;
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
 * Compacts the logs of one event loop, one at a time, always choosing the log that benefits most.
 * Each replica compacts its own log below its local high watermark. Accessed only from that loop.
 *
 * <p>Before each compaction the other replicas are queried for their compaction progress, because
 * tombstones and markers are purged only below that offset; see {@link io.dure.log.PurgeGuard}.
 *
 * <p>Background tasks read and write the segments in steps of about 1 MiB with a pause in between,
 * so that flushes are not delayed. Only the swap of a finished segment runs on the loop.
 *
 * <p>A read failure takes the replica offline but does not stop the node. If writing a compacted
 * segment fails, only the new segment is lost and the log is left unchanged.
 */
public final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  /** The pause after each step. It limits the share of disk bandwidth used by compaction. */
  private static final long PAUSE_MS = 5;

  private final LoopContext context;
  private final BrokerRequests brokerRequests;
  private final LongSupplier intervalMs;
  private final Supplier<Collection<ReplicaHost>> hosts;
  private final Set<ReplicaHost> uncompactable = new HashSet<>(0);

  /** The offset up to which a log must be compacted before it can repair another replica. */
  private final Map<ReplicaHost, Long> requestedEnds = new HashMap<>(0);

  /** The records of each read-only log for which the mirror's source has confirmed the settings. */
  private final Map<ReplicaHost, Compactable> allowed = new HashMap<>(0);

  private boolean awaitingReplicas;
  private Optional<Running> running = Optional.empty();

  /** The interval counts from this time, so that a change of it applies to the current wait. */
  private long checkedMs;

  /** The time of a check that does not wait for the interval. */
  private long earlyCheckMs = Long.MIN_VALUE;

  private record Running(ReplicaHost host, Compaction compaction) {}

  /**
   * Creates the compactor.
   *
   * @param intervalMs returns the current interval between checks for a log to compact
   */
  public Compactor(
      LoopContext context,
      BrokerRequests brokerRequests,
      LongSupplier intervalMs,
      Supplier<Collection<ReplicaHost>> hosts) {
    this.context = context;
    this.brokerRequests = brokerRequests;
    this.intervalMs = intervalMs;
    this.hosts = hosts;
  }

  /**
   * Requests compaction of the log up to {@code end} (exclusive), regardless of its dirty ratio.
   */
  void request(ReplicaHost host, long end) {
    requestedEnds.merge(host, end, Math::max);
  }

  /** See {@link io.dure.runtime.partition.api.CopiedLogs#compactable}. */
  public Optional<Compactable> awaitingSource(ReplicaHost host) {
    return Optional.of(host)
        .filter(
            it -> !it.isClosed() && isCompactable(it) && limit(it) < it.partition().highWatermark())
        .map(it ->
            new Compactable(
                it.partition().highWatermark(), it.log().settings().compactionSettings()));
  }

  public void allow(ReplicaHost host, Compactable records) {
    allowed.put(host, records);
  }

  /** Returns the end (exclusive) of the records that may be compacted. */
  private long limit(ReplicaHost host) {
    long committed = host.partition().highWatermark();
    if (!host.start().isReadOnly()) {
      return committed;
    }
    Compactable records = allowed.get(host);
    return records != null && records.settings().equals(host.log().settings().compactionSettings())
        ? Math.min(committed, records.end())
        : 0;
  }

  public void onTick(long nowMs) {
    long nextCheckMs = Math.min(earlyCheckMs, Clock.after(checkedMs, intervalMs.getAsLong()));
    if (awaitingReplicas || running.isPresent() || nowMs < nextCheckMs) {
      return;
    }
    beginInterval(nowMs);
    uncompactable.retainAll(hosts.get());
    allowed.keySet().removeIf(ReplicaHost::isClosed);
    requestedEnds
        .entrySet()
        .removeIf(each ->
            each.getKey().isClosed() || each.getKey().log().cleanedEnd() >= each.getValue());
    long wallMs = context.clock().plausibleWallMs();
    Optional<ReplicaHost> best = Optional.empty();
    double most = 0;
    for (ReplicaHost host : hosts.get()) {
      double priority = tryRead(host, () -> priority(host, wallMs)).orElse(0.0);
      if (priority > most) {
        most = priority;
        best = Optional.of(host);
      }
    }
    best.ifPresent(this::queryReplicas);
  }

  private void beginInterval(long nowMs) {
    checkedMs = nowMs;
    earlyCheckMs = Long.MAX_VALUE;
  }

  private void queryReplicas(ReplicaHost host) {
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

  private double priority(ReplicaHost host, long wallMs) {
    if (!isCompactable(host)) {
      return 0;
    }
    host.groupCommitLog().rollIfOld(wallMs);
    if (host.partition().isInternal()) {
      host.groupCommitLog().rollIfDoubled();
    }
    if (!context.diskSpace().acceptsReplication(maxWriteBytes(host))) {
      return 0;
    }
    double priority = host.log().compactionPriority(limit(host), wallMs);
    Long requestedEnd = requestedEnds.get(host);
    if (requestedEnd == null || requestedEnd > limit(host)) {
      return priority;
    }
    host.groupCommitLog().rollIfActive(requestedEnd - 1);
    // Use the lowest priority, because the records may be too recent to be compacted yet.
    return Math.max(priority, Double.MIN_VALUE);
  }

  /**
   * Runs {@code read}. Returns empty if the disk failed, which takes the replica offline, or if no
   * file can currently be opened.
   */
  private static <T> Optional<T> tryRead(ReplicaHost host, Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (DiskException e) {
      if (!e.isTransient()) {
        host.diskFailed(e);
      }
      return Optional.empty();
    }
  }

  /**
   * Returns an upper bound on the bytes that a compaction writes. The old segment is deleted only
   * after the new one is complete.
   */
  private static long maxWriteBytes(ReplicaHost host) {
    return Math.min(host.log().sizeBytes(), host.log().settings().segmentBytes());
  }

  private void begin(ReplicaHost host, long cleanedByOthers) {
    long committed = limit(host);
    long wallMs = context.clock().plausibleWallMs();
    // Every loop may be compacting at the same time.
    int maxKeys = Compaction.maxKeys(context.memory().heapBytes() / context.loopCount());
    tryRead(host, () -> host.log().beginCompaction(committed, wallMs, maxKeys, cleanedByOthers))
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
        .submit(attempt, context.loop(), () -> onStepCompleted(now, attempt.failure()));
  }

  private void onStepCompleted(Running now, Optional<DiskException> failure) {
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
      if (failure.get().isTransient()) {
        LOG.warn(
            "postponing compaction of partition {}: {}", now.host().id(), messageOf(failure.get()));
      } else {
        markUncompactable(now.host(), messageOf(failure.get()));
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
                "partition {}: cannot decode the records of the batch at offset {} ({});"
                    + " compaction retains such batches unchanged",
                now.host().id(),
                batch.offset(),
                batch.reason()));
    // Another log may need compaction, or this log may need another pass.
    earlyCheckMs = context.clock().nowMs() + PAUSE_MS;
    compaction
        .failure()
        .ifPresent(why -> {
          abandon(now);
          beginInterval(context.clock().nowMs());
          LOG.warn(
              "postponing compaction of partition {} until it is repaired: {}",
              now.host().id(),
              why);
          now.host().requestScrub(compaction.failedSegment());
        });
  }

  /**
   * Swaps in the compacted segment. Returns false if the disk failed. The recovery point may
   * already refer to the new segment, so its file is left for recovery, which completes the swap.
   */
  private boolean swap(Running now) {
    var failure = new ArrayList<DiskException>(0);
    context.runOrStop(
        now.host().id(),
        () -> {
          try {
            now.host().log().swap(now.compaction());
          } catch (DiskException e) {
            if (e.isTransient()) {
              throw e; // the swap is incomplete: the node stops and completes it at the next
              // startup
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

  private void markUncompactable(ReplicaHost host, String why) {
    LOG.error("compaction of partition {} has been disabled: {}", host.id(), why);
    uncompactable.add(host);
  }

  /**
   * Deletes the unfinished segment. If that fails, it is deleted by the next compaction or when the
   * log is next opened.
   */
  private static void abandon(Running now) {
    try {
      now.compaction().abandon();
    } catch (DiskException e) {
      LOG.warn(
          "partition {}: failed to delete an unfinished compacted segment: {}",
          now.host().id(),
          messageOf(e));
    }
  }

  private static String messageOf(DiskException e) {
    return String.valueOf(e.getMessage());
  }
}
