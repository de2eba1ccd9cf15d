package io.dure.console.login;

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
 * The sessions of browsers that have logged in at this node. A session is known by a random key,
 * which only the browser keeps. It ends when nobody has used the page for {@value #IDLE_MS} ms,
 * after {@value #LONGEST_MS} ms in any case, with this process, and at once when the user is
 * deleted or gets another password. Thread-safe.
 */
public final class Sessions {
  static final long IDLE_MS = 30 * 60_000;
  static final long LONGEST_MS = 12 * 3_600_000;
  static final int MOST = 1_000;
  static final int MOST_OF_A_USER = 20;
  private static final int KEY_BYTES = 32;

  private final Accounts accounts;
  private final LongSupplier nowMs;
  private final SecureRandom random = new SecureRandom();

  /** By the hash of their keys, the one that was not used for the longest time first. */
  private final Map<String, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

  private record Session(String user, String passwordVersion, long begunMs, long usedMs) {
    boolean isOver(long nowMs) {
      return nowMs - usedMs > IDLE_MS || nowMs - begunMs > LONGEST_MS;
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
   * Begins a session and returns its key. If there are too many, the one ends that was not used for
   * the longest time: first one of the same user.
   */
  public synchronized String begin(String user, String passwordVersion) {
    long now = nowMs.getAsLong();
    sessions.values().removeIf(each -> each.isOver(now));
    long own = sessions.values().stream().filter(each -> each.user().equals(user)).count();
    if (own >= MOST_OF_A_USER) {
      endOldest(Optional.of(user));
    } else if (sessions.size() >= MOST) {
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
   * Returns the user whose session has this key.
   *
   * @param isUse whether somebody does something; a page that only refreshes itself keeps no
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
    if (session.isOver(now) || !isSame) {
      sessions.remove(hash);
      return Optional.empty();
    }
    if (isUse) {
      sessions.put(
          hash, new Session(session.user(), session.passwordVersion(), session.begunMs(), now));
    }
    return Optional.of(session.user());
  }

  public synchronized void end(String key) {
    sessions.remove(hash(key));
  }

  /** So that the time of a look-up tells nothing about the keys. */
  private static String hash(String key) {
    try {
      byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
