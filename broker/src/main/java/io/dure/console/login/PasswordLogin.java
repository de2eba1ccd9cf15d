package io.dure.console.login;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks names and passwords, a few at a time, as each check costs some milliseconds of a
 * processor. Blocks, so it is not for event loops. Thread-safe.
 */
public final class PasswordLogin {
  private static final Logger log = LoggerFactory.getLogger(PasswordLogin.class);

  private static final int CHECKS_AT_A_TIME = 2;
  private static final long WAITS_MS = 1_000;

  /** No user has a longer name; what is remembered of failed logins stays bounded. */
  private static final int MAX_NAME_CHARS = 255;

  /** What a login has led to. */
  public sealed interface Outcome {
    /**
     * @param passwordVersion see {@link Accounts#passwordVersion}
     */
    record Right(String passwordVersion) implements Outcome {}

    record Wrong() implements Outcome {}

    /** There were too many wrong passwords. */
    record TooEarly(long waitMs) implements Outcome {}

    /** Others log in at the same time. */
    record Busy() implements Outcome {}

    /** This node does not know all users yet. */
    record Undecided() implements Outcome {}
  }

  private final Accounts accounts;
  private final LongSupplier nowMs;
  private final FailedLogins failures = new FailedLogins();
  private final Semaphore checks = new Semaphore(CHECKS_AT_A_TIME);

  /**
   * @param nowMs monotonic time
   */
  public PasswordLogin(Accounts accounts, LongSupplier nowMs) {
    this.accounts = accounts;
    this.nowMs = nowMs;
  }

  public Outcome check(String user, String password, String host) {
    if (user.length() > MAX_NAME_CHARS) {
      return new Outcome.Wrong();
    }
    try {
      if (!checks.tryAcquire(WAITS_MS, TimeUnit.MILLISECONDS)) {
        return new Outcome.Busy();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Outcome.Busy();
    }
    try {
      long waitMs = failures.waitMs(user, host, nowMs.getAsLong());
      return waitMs > 0 ? new Outcome.TooEarly(waitMs) : compare(user, password, host);
    } finally {
      checks.release();
    }
  }

  private Outcome compare(String user, String password, String host) {
    // Read first: if the password changes meanwhile, the session ends with the next request.
    Optional<String> version = accounts.passwordVersion(user);
    return switch (accounts.check(user, password)) {
      case RIGHT -> {
        failures.succeeded(user, host);
        yield new Outcome.Right(version.orElse(""));
      }
      case WRONG -> {
        failures.failed(user, host, nowMs.getAsLong());
        // Only users who exist are named: people also type a password in place of their name.
        log.info(
            "a login at the console failed, from {}: {}",
            host,
            version.isEmpty() ? "there is no such user" : "the password of " + user + " is wrong");
        yield new Outcome.Wrong();
      }
      case UNDECIDED -> new Outcome.Undecided();
    };
  }
}
