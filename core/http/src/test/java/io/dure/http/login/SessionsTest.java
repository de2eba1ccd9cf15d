package io.dure.http.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private final AtomicLong nowMs = new AtomicLong(-5_000); // Monotonic clocks may be negative.
  private final FakeAccounts accounts = new FakeAccounts();
  private final Sessions sessions = new Sessions(accounts, nowMs::get);

  private String begin(String user) {
    accounts.passwords.putIfAbsent(user, "secret");
    return sessions.begin(user, accounts.passwords.get(user));
  }

  @Test
  void sessionExpiresWhenIdle() {
    String key = begin("ann");
    nowMs.addAndGet(Sessions.IDLE_MS);
    assertThat(sessions.user(key, true)).contains("ann");

    nowMs.addAndGet(Sessions.IDLE_MS);
    assertThat(sessions.user(key, false)).contains("ann"); // An automatic refresh of the page.
    nowMs.addAndGet(1);
    assertThat(sessions.user(key, true)).isEmpty();
  }

  @Test
  void sessionExpiresAfterMaximumLifetime() {
    String key = begin("ann");
    for (long ms = 0; ms < Sessions.MAX_LIFETIME_MS; ms += Sessions.IDLE_MS) {
      assertThat(sessions.user(key, true)).contains("ann");
      nowMs.addAndGet(Sessions.IDLE_MS);
    }
    nowMs.addAndGet(1);
    assertThat(sessions.user(key, true)).isEmpty();
  }

  @Test
  void userDeletionOrPasswordChangeEndsSession() {
    String anns = begin("ann");
    String bobs = begin("bob");
    accounts.passwords.remove("ann");
    accounts.passwords.put("bob", "another");

    assertThat(sessions.user(anns, true)).isEmpty();
    assertThat(sessions.user(bobs, true)).isEmpty();
    accounts.passwords.put("ann", "secret"); // The user is recreated with the same password.
    assertThat(sessions.user(anns, true)).isEmpty();
  }

  @Test
  void unknownKeyHasNoSession() {
    String key = begin("ann");
    assertThat(sessions.user(key + "x", true)).isEmpty();
    assertThat(sessions.user("", true)).isEmpty();
    assertThat(key).hasSizeGreaterThanOrEqualTo(43); // 256 bits in Base64
  }

  @Test
  void perUserLimitEvictsOnlyThatUsersSessions() {
    String other = begin("ann");
    List<String> own = new ArrayList<>();
    for (int i = 0; i <= Sessions.MAX_SESSIONS_PER_USER; i++) {
      own.add(begin("bob"));
    }
    assertThat(new HashSet<>(own)).hasSameSizeAs(own);
    assertThat(sessions.user(own.getFirst(), true)).isEmpty();
    assertThat(sessions.user(own.get(1), true)).contains("bob");
    assertThat(sessions.user(other, true)).contains("ann");
  }

  @Test
  void numberOfSessionsIsBounded() {
    String first = begin("ann");
    for (int i = 1; i < Sessions.MAX_SESSIONS; i++) {
      begin("user-" + i);
    }
    assertThat(sessions.user(first, true)).contains("ann"); // Now user-1 has the oldest session.
    String last = begin("last");
    assertThat(sessions.user(first, true)).contains("ann");
    assertThat(sessions.user(last, true)).contains("last");
  }
}
