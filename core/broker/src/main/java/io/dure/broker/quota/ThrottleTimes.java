package io.dure.broker.quota;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the total throttle time of clients since this node started, and logs the first time each
 * client is throttled. After the first {@value #MAX_CLIENTS} clients, additional clients are
 * aggregated. Thread-safe.
 */
public final class ThrottleTimes {
  private static final Logger log = LoggerFactory.getLogger(ThrottleTimes.class);
  private static final int MAX_CLIENTS = 200;
  private static final String OTHERS = "others";

  /**
   * @param client a human-readable name of the clients that the quota applies to
   */
  private record Subject(QuotaKind kind, String client) {}

  /**
   * The throttling caused by a quota.
   *
   * @param client the clients that the quota applies to, such as {@code user billing}
   * @param waitedMs the total throttle time across all connections
   */
  public record Throttled(QuotaKind kind, String client, long waitedMs) {}

  private final Map<Subject, Long> waitedMs = new ConcurrentHashMap<>();

  void add(QuotaKind kind, Object client, long ms) {
    var subject = new Subject(kind, client.toString());
    if (!waitedMs.containsKey(subject) && waitedMs.size() >= MAX_CLIENTS) {
      subject = new Subject(kind, OTHERS);
    }
    if (waitedMs.merge(subject, ms, Long::sum) == ms) {
      log.info(
          "{} exceeded its {} quota and is being throttled; see dure_throttled_seconds_total"
              + " in /metrics for the throttle time",
          subject.client(),
          kind.key());
    }
  }

  /** Returns the entries in descending order of throttle time. */
  public List<Throttled> all() {
    return waitedMs.entrySet().stream()
        .map(each -> new Throttled(each.getKey().kind(), each.getKey().client(), each.getValue()))
        .sorted(Comparator.comparingLong(Throttled::waitedMs).reversed())
        .toList();
  }
}
