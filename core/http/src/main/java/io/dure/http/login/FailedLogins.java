package io.dure.http.login;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Throttles password guessing. After {@value #ALLOWED_FAILURES} failed logins for a user, further
 * attempts from the same address must wait. The wait doubles each time, up to one minute. Other
 * addresses are not affected, so an attacker cannot lock a user out. Thread-safe.
 */
final class FailedLogins {
  static final int ALLOWED_FAILURES = 5;
  private static final long FIRST_WAIT_MS = 1_000;
  private static final long MAX_WAIT_MS = 60_000;

  /** Earlier failures are forgotten after this time without an attempt. */
  private static final long EXPIRY_MS = 15 * 60_000;

  private static final int MAX_ENTRIES = 10_000;

  private final Map<Key, Failures> failures =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Failures> eldest) {
          return size() > MAX_ENTRIES;
        }
      };

  private record Key(String user, String host) {}

  private record Failures(int count, long lastMs) {
    long waitMs() {
      return count < ALLOWED_FAILURES
          ? 0
          : Math.min(MAX_WAIT_MS, FIRST_WAIT_MS << Math.min(count - ALLOWED_FAILURES, 10));
    }
  }

  /** Returns how long the next attempt must wait, or 0 if it may proceed. */
  synchronized long waitMs(String user, String host, long nowMs) {
    Failures known = failures.get(new Key(user, host));
    return known == null ? 0 : Math.max(0, known.lastMs() + known.waitMs() - nowMs);
  }

  synchronized void failed(String user, String host, long nowMs) {
    var key = new Key(user, host);
    Failures before = failures.remove(key); // reinserted below as the newest entry
    int earlier = before == null || nowMs - before.lastMs() > EXPIRY_MS ? 0 : before.count();
    failures.put(key, new Failures(earlier + 1, nowMs));
  }

  synchronized void succeeded(String user, String host) {
    failures.remove(new Key(user, host));
  }
}
