package io.dure.runtime.partition.repair;

import io.dure.log.Damage;
import io.dure.rpc.CorruptRange;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.ScrubMetrics;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The corrupt ranges of one event loop's logs. Runs one {@link RangeRepair} at a time, and repeats
 * those that fail, since another replica may come back online. Accessed only from that loop.
 *
 * <p>Until a range is repaired, readers stop at it with KAFKA_STORAGE_ERROR, which clients retry
 * silently. After 10 s of failed repairs, or at once without other replicas, the error becomes
 * CORRUPT_MESSAGE, and the repair is retried every 30 s.
 *
 * <p>Damaged records below the log start offset are overwritten with an empty batch of the same
 * size, because lookups pass over them. A recovery from further damage can lower the start offset.
 * Reads and scrubs then treat that batch as a damaged range.
 */
public final class DamageRepairs {
  private static final Logger LOG = LoggerFactory.getLogger(DamageRepairs.class);

  /**
   * The time for which the other replicas are awaited before readers learn that a range is
   * unrepairable. Most consumers stop at that error.
   */
  private static final long PATIENCE_MS = 10_000;

  /** The retry interval during that time, and while a reader or an operator waits. */
  private static final long SHORT_RETRY_MS = 1_000;

  private static final long LONG_RETRY_MS = 30_000;

  private record Range(ReplicaHost host, Damage damage) {
    boolean isGone() {
      return host.isClosed() || !host.log().repair().damages().contains(damage);
    }

    @Override
    public String toString() {
      return "topic %s, partition %d: offsets %d to %d"
          .formatted(host.topicName(), host.id().index(), damage.from(), damage.end() - 1);
    }
  }

  private static final class Attempts {
    private final long foundMs;
    private long dueMs;
    private boolean isUnrepairable;
    private boolean isGivenUp;

    Attempts(long foundMs) {
      this.foundMs = foundMs;
      this.dueMs = foundMs;
    }
  }

  private final LoopContext context;
  private final BrokerRequests brokerRequests;
  private final ScrubMetrics metrics;
  private final Map<Range, Attempts> ranges = new LinkedHashMap<>(0);
  private boolean isWorking;

  DamageRepairs(LoopContext context, BrokerRequests brokerRequests, ScrubMetrics metrics) {
    this.context = context;
    this.brokerRequests = brokerRequests;
    this.metrics = metrics;
  }

  /** Returns the corrupt ranges of a replica that have records that are not deleted. */
  public static List<CorruptRange> of(ReplicaHost host) {
    return host.log().repair().damages().stream()
        .filter(damage -> damage.end() > host.log().startOffset())
        .sorted(Comparator.comparingLong(Damage::from))
        .map(damage ->
            new CorruptRange(
                host.topicName(),
                host.id().index(),
                Math.max(damage.from(), host.log().startOffset()),
                damage.end(),
                damage.flaw(),
                host.partition().leads()))
        .toList();
  }

  /**
   * Handles a range that a scrub has found. A follower's uncommitted range is left to a later
   * scrub, because it may yet be truncated. A leader's may keep it from committing.
   *
   * @return whether the range is new
   */
  boolean onFound(ReplicaHost host, Damage damage) {
    if (host.isClosed()
        || (damage.end() > host.partition().highWatermark() && !host.partition().leads())
        || !host.log().repair().recordDamage(damage)) {
      return false;
    }
    var range = new Range(host, damage);
    metrics.countDamage();
    LOG.error("{} are corrupt: {}; repairing them from another replica", range, damage.flaw());
    ranges.put(range, new Attempts(nowMs()));
    return true;
  }

  /** Shortens the wait for the next attempts of a log's ranges, because a reader needs one. */
  void retrySoon(ReplicaHost host) {
    ranges.forEach((range, attempts) -> {
      if (range.host() == host) {
        attempts.dueMs = Math.min(attempts.dueMs, nowMs() + SHORT_RETRY_MS);
      }
    });
  }

  /**
   * Lets the next attempts replace the leader's ranges that lie within these offsets without their
   * records, unless another replica provides them.
   *
   * @param end exclusive
   * @return the reason if the request is rejected
   */
  public Optional<String> giveUp(ReplicaHost host, long from, long end) {
    if (!host.partition().leads()) {
      return Optional.of("This broker no longer leads the partition.");
    }
    List<Range> selected =
        ranges.keySet().stream()
            .filter(it -> it.host() == host && !it.isGone() && it.damage().end() <= end)
            .filter(it -> Math.max(it.damage().from(), host.log().startOffset()) >= from)
            .toList();
    if (host.inSync().size() > 1
        && selected.stream().anyMatch(it -> it.damage().sizeBytes() > RangeRequest.MAX_BYTES)) {
      return Optional.of(
          "The range is too large to be repaired in place, but another replica is in sync. See"
              + " docs/operate/failures.md#corrupt-records.");
    }
    ranges.forEach((range, attempts) -> attempts.isGivenUp |= selected.contains(range));
    retrySoon(host);
    return Optional.empty();
  }

  /** Starts the repair that is most overdue, if any. Returns whether a repair is in progress. */
  boolean proceed(long nowMs) {
    if (!isWorking && !ranges.isEmpty()) {
      ranges.keySet().removeIf(Range::isGone);
      ranges.entrySet().stream()
          .min(Comparator.comparingLong(it -> it.getValue().dueMs))
          .filter(it -> it.getValue().dueMs <= nowMs)
          .ifPresent(it -> repair(it.getKey(), it.getValue()));
    }
    return isWorking;
  }

  private void repair(Range range, Attempts attempts) {
    isWorking = true;
    new RangeRepair(
            context,
            brokerRequests,
            range.host(),
            range.damage(),
            damage -> isGivenUp(new Range(range.host(), damage)),
            outcome -> onEnded(range, attempts, outcome))
        .begin();
  }

  private boolean isGivenUp(Range range) {
    Attempts attempts = ranges.get(range);
    return attempts != null && attempts.isGivenUp && range.host().partition().leads();
  }

  private void onEnded(Range range, Attempts attempts, RangeRepair.Outcome outcome) {
    isWorking = false;
    switch (outcome) {
      case MENDED -> {
        metrics.countRepair();
        LOG.info("{} are repaired", range);
        range.host().clients().commitWatchers().wakeAll();
      }
      case GIVEN_UP -> {
        ranges.keySet().stream()
            .filter(it -> it.host() == range.host() && it.isGone() && isGivenUp(it))
            .forEach(it -> LOG.warn("{} were given up, as an operator requested", it));
        range.host().clients().commitWatchers().wakeAll();
      }
      case NOT_FOUND -> onNotFound(range, attempts);
      case CANCELED -> {}
    }
    boolean isAwaited = !attempts.isUnrepairable || attempts.isGivenUp;
    attempts.dueMs = nowMs() + (isAwaited ? SHORT_RETRY_MS : LONG_RETRY_MS);
  }

  private void onNotFound(Range range, Attempts attempts) {
    boolean isAlone = range.host().partition().image().members().size() == 1;
    if (!attempts.isUnrepairable && (isAlone || nowMs() - attempts.foundMs >= PATIENCE_MS)) {
      attempts.isUnrepairable = true;
      range.host().log().repair().markUnrepairable(range.damage());
      LOG.error(
          "{} cannot be read, because no other replica has provided them; retrying every {} s. See"
              + " docs/operate/failures.md#corrupt-records",
          range,
          LONG_RETRY_MS / 1_000);
    }
  }

  private long nowMs() {
    return context.clock().nowMs();
  }
}
