package io.dure.console.login;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Slows down who tries passwords. After {@value #FREE} wrong ones for a user the next attempt from
 * the same address has to wait, each time twice as long, a minute at most. Others are not held up:
 * nobody can lock a user out from elsewhere. Thread-safe.
 */
final class FailedLogins {
  static final int FREE = 5;
  private static final long FIRST_WAIT_MS = 1_000;
  private static final long LONGEST_WAIT_MS = 60_000;

  /** After this time without an attempt the earlier ones are forgotten. */
  private static final long FORGOTTEN_AFTER_MS = 15 * 60_000;

  private static final int MOST = 10_000;

  private final Map<Key, Failures> failures =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Failures> eldest) {
          return size() > MOST;
        }
      };

  private record Key(String user, String host) {}

  private record Failures(int count, long lastMs) {
    long waitMs() {
      return count < FREE
          ? 0
          : Math.min(LONGEST_WAIT_MS, FIRST_WAIT_MS << Math.min(count - FREE, 10));
    }
  }

  /** How long the next attempt has to wait; 0 if it need not. */
  synchronized long waitMs(String user, String host, long nowMs) {
    Failures known = failures.get(new Key(user, host));
    return known == null ? 0 : Math.max(0, known.lastMs() + known.waitMs() - nowMs);
  }

  synchronized void failed(String user, String host, long nowMs) {
    var key = new Key(user, host);
    Failures before = failures.remove(key); // so that it is the newest one again
    int earlier =
        before == null || nowMs - before.lastMs() > FORGOTTEN_AFTER_MS ? 0 : before.count();
    failures.put(key, new Failures(earlier + 1, nowMs));
  }

  synchronized void succeeded(String user, String host) {
    failures.remove(new Key(user, host));
  }
}
