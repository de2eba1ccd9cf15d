package io.dure.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Verifies that any broker of the cluster can validate a token, and that a token cannot be forged
 * or modified.
 */
class JoinTokenTest {
  private static final Instant NOW = Instant.parse("2026-12-24T00:00:00Z");
  private static ClusterCa ca;

  @BeforeAll
  static void createCa() throws Exception {
    ca = ClusterCa.create(NOW);
  }

  private static JoinToken token() throws Exception {
    return JoinToken.create(ca, NOW, JoinToken.DEFAULT_LIFETIME, OptionalInt.empty());
  }

  @Test
  void brokerWithSameCaAcceptsTokenUntilItExpires() throws Exception {
    JoinToken read = JoinToken.read("  " + token().text() + "\n").orElseThrow();
    ClusterCa elsewhere = TrustedCas.read(ca.keyPem() + ca.certificatePem()).current();

    assertThat(read.rejection(elsewhere, NOW)).isEmpty();
    assertThat(read.rejection(elsewhere, NOW.plus(Duration.ofMinutes(29)))).isEmpty();
    assertThat(read.rejection(elsewhere, NOW.plus(JoinToken.DEFAULT_LIFETIME)).orElseThrow())
        .contains("token expired", "dure token");
    assertThat(read.fingerprint()).isEqualTo(ca.fingerprint());
  }

  @Test
  void tokenOfAnotherClusterIsRejected() throws Exception {
    assertThat(token().rejection(ClusterCa.create(NOW), NOW)).isPresent();
  }

  @Test
  void modifiedTokenIsRejected() throws Exception {
    assertModificationsAreRejected(token().text());
    assertModificationsAreRejected(
        JoinToken.create(ca, NOW, JoinToken.DEFAULT_LIFETIME, OptionalInt.of(2)).text());
  }

  @Test
  void tokenWithoutLimitKeepsTheFormatOfEarlierReleases() throws Exception {
    byte[] bytes = Base64.getUrlDecoder().decode(token().text().substring("dure-join-".length()));
    assertThat(bytes).hasSize(53).startsWith(1);
  }

  private static void assertModificationsAreRejected(String text) {
    byte[] bytes = Base64.getUrlDecoder().decode(text.substring("dure-join-".length()));
    for (int i = 0; i < bytes.length; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      String forged = "dure-join-" + Base64.getUrlEncoder().encodeToString(changed);
      assertThat(JoinToken.read(forged).map(each -> isRejected(each)).orElse(true))
          .as("byte " + i)
          .isTrue();
    }
  }

  private static boolean isRejected(JoinToken token) {
    try {
      return token.rejection(ca, NOW).isPresent();
    } catch (java.security.GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void malformedTokenIsNotParsed() throws Exception {
    String text = token().text();
    for (String other :
        new String[] {
          "", "secret", text.substring(1), text.substring(0, 40), text + "AAAA", "dure-join-%"
        }) {
      assertThat(JoinToken.read(other)).as(other).isEmpty();
    }
  }

  @Test
  void toStringOmitsSecret() throws Exception {
    assertThat(token().toString()).isEqualTo("JoinToken(until 2026-12-24T00:30:00Z)");
  }
}
