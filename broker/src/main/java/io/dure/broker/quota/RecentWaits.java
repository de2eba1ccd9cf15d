package io.dure.broker.quota;

import io.dure.base.QuotaWait;
import io.dure.metadata.QuotaEntity;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which clients had to wait within the last ten minutes, and for which quota. While there are
 * {@value #MOST} of them, further ones are left out. Thread-safe.
 */
public final class RecentWaits {
  private static final long MINUTE_MS = 60_000;
  private static final int MINUTES = 10;
  private static final int MOST = 200;

  private record Subject(QuotaKind kind, String client) {}

  /**
   * @param quota the one that applied last
   * @param untilMs monotonic time at which the last wait ends
   * @param waitedMs sums by the minute in which the waits began
   */
  private record Sums(
      QuotaEntity quota, double perSecond, long untilMs, TreeMap<Long, Long> waitedMs) {
    boolean isOver(long nowMs) {
      return waitedMs.lastKey() <= nowMs / MINUTE_MS - MINUTES;
    }
  }

  private final Map<Subject, Sums> all = new ConcurrentHashMap<>();

  void add(
      QuotaKind kind, Object client, QuotaEntity quota, double perSecond, long ms, long nowMs) {
    var subject = new Subject(kind, client.toString());
    if (!all.containsKey(subject) && all.size() >= MOST) {
      all.values().removeIf(each -> each.isOver(nowMs));
      if (all.size() >= MOST) {
        return;
      }
    }
    long minute = nowMs / MINUTE_MS;
    all.compute(
        subject,
        (_, before) -> {
          // Copied, as readers may look at the earlier one.
          var waitedMs = new TreeMap<Long, Long>();
          if (before != null) {
            waitedMs.putAll(before.waitedMs().tailMap(minute - MINUTES, false));
          }
          waitedMs.merge(minute, ms, Long::sum);
          long untilMs = Math.max(before == null ? 0 : before.untilMs(), nowMs + ms);
          return new Sums(quota, perSecond, untilMs, waitedMs);
        });
  }

  /** Whoever waited longest comes first. */
  public List<QuotaWait> all(long nowMs) {
    return all.entrySet().stream()
        .filter(each -> !each.getValue().isOver(nowMs))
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
    return new QuotaWait(
        subject.client(),
        subject.kind().key(),
        sums.perSecond(),
        target,
        waitedMs,
        Math.max(0, nowMs - sums.untilMs()));
  }
}
