package io.dure.http.login;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The browser sessions of this broker. A session is identified by a random key that only the
 * browser stores. It expires after {@value #IDLE_MS} ms without user activity, and after {@value
 * #MAX_LIFETIME_MS} ms in any case. It also ends when the process exits, and immediately when the
 * user is deleted or the password changes. Thread-safe.
 */
public final class Sessions {
  static final long IDLE_MS = 30 * 60_000;
  static final long MAX_LIFETIME_MS = 12 * 3_600_000;
  static final int MAX_SESSIONS = 1_000;
  static final int MAX_SESSIONS_PER_USER = 20;
  private static final int KEY_BYTES = 32;

  private final Accounts accounts;
  private final LongSupplier nowMs;
  private final SecureRandom random = new SecureRandom();

  /** The sessions by key hash, least recently used first. */
  private final Map<String, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

  private record Session(String user, String passwordVersion, long startedMs, long usedMs) {
    boolean isExpired(long nowMs) {
      return nowMs - usedMs > IDLE_MS || nowMs - startedMs > MAX_LIFETIME_MS;
    }
  }

  /**
   * @param nowMs monotonic time
   */
  public Sessions(Accounts accounts, LongSupplier nowMs) {
    this.accounts = accounts;
    this.nowMs = nowMs;
  }

  /**
   * Starts a session and returns its key. If there are too many sessions, the least recently used
   * one is evicted; if the user is at the per-user limit, it is one of that user's sessions.
   */
  public synchronized String begin(String user, String passwordVersion) {
    long now = nowMs.getAsLong();
    sessions.values().removeIf(each -> each.isExpired(now));
    long own = sessions.values().stream().filter(each -> each.user().equals(user)).count();
    if (own >= MAX_SESSIONS_PER_USER) {
      endOldest(Optional.of(user));
    } else if (sessions.size() >= MAX_SESSIONS) {
      endOldest(Optional.empty());
    }
    byte[] bits = new byte[KEY_BYTES];
    random.nextBytes(bits);
    String key = Base64.getUrlEncoder().withoutPadding().encodeToString(bits);
    sessions.put(hash(key), new Session(user, passwordVersion, now, now));
    return key;
  }

  private void endOldest(Optional<String> user) {
    sessions.entrySet().stream()
        .filter(each -> user.isEmpty() || each.getValue().user().equals(user.get()))
        .findFirst()
        .map(Map.Entry::getKey)
        .ifPresent(sessions::remove);
  }

  /**
   * Returns the user of the session with this key.
   *
   * @param isUse whether the request results from user activity; automatic refreshes do not keep a
   *     session alive
   */
  public synchronized Optional<String> user(String key, boolean isUse) {
    String hash = hash(key);
    Session session = sessions.get(hash);
    if (session == null) {
      return Optional.empty();
    }
    long now = nowMs.getAsLong();
    boolean isSame =
        accounts
            .passwordVersion(session.user())
            .filter(session.passwordVersion()::equals)
            .isPresent();
    if (session.isExpired(now) || !isSame) {
      sessions.remove(hash);
      return Optional.empty();
    }
    if (isUse) {
      sessions.put(
          hash, new Session(session.user(), session.passwordVersion(), session.startedMs(), now));
    }
    return Optional.of(session.user());
  }

  public synchronized void end(String key) {
    sessions.remove(hash(key));
  }

  /** Hashes a key, so that lookup timing reveals nothing about the keys. */
  static String hash(String key) {
    try {
      byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
