package io.dure.broker.quota;

import io.dure.metadata.ClusterImage;
import io.dure.metadata.QuotaEntity;
import io.dure.text.QuotaWait;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which clients were throttled in the last ten minutes, and by which quota. At most {@value
 * #MAX_ENTRIES} entries are tracked, and additional ones are ignored. Thread-safe.
 */
public final class RecentWaits {
  private static final long MINUTE_MS = 60_000;
  private static final int MINUTES = 10;
  private static final int MAX_ENTRIES = 200;

  private record Subject(QuotaKind kind, String client, String team) {}

  /**
   * @param quota the most recently applied quota
   * @param untilMs the monotonic time at which the last throttle period ends
   * @param waitedMs the total throttle time, by the minute in which the throttling started
   */
  private record Sums(
      QuotaEntity quota, double perSecond, long untilMs, TreeMap<Long, Long> waitedMs) {
    boolean isExpired(long nowMs) {
      return waitedMs.lastKey() <= nowMs / MINUTE_MS - MINUTES;
    }

    boolean isCurrent(Subject subject, ClusterImage image) {
      return Optional.ofNullable(image.quotas().of(quota).get(subject.kind().key()))
          .or(() ->
              image.teams().team(subject.team()).flatMap(subject.kind()::of).map(Long::doubleValue))
          .equals(Optional.of(perSecond));
    }
  }

  private final Map<Subject, Sums> all = new ConcurrentHashMap<>();

  void add(
      QuotaKind kind, Object client, QuotaEntity quota, double perSecond, long ms, long nowMs) {
    var subject =
        new Subject(kind, client.toString(), client instanceof Client it ? it.team() : "");
    if (!all.containsKey(subject) && all.size() >= MAX_ENTRIES) {
      all.values().removeIf(each -> each.isExpired(nowMs));
      if (all.size() >= MAX_ENTRIES) {
        return;
      }
    }
    long minute = nowMs / MINUTE_MS;
    all.compute(
        subject,
        (_, before) -> {
          // Copy the map, because readers may still be using the previous one.
          var waitedMs = new TreeMap<Long, Long>();
          if (before != null) {
            waitedMs.putAll(before.waitedMs().tailMap(minute - MINUTES, false));
          }
          waitedMs.merge(minute, ms, Long::sum);
          long untilMs = Math.max(before == null ? 0 : before.untilMs(), nowMs + ms);
          return new Sums(quota, perSecond, untilMs, waitedMs);
        });
  }

  /**
   * Returns the entries in descending order of throttle time, except those whose quota has since
   * been changed or removed.
   */
  public List<QuotaWait> all(ClusterImage image, long nowMs) {
    return all.entrySet().stream()
        .filter(each -> !each.getValue().isExpired(nowMs))
        .filter(each -> each.getValue().isCurrent(each.getKey(), image))
        .map(each -> wait(each.getKey(), each.getValue(), nowMs))
        .sorted(Comparator.comparingLong(QuotaWait::waitedMs).reversed())
        .toList();
  }

  private static QuotaWait wait(Subject subject, Sums sums, long nowMs) {
    long waitedMs =
        sums.waitedMs().tailMap(nowMs / MINUTE_MS - MINUTES, false).values().stream()
            .mapToLong(Long::longValue)
            .sum();
    Map<String, String> target = new HashMap<>();
    sums.quota()
        .parts()
        .forEach(part -> target.put(part.kind().kafkaName(), part.name().orElse("")));
    if (!subject.team().isEmpty()) {
      target.put("team", subject.team());
    }
    return new QuotaWait(
        subject.client(),
        subject.kind().key(),
        sums.perSecond(),
        target,
        waitedMs,
        Math.max(0, nowMs - sums.untilMs()));
  }
}
