package io.dure.runtime.partition.repair;

import io.dure.base.DiskException;
import io.dure.log.Damage;
import io.dure.log.PartitionLog;
import io.dure.log.SegmentScrub;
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
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all logs of one event loop again, slowly, to find damage while other replicas still hold
 * the same records, and repairs it from them. The first round begins soon after the start, because
 * the disk may have changed while the node was down; further rounds follow periodically. Accessed
 * only from that loop; background tasks read the disk.
 */
public final class Scrubber {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /**
   * Reading rate of one loop. It is higher if a round would otherwise take more than half its
   * period.
   */
  private static final long LEAST_BYTES_PER_SECOND = 8L << 20;

  /**
   * After this time damage that could not be repaired is tried again: another replica may be back.
   */
  private static final long TRY_AGAIN_MS = 30_000;

  private final LoopContext context;
  private final BrokerRequests brokerRequests;
  private final Supplier<Collection<ReplicaHost>> hosts;
  private final ScrubMetrics metrics;
  private final ArrayDeque<Place> round = new ArrayDeque<>();
  private final ArrayDeque<Place> urgent = new ArrayDeque<>();
  private final ArrayDeque<Unrepaired> unrepaired = new ArrayDeque<>();
  private final long everyMs;
  private Optional<Place> current = Optional.empty();
  private Optional<SegmentScrub> segment = Optional.empty();
  private long bytesPerSecond = LEAST_BYTES_PER_SECOND;

  /** Whether {@link #current} was urgent. */
  private boolean hurried;

  /** Whether the next round is only for what was on the disk before this process. */
  private boolean earlyRound;

  private boolean working;
  private long nextMs;
  private long nextRoundMs;
  private long tryAgainMs;

  /** Where to read a log: from {@code offset} (inclusive) on. */
  private record Place(ReplicaHost host, long offset) {
    boolean covers(Place other) {
      return host == other.host && offset <= other.offset;
    }
  }

  private record Unrepaired(ReplicaHost host, Damage damage) {}

  public Scrubber(
      LoopContext context,
      BrokerRequests brokerRequests,
      Supplier<Collection<ReplicaHost>> hosts,
      ScrubMetrics metrics) {
    this.context = context;
    this.brokerRequests = brokerRequests;
    this.hosts = hosts;
    this.metrics = metrics;
    this.everyMs = context.settings().scrubEveryMs();
    this.earlyRound = ScrubTask.FIRST_AFTER_MS < everyMs;
    this.nextRoundMs = context.clock().nowMs() + Math.min(ScrubTask.FIRST_AFTER_MS, everyMs);
  }

  /**
   * Scrubs a log first, because damage was found at {@code offset}. Whoever found it may find it
   * again before it is reached, which does not have the scrub begin anew.
   */
  public void lookAt(ReplicaHost damaged, long offset) {
    // Who does not know the place names the log's start.
    boolean isUnderWay =
        current
            .filter(now -> hurried && now.host() == damaged)
            .filter(now -> now.offset() <= offset || offset <= damaged.history().start())
            .isPresent();
    if (!isUnderWay && urgent.stream().noneMatch(each -> each.host() == damaged)) {
      urgent.add(new Place(damaged, offset));
    }
  }

  public void onTick(long nowMs) {
    if (working || nowMs < nextMs || (everyMs <= 0 && urgent.isEmpty())) {
      return;
    }
    if (nowMs >= tryAgainMs) {
      tryAgainMs = nowMs + Math.min(TRY_AGAIN_MS, Math.max(1, everyMs));
      findUnrepaired();
    }
    Unrepaired again = unrepaired.poll();
    if (again != null) {
      if (!again.host().isClosed()) {
        repairDamage(again.host(), again.damage(), true);
      }
      return;
    }
    if (segment.isEmpty()) {
      beginSegment(nowMs);
    }
    segment.ifPresent(next -> read(current.orElseThrow().host(), next));
  }

  private void findUnrepaired() {
    unrepaired.clear();
    for (ReplicaHost host : hosts.get()) {
      host.log().repair().damages().forEach(damage -> unrepaired.add(new Unrepaired(host, damage)));
    }
  }

