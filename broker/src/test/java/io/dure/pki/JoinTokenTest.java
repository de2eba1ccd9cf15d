package io.dure.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Any node of the cluster can check a token; nobody else can make or change one. */
class JoinTokenTest {
  private static final Instant NOW = Instant.parse("2026-12-24T00:00:00Z");
  private static ClusterAuthority authority;

  @BeforeAll
  static void found() throws Exception {
    authority = ClusterAuthority.create(NOW);
  }

  private static JoinToken token() throws Exception {
    return JoinToken.create(authority, NOW, JoinToken.LIFE);
  }

  @Test
  void anotherNodeWithTheSameAuthorityTakesItUntilItEnds() throws Exception {
    JoinToken read = JoinToken.read("  " + token().text() + "\n").orElseThrow();
    ClusterAuthority elsewhere =
        Authorities.read(authority.keyPem() + authority.certificatePem()).current();

    assertThat(read.objection(elsewhere, NOW)).isEmpty();
    assertThat(read.objection(elsewhere, NOW.plus(Duration.ofMinutes(29)))).isEmpty();
    assertThat(read.objection(elsewhere, NOW.plus(JoinToken.LIFE)).orElseThrow())
        .contains("has ended", "dure token");
    assertThat(read.fingerprint()).isEqualTo(authority.fingerprint());
  }

  @Test
  void aTokenOfAnotherClusterIsRefused() throws Exception {
    assertThat(token().objection(ClusterAuthority.create(NOW), NOW)).isPresent();
  }

  @Test
  void noBitCanBeChanged() throws Exception {
    assertNoBitCanBeChanged(token().text());
    assertNoBitCanBeChanged(
        JoinToken.create(authority, NOW, JoinToken.LIFE, OptionalInt.of(2)).text());
  }

  @Test
  void tokenWithoutLimitKeepsTheFormatOfEarlierReleases() throws Exception {
    byte[] bytes = Base64.getUrlDecoder().decode(token().text().substring("dure-join-".length()));
    assertThat(bytes).hasSize(53).startsWith(1);
  }

  private static void assertNoBitCanBeChanged(String text) {
    byte[] bytes = Base64.getUrlDecoder().decode(text.substring("dure-join-".length()));
    for (int i = 0; i < bytes.length; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      String forged = "dure-join-" + Base64.getUrlEncoder().encodeToString(changed);
      assertThat(JoinToken.read(forged).map(each -> isRefused(each)).orElse(true))
          .as("byte " + i)
          .isTrue();
    }
  }

  private static boolean isRefused(JoinToken token) {
    try {
      return token.objection(authority, NOW).isPresent();
    } catch (java.security.GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void otherTextIsNoToken() throws Exception {
    String text = token().text();
    for (String other :
        new String[] {
          "", "secret", text.substring(1), text.substring(0, 40), text + "AAAA", "dure-join-%"
        }) {
      assertThat(JoinToken.read(other)).as(other).isEmpty();
    }
  }

  @Test
  void onlyItsTextShowsIt() throws Exception {
    assertThat(token().toString()).isEqualTo("JoinToken(until 2026-12-24T00:30:00Z)");
  }
}
