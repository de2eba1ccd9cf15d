package io.dure.http.login;

import io.dure.http.login.Accounts.Check;
import io.dure.text.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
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

  private record Verified(Check check, long atMs) {}

  /** Oldest first. Guarded by this. */
  private final SequencedMap<String, Verified> verified = new LinkedHashMap<>();

  /**
   * @param credentials the user, the password and the password's version
   */
  Check check(List<String> credentials, long nowMs, Supplier<Check> verify) {
    String key = Sessions.hash(salt + Json.write(credentials));
    Optional<Check> recent = recent(key, nowMs);
    if (recent.isPresent()) {
      return recent.get();
    }
    Check check = verify.get();
    if (check == Check.RIGHT || check == Check.PREVIOUS) {
      remember(key, new Verified(check, nowMs));
    }
    return check;
  }

  private synchronized Optional<Check> recent(String key, long nowMs) {
    return Optional.ofNullable(verified.get(key))
        .filter(it -> nowMs - it.atMs < EXPIRY_MS)
        .map(Verified::check);
  }

  private synchronized void remember(String key, Verified result) {
    verified.putLast(key, result);
    if (verified.size() > MAX_ENTRIES) {
      verified.pollFirstEntry();
    }
  }
}
