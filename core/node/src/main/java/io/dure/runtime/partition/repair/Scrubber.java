package io.dure.runtime.partition.repair;

import io.dure.base.DiskException;
import io.dure.config.StorageKeys;
import io.dure.log.ContentCheck;
import io.dure.log.Damage;
import io.dure.log.PartitionLog;
import io.dure.log.SegmentScrub;
import io.dure.log.format.MalformedBatch;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.ScrubMetrics;
import io.dure.runtime.host.ScrubTask;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.peer.BrokerRequests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slowly rereads all logs of one event loop to detect corruption while other replicas still have
 * the same records, and passes it to {@link DamageRepairs}. The first round begins shortly after
 * startup, because the disk may have changed while the node was down; further rounds follow
 * periodically. The first round that reads a log also decodes its records, and reports malformed
 * batches. Accessed only from that loop; background tasks read the disk.
 *
 * <p>It reads faster than its usual rate if that is needed to finish in half the interval. After a
 * failed read, it reads at up to 256 MiB/s for 10 s to find the range.
 */
public final class Scrubber {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /**
   * The minimum read rate of one loop. The rate is raised if a round would otherwise take more than
   * half its interval.
   */
  private static final long MIN_BYTES_PER_SECOND = 8L << 20;

  /** The read rate while a reader waits for a corrupt range to be found and repaired. */
  private static final long HURRIED_BYTES_PER_SECOND = 256L << 20;

  /** That rate applies for this long, and then not for a pause unless a range was found. */
  private static final long HURRY_MS = 10_000;

  private static final long HURRY_PAUSE_MS = 300_000;

  private final LoopContext context;
  private final DamageRepairs repairs;
  private final Supplier<Collection<ReplicaHost>> hosts;
  private final ScrubMetrics metrics;
  private final ArrayDeque<Position> round = new ArrayDeque<>();
  private final ArrayDeque<Position> urgent = new ArrayDeque<>();
  private final Map<ReplicaHost, ContentCheck> contentChecks = new WeakHashMap<>();
  private final long intervalMs;
  private Optional<Position> current = Optional.empty();
  private Optional<SegmentScrub> segment = Optional.empty();
  private long bytesPerSecond = MIN_BYTES_PER_SECOND;

  /** Whether {@link #current} came from the urgent queue. */
  private boolean currentIsUrgent;

  /** Whether the next round covers only logs that existed before this process started. */
  private boolean earlyRound;

  private boolean working;
  private long nextMs;
  private long nextRoundMs;
  private long hurryUntilMs = Long.MIN_VALUE;

  /** A position in a log from which to read, starting at {@code offset} (inclusive). */
  private record Position(ReplicaHost host, long offset) {
    boolean covers(Position other) {
      return host == other.host && offset <= other.offset;
    }
  }

  public Scrubber(
      LoopContext context,
      BrokerRequests brokerRequests,
      Supplier<Collection<ReplicaHost>> hosts,
      ScrubMetrics metrics) {
    this.context = context;
    this.repairs = new DamageRepairs(context, brokerRequests, metrics);
    this.hosts = hosts;
    this.metrics = metrics;
    this.intervalMs = context.settings().get(StorageKeys.SCRUB_INTERVAL_MS);
    this.earlyRound = ScrubTask.INITIAL_DELAY_MS < intervalMs;
    this.nextRoundMs = context.clock().nowMs() + Math.min(ScrubTask.INITIAL_DELAY_MS, intervalMs);
  }

  public DamageRepairs repairs() {
    return repairs;
  }

  /**
   * Prioritizes the scrub of a log because corruption was detected at {@code offset}. Repeated
   * reports before the scrub reaches that offset do not restart it.
   */
  public void prioritize(ReplicaHost damaged, long offset) {
    List<Damage> known = damaged.isClosed() ? List.of() : damaged.log().repair().damages();
    repairs.retrySoon(damaged);
    if (known.stream().anyMatch(it -> it.contains(offset))) {
      return;
    }
    long nowMs = context.clock().nowMs();
    if (known.isEmpty() && nowMs >= hurryUntilMs + HURRY_PAUSE_MS) {
      hurryUntilMs = nowMs + HURRY_MS;
      nextMs = Math.min(nextMs, nowMs);
    }
    // A caller that does not know the exact offset passes the log start offset.
    boolean inProgress =
        current
            .filter(now -> currentIsUrgent && now.host() == damaged)
            .filter(now -> now.offset() <= offset || offset <= damaged.log().history().start())
            .isPresent();
    if (!inProgress && urgent.stream().noneMatch(each -> each.host() == damaged)) {
      urgent.add(new Position(damaged, offset));
    }
  }

  public void onTick(long nowMs) {
    if (working
        || repairs.proceed(nowMs)
        || nowMs < nextMs
        || (intervalMs <= 0 && urgent.isEmpty() && current.isEmpty())) {
      return;
    }
    if (segment.isEmpty()) {
      beginSegment(nowMs);
    }
    segment.ifPresent(next -> read(current.orElseThrow().host(), next));
  }

