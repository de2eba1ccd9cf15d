package io.dure.http.login;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.dure.http.login.PasswordLogin.Outcome;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class PasswordLoginTest {
  private final AtomicLong nowMs = new AtomicLong();
  private final FakeAccounts accounts = new FakeAccounts();
  private final PasswordLogin login = new PasswordLogin("console", accounts, nowMs::get);

  private Outcome attempt(String password, String host) {
    return login.check("root", password, host);
  }

  @Test
  void repeatedFailuresBackOffExponentially() {
    for (int i = 0; i < FailedLogins.ALLOWED_FAILURES; i++) {
      assertThat(attempt("wrong", "10.0.0.1")).isEqualTo(new Outcome.Wrong());
    }
    for (long waitMs : new long[] {1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000}) {
      // The correct password is rejected too. Otherwise, passwords could be guessed during the
      // backoff.
      assertThat(attempt("r:oot", "10.0.0.1")).isEqualTo(new Outcome.TooEarly(waitMs));
      nowMs.addAndGet(waitMs);
      assertThat(attempt("wrong", "10.0.0.1")).isEqualTo(new Outcome.Wrong());
    }
    assertThat(attempt("r:oot", "10.0.0.2")).isInstanceOf(Outcome.Right.class);

    nowMs.addAndGet(60_000);
    assertThat(attempt("r:oot", "10.0.0.1")).isInstanceOf(Outcome.Right.class);
    assertThat(attempt("wrong", "10.0.0.1")).isEqualTo(new Outcome.Wrong());
    assertThat(attempt("r:oot", "10.0.0.1")).isInstanceOf(Outcome.Right.class);
  }

  @Test
  void undecidedPasswordsOfAKnownUserCountAsGuesses() {
    accounts.hasCaughtUp = false;
    for (int i = 0; i < FailedLogins.ALLOWED_FAILURES; i++) {
      assertThat(attempt("wrong", "10.0.0.1")).isEqualTo(new Outcome.Undecided());
    }

    assertThat(attempt("r:oot", "10.0.0.1")).isInstanceOf(Outcome.TooEarly.class);
  }

  @Test
  void userWhoIsLoadedDuringTheCheckGetsTheVersionOfThePassword() {
    var loading =
        new FakeAccounts() {
          @Override
          public Check check(String user, String password) {
            passwords.put("ann", "secret");
            return super.check(user, password);
          }
        };

    assertThat(new PasswordLogin("console", loading, nowMs::get).check("ann", "secret", "10.0.0.1"))
        .isEqualTo(new Outcome.Right("secret"));
  }

  @Test
  void rightPasswordIsRememberedUntilItChangesOrExpires() {
    accounts.passwords.put("ann", "old");
    assertThat(login.check("ann", "old", "10.0.0.1")).isInstanceOf(Outcome.Right.class);
    accounts.passwords.put("ann", "new");
    assertThat(login.check("ann", "old", "10.0.0.1")).isEqualTo(new Outcome.Wrong());

    // The version of this user's password never changes.
    assertThat(attempt("r:oot", "10.0.0.1")).isInstanceOf(Outcome.Right.class);
    accounts.passwords.put("root", "other");
    assertThat(attempt("r:oot", "10.0.0.1")).isInstanceOf(Outcome.Right.class);
    assertThat(attempt("wrong", "10.0.0.1")).isEqualTo(new Outcome.Wrong());
    nowMs.addAndGet(RecentPasswords.EXPIRY_MS);
    assertThat(attempt("r:oot", "10.0.0.1")).isEqualTo(new Outcome.Wrong());
  }

  @Test
  void loginIsUndecidedUntilUsersAreLoaded() {
    accounts.hasCaughtUp = false;
    for (int i = 0; i <= FailedLogins.ALLOWED_FAILURES; i++) {
      assertThat(login.check("ann", "secret", "10.0.0.1")).isEqualTo(new Outcome.Undecided());
    }
  }

  @Test
  void logDistinguishesWrongPasswordFromUnknownUser() {
    var logger = (Logger) LoggerFactory.getLogger(PasswordLogin.class);
    var lines = new ListAppender<ILoggingEvent>();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.INFO);
    try {
      attempt("wrong", "10.0.0.1");
      login.check("stranger", "wrong", "10.0.0.1");
    } finally {
      logger.setLevel(null);
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "console login from 10.0.0.1 failed: invalid password for user root",
            "console login from 10.0.0.1 failed: unknown user");
  }

  @Test
  void oversizedUserNameIsNotTracked() {
    for (int i = 0; i <= FailedLogins.ALLOWED_FAILURES; i++) {
      assertThat(login.check("x".repeat(100_000), "wrong", "10.0.0.1"))
          .isEqualTo(new Outcome.Wrong());
    }
  }
}
