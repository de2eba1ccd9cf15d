package io.dure.runtime.clients;

import io.dure.base.TopicId;
import io.dure.model.ClientTotals;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ClientStatus.Count;
import io.dure.rpc.ClientStatus.Failure;
import io.dure.wire.RequestKind;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The counters of one client. Any thread counts and reads without a lock. Entries are added to the
 * maps and removed only under the lock of the {@link ClientTable}.
 */
final class ClientRow {
  static final int RECEIVED = 0;
  static final int SENT = 1;
  static final int ERRORS = 2;
  static final int THROTTLED = 3;
  static final int CONNECTS = 4;
  static final int PRODUCER_IDS = 5;
  static final int FAILED_LOGINS = 6;

  /** The first of the counters for the kinds of requests. */
  static final int REQUESTS = 7;

  private static final List<RequestKind> KINDS = List.of(RequestKind.values());
  private static final int MAX_LISTED_FAILURES = 8;

  final ClientStatus.Key key;
  final UserRows owner;
  final Meter meter;
  final Map<TopicId, UseCounters> writes = new ConcurrentHashMap<>(2);
  final Map<TopicId, UseCounters> reads = new ConcurrentHashMap<>(2);
  final Map<String, UseCounters> groups = new ConcurrentHashMap<>(2);
  final Map<WireError, ErrorCounters> errors = new ConcurrentHashMap<>(2);
  volatile long lastMs;
  volatile int connections;

  /** The ID of the password of the latest login, or 0. */
  volatile int passwordId;

  /** The monotonic time before which the row takes no further topics and groups. */
  volatile long fullUntilMs = Long.MIN_VALUE;

  // Guarded by the table's lock.
  final Set<ClientLink> links = new LinkedHashSet<>(2);
  long sizeBytes;
  boolean isEvicted;

  ClientRow(ClientStatus.Key key, UserRows owner, long nowMs) {
    this.key = key;
    this.owner = owner;
    this.meter = new Meter(REQUESTS + KINDS.size(), nowMs);
    this.lastMs = nowMs;
  }

  void touch(long nowMs) {
    meter.advance(nowMs);
    if (nowMs > lastMs) {
      lastMs = nowMs;
    }
  }

  boolean hasUses() {
    return !(writes.isEmpty() && reads.isEmpty() && groups.isEmpty());
  }

  boolean isUnused() {
    return connections == 0
        && meter.total(CONNECTS) == 0
        && !hasUses()
        && totals().equals(ClientTotals.NONE);
  }

  ClientTotals totals() {
    long requests = 0;
    for (RequestKind kind : KINDS) {
      requests += meter.total(REQUESTS + kind.ordinal());
    }
    return new ClientTotals(
        meter.total(RECEIVED),
        meter.total(SENT),
        requests,
        meter.total(ERRORS),
        meter.total(FAILED_LOGINS));
  }

  /** Returns the status without the uses. */
  ClientStatus report(Now now) {
    Map<String, Long> byKind = new LinkedHashMap<>();
    var requests = new Count(0, 0);
    for (RequestKind kind : KINDS) {
      Count count = meter.count(REQUESTS + kind.ordinal(), now.ms());
      if (count.total() > 0) {
        byKind.put(kind.label(), count.total());
        requests = requests.plus(count);
      }
    }
    return new ClientStatus(
        key,
        connections,
        now.toWallMs(lastMs),
        meter.count(RECEIVED, now.ms()),
        meter.count(SENT, now.ms()),
        requests,
        meter.count(ERRORS, now.ms()),
        meter.count(THROTTLED, now.ms()),
        meter.count(CONNECTS, now.ms()),
        meter.count(PRODUCER_IDS, now.ms()),
        meter.count(FAILED_LOGINS, now.ms()),
        byKind,
        errors.values().stream()
            .map(it -> it.report(now))
            .sorted(Failure.NOTABLE_FIRST)
            .limit(MAX_LISTED_FAILURES)
            .toList(),
        List.of());
  }
}