  private void beginSegment(long nowMs) {
    if (!urgent.isEmpty()) {
      Position first = urgent.removeFirst();
      current.filter(now -> !first.covers(now)).ifPresent(round::addFirst);
      current = Optional.of(first);
      currentIsUrgent = true;
      moveRecoveryPoint(first.host()); // a reader may have detected corruption beyond it
    }
    while (current.isPresent() || nextLog(nowMs)) {
      Position now = current.orElseThrow();
      if (now.offset() == 0) {
        moveRecoveryPoint(now.host());
      }
      if (!now.host().isClosed()) {
        PartitionLog log = now.host().log();
        segment = log.repair().scrub(Math.max(now.offset(), log.history().start()));
        if (segment.isPresent()) {
          if (!currentIsUrgent) {
            segment
                .get()
                .checkContent(
                    contentChecks.computeIfAbsent(
                        now.host(), _ -> new ContentCheck(log.history().end())));
          }
          return;
        }
      }
      current = Optional.empty();
    }
  }

  /**
   * Advances the recovery point. Otherwise the newest records of a low-traffic log would not be
   * scrubbed for a long time.
   */
  private static void moveRecoveryPoint(ReplicaHost host) {
    if (host.isClosed()) {
      return;
    }
    try {
      host.log().repair().moveRecoveryPoint(host.groupCommitLog().isIdle());
    } catch (DiskException e) {
      host.diskFailed(e);
    }
  }

  /** Advances to the next log. Returns false if there is currently nothing to read. */
  private boolean nextLog(long nowMs) {
    if (round.isEmpty() && nowMs >= nextRoundMs && intervalMs > 0) {
      beginRound(nowMs);
    }
    current = Optional.ofNullable(round.poll());
    currentIsUrgent = false;
    return current.isPresent();
  }

  /**
   * Starts a round. Each process starts with a different log, so that all logs are scrubbed even if
   * the node restarts often.
   */
  private void beginRound(long nowMs) {
    nextRoundMs = nowMs + intervalMs;
    List<ReplicaHost> all = new ArrayList<>(hosts.get());
    if (earlyRound) {
      all.removeIf(ReplicaHost::beganEmpty);
      earlyRound = false;
    }
    Collections.rotate(all, context.settings().process().hashCode() % Math.max(1, all.size()));
    all.forEach(each -> round.add(new Position(each, 0)));
    long bytes = all.stream().mapToLong(each -> each.log().sizeBytes()).sum();
    bytesPerSecond = Math.max(MIN_BYTES_PER_SECOND, bytes * 2_000 / intervalMs);
  }

  private void read(ReplicaHost host, SegmentScrub from) {
    working = true;
    int before = from.readBytes();
    long workBefore = from.workBytes();
    boolean hurries =
        context.clock().nowMs() < hurryUntilMs && (currentIsUrgent || !urgent.isEmpty());
    long rate = Math.max(bytesPerSecond, hurries ? HURRIED_BYTES_PER_SECOND : 0);
    var reading = new ScrubTask(from, rate * ReplicaServices.TICK_MS / 1_000);
    context
        .backgroundTasks()
        .submit(
            reading,
            context.loop(),
            () -> {
              working = false;
              metrics.read((long) from.readBytes() - before);
              long bytes = from.workBytes() - workBefore;
              nextMs = context.clock().nowMs() + bytes * 1_000 / rate;
              if (from.isDone()) {
                current =
                    from.isLast() ? Optional.empty() : Optional.of(new Position(host, from.end()));
                segment = Optional.empty();
              }
              reading
                  .failure()
                  .ifPresent(why ->
                      LOG.warn(
                          "topic {}, partition {}: postponing the scrub: {}",
                          host.topicName(),
                          host.id().index(),
                          why.getMessage()));
              reportMalformed(host);
              reading.damage().ifPresent(damage -> onDamage(host, damage));
            });
  }

  private void reportMalformed(ReplicaHost host) {
    ContentCheck check = contentChecks.get(host);
    if (check == null) {
      return;
    }
    List<MalformedBatch> found = check.takeFound();
    for (MalformedBatch batch : found) {
      LOG.warn(
          "topic {}, partition {}: the batch at offset {} is invalid as its producer wrote it: {}."
              + " The disk is intact. {}",
          host.topicName(),
          host.id().index(),
          batch.offset(),
          batch.problem(),
          batch.advice());
    }
    if (!found.isEmpty() && check.hasStopped()) {
      LOG.warn(
          "topic {}, partition {}: the batches from offset {} on were not examined, and more of"
              + " them may be invalid",
          host.topicName(),
          host.id().index(),
          found.getLast().end());
    }
  }

  private void onDamage(ReplicaHost host, Damage damage) {
    if (repairs.onFound(host, damage) && urgent.isEmpty()) {
      hurryUntilMs = Long.MIN_VALUE;
    }
  }
}
