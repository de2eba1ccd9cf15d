package io.dure.http.login;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies user names and passwords. Concurrency is limited because each check uses a few
 * milliseconds of CPU time. Blocks, so it must not be called on an event loop. Thread-safe.
 */
public final class PasswordLogin {
  private static final Logger log = LoggerFactory.getLogger(PasswordLogin.class);

  private static final int MAX_CONCURRENT_CHECKS = 2;
  private static final long ACQUIRE_TIMEOUT_MS = 10_000;

  /** The maximum length of a user name. It also bounds the memory used to track failed logins. */
  private static final int MAX_NAME_CHARS = 255;

  /** The result of a login attempt. */
  public sealed interface Outcome {
    /**
     * @param passwordVersion see {@link Accounts#passwordVersion}
     */
    record Right(String passwordVersion) implements Outcome {}

    record Wrong() implements Outcome {}

    /** There were too many failed attempts. */
    record TooEarly(long waitMs) implements Outcome {}

    /** There are too many concurrent logins. */
    record Busy() implements Outcome {}

    /** This broker has not loaded all users yet. */
    record Undecided() implements Outcome {}
  }

  private final String service;
  private final Accounts accounts;
  private final LongSupplier nowMs;
  private final FailedLogins failures = new FailedLogins();
  private final Semaphore checks = new Semaphore(MAX_CONCURRENT_CHECKS, true);
  private final RecentPasswords recent = new RecentPasswords();

  /**
   * @param service the name of the port in the log
   * @param nowMs monotonic time
   */
  public PasswordLogin(String service, Accounts accounts, LongSupplier nowMs) {
    this.service = service;
    this.accounts = accounts;
    this.nowMs = nowMs;
  }

  public Outcome check(String user, String password, String host) {
    if (user.length() > MAX_NAME_CHARS) {
      return new Outcome.Wrong();
    }
    try {
      if (!checks.tryAcquire(ACQUIRE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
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
    // Read the version first, so that a concurrent password change ends the session at the next
    // request.
    Optional<String> version = accounts.passwordVersion(user);
    Accounts.Check check =
        recent.check(
            List.of(user, password, version.toString()),
            nowMs.getAsLong(),
            () -> accounts.check(user, password));
    return switch (check) {
      case RIGHT, PREVIOUS -> {
        if (version.isEmpty() && accounts.passwordVersion(user).isPresent()) {
          // The user was loaded meanwhile, and a session without its version would end at once.
          yield compare(user, password, host);
        }
        accounts.onLogin(user, check, service, host);
        failures.succeeded(user, host);
        yield new Outcome.Right(version.orElse(""));
      }
      case WRONG -> {
        failures.failed(user, host, nowMs.getAsLong());
        // Log only the names of existing users, because people sometimes type a password into the
        // name field.
        log.info(
            "{} login from {} failed: {}",
            service,
            host,
            version.isEmpty() ? "unknown user" : "invalid password for user " + user);
        yield new Outcome.Wrong();
      }
      case UNDECIDED -> {
        // The password was compared with that of a known user, so the attempt counts as a guess.
        version.ifPresent(_ -> failures.failed(user, host, nowMs.getAsLong()));
        yield new Outcome.Undecided();
      }
    };
  }
}
