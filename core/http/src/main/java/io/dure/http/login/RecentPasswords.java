package io.dure.http.login;

import io.dure.http.login.Accounts.Check;
import io.dure.text.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Remembers the right passwords for a few seconds, as salted hashes. Programs send their password
 * with each request, and verifying it takes longer than serving the request. Thread-safe.
 */
final class RecentPasswords {
  /** Bounds the use of a password that expires without a change of its version. */
  static final long EXPIRY_MS = 5_000;

  private static final int MAX_ENTRIES = 1_000;

  private final String salt = UUID.randomUUID().toString();

  /** The time of each verification, oldest first. Guarded by this. */
  private final SequencedMap<String, Long> verifiedMs = new LinkedHashMap<>();

  /**
   * @param credentials the user, the password and the password's version
   */
  Check check(List<String> credentials, long nowMs, Supplier<Check> verify) {
    String key = Sessions.hash(salt + Json.write(credentials));
    if (isRecent(key, nowMs)) {
      return Check.RIGHT;
    }
    Check check = verify.get();
    if (check == Check.RIGHT) {
      remember(key, nowMs);
    }
    return check;
  }

  private synchronized boolean isRecent(String key, long nowMs) {
    Long atMs = verifiedMs.get(key);
    return atMs != null && nowMs - atMs < EXPIRY_MS;
  }

  private synchronized void remember(String key, long nowMs) {
    verifiedMs.putLast(key, nowMs);
    if (verifiedMs.size() > MAX_ENTRIES) {
      verifiedMs.pollFirstEntry();
    }
  }
}