  private void beginSegment(long nowMs) {
    if (!urgent.isEmpty()) {
      Place first = urgent.removeFirst();
      current.filter(now -> !first.covers(now)).ifPresent(round::addFirst);
      current = Optional.of(first);
      hurried = true;
      moveRecoveryPoint(first.host()); // a reader may have found damage past it
    }
    while (current.isPresent() || nextLog(nowMs)) {
      Place now = current.orElseThrow();
      if (now.offset() == 0) {
        moveRecoveryPoint(now.host());
      }
      if (!now.host().isClosed()) {
        PartitionLog log = now.host().log();
        segment = log.repair().scrub(Math.max(now.offset(), log.history().start()));
        if (segment.isPresent()) {
          return;
        }
      }
      current = Optional.empty();
    }
  }

  /** Otherwise the newest records of a log with little traffic would not be read for long. */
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

  /** Returns false if there is nothing to read now. */
  private boolean nextLog(long nowMs) {
    if (round.isEmpty() && nowMs >= nextRoundMs && everyMs > 0) {
      beginRound(nowMs);
    }
    current = Optional.ofNullable(round.poll());
    hurried = false;
    return current.isPresent();
  }

  /**
   * Each process begins with another log, so that all get their turn even if the node is restarted
   * often.
   */
  private void beginRound(long nowMs) {
    nextRoundMs = nowMs + everyMs;
    List<ReplicaHost> all = new ArrayList<>(hosts.get());
    if (earlyRound) {
      all.removeIf(ReplicaHost::beganEmpty);
      earlyRound = false;
    }
    Collections.rotate(all, context.settings().process().hashCode() % Math.max(1, all.size()));
    all.forEach(each -> round.add(new Place(each, 0)));
    long bytes = all.stream().mapToLong(each -> each.log().sizeBytes()).sum();
    bytesPerSecond = Math.max(LEAST_BYTES_PER_SECOND, bytes * 2_000 / everyMs);
  }

  private void read(ReplicaHost host, SegmentScrub from) {
    working = true;
    int before = from.readBytes();
    var reading = new ScrubTask(from, bytesPerSecond * ReplicaServices.TICK_MS / 1_000);
    context
        .backgroundTasks()
        .submit(
            reading,
            context.loop(),
            () -> {
              working = false;
              long bytes = (long) from.readBytes() - before;
              metrics.read(bytes);
              nextMs = context.clock().nowMs() + bytes * 1_000 / bytesPerSecond;
              if (from.isDone()) {
                current =
                    from.isLast() ? Optional.empty() : Optional.of(new Place(host, from.end()));
                segment = Optional.empty();
              }
              reading
                  .failure()
                  .ifPresent(why ->
                      LOG.warn(
                          "partition {} is looked through later: {}", host.id(), why.getMessage()));
              reading.damage().ifPresent(damage -> onDamage(host, damage));
            });
  }

  /** Damage above the high watermark is ignored; the next round finds it again. */
  private void onDamage(ReplicaHost host, Damage damage) {
    if (host.isClosed()
        || damage.end() > host.partition().highWatermark()
        || !host.log().repair().noteDamage(damage)) {
      return;
    }
    metrics.foundDamage();
    LOG.error(
        "partition {} is damaged from offset {} to {}: {}; that is copied from another replica",
        host.id(),
        damage.from(),
        damage.end(),
        damage.flaw());
    repairDamage(host, damage, false);
  }

  private void repairDamage(ReplicaHost host, Damage damage, boolean again) {
    working = true;
    new StretchRepair(
            context,
            brokerRequests,
            host,
            damage,
            outcome -> onRepaired(host, damage, again, outcome))
        .begin();
  }

  private void onRepaired(
      ReplicaHost host, Damage damage, boolean again, StretchRepair.Outcome outcome) {
    working = false;
    switch (outcome) {
      case MENDED -> {
        metrics.mendedOne();
        LOG.info(
            "partition {} holds offsets {} to {} again", host.id(), damage.from(), damage.end());
        host.clients().commitWatchers().wakeAll();
      }
      case NOT_FOUND -> {
        if (!again) {
          LOG.warn(
              "partition {}: no other replica has offsets {} to {} now; they are asked again every"
                  + " {} s",
              host.id(),
              damage.from(),
              damage.end(),
              TRY_AGAIN_MS / 1_000);
        }
      }
      case OVER -> {}
    }
  }
}
