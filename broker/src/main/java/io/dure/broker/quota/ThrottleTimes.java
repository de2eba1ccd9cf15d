package io.dure.broker.quota;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How long clients had to wait because of their quotas since this node started. The first wait of
 * each is logged. After the first {@value #MOST} clients, further ones are summed up. Thread-safe.
 */
public final class ThrottleTimes {
  private static final Logger log = LoggerFactory.getLogger(ThrottleTimes.class);
  private static final int MOST = 200;
  private static final String OTHERS = "others";

  /**
   * @param client whom the quota is for, for people
   */
  private record Subject(QuotaKind kind, String client) {}

  /**
   * The waits that one quota has caused.
   *
   * @param client whom the quota is for, such as {@code user billing}
   * @param waitedMs the sum over all connections
   */
  public record Throttled(QuotaKind kind, String client, long waitedMs) {}

  private final Map<Subject, Long> waitedMs = new ConcurrentHashMap<>();

  void add(QuotaKind kind, Object client, long ms) {
    var subject = new Subject(kind, client.toString());
    if (!waitedMs.containsKey(subject) && waitedMs.size() >= MOST) {
      subject = new Subject(kind, OTHERS);
    }
    if (waitedMs.merge(subject, ms, Long::sum) == ms) {
      log.info(
          "{} uses more than its quota {} and has to wait; dure_throttled_seconds_total in"
              + " /metrics counts how long",
          subject.client(),
          kind.key());
    }
  }

  /** Whoever waited longest comes first. */
  public List<Throttled> all() {
    return waitedMs.entrySet().stream()
        .map(each -> new Throttled(each.getKey().kind(), each.getKey().client(), each.getValue()))
        .sorted(Comparator.comparingLong(Throttled::waitedMs).reversed())
        .toList();
  }
}
