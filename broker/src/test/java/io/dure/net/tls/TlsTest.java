package io.dure.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reading certificates, and taking up changed ones. */
class TlsTest {
  private static final long DAY_MS = 86_400_000;

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init")
  private CertificateAuthority authority;

  @BeforeEach
  void issue() throws Exception {
    authority = CertificateAuthority.create(folder, "ours");
    authority.issue("broker", 2);
  }

  private Tls tls() throws Exception {
    return Tls.of(new TlsSettings(authority.settings("broker"), false));
  }

  private static long daysLeft(Tls tls) {
    return Math.round((tls.expiresMs() - System.currentTimeMillis()) / (double) DAY_MS);
  }

  @Test
  void aChangedFileIsTakenUpOnceItHasSettled() throws Exception {
    Tls tls = tls();
    assertThat(tls.reload()).isFalse();
    assertThat(daysLeft(tls)).isEqualTo(2);

    authority.issue("broker", 9);

    assertThat(tls.reload()).as("it may be written just now").isFalse();
    assertThat(tls.reload()).isTrue();
    assertThat(daysLeft(tls)).isEqualTo(9);
    assertThat(tls.reload()).isFalse();
  }

  @Test
  void aBrokenFileLeavesTheEarlierCertificateInUse() throws Exception {
    Tls tls = tls();
    var before = tls.context();

    Files.writeString(authority.file("broker"), "not a certificate");
    assertThat(tls.reload() || tls.reload()).isFalse();
    Files.delete(authority.file("broker"));
    assertThat(tls.reload() || tls.reload()).isFalse();
    assertThat(tls.context()).isSameAs(before);

    authority.issue("broker", 9);
    assertThat(tls.reload() || tls.reload()).isTrue();
    assertThat(daysLeft(tls)).isEqualTo(9);
  }

  @Test
  void aCertificateMustBeTrustedByTheOtherBrokers() throws Exception {
    var others = CertificateAuthority.create(folder, "others");
    Map<String, String> mixed = new HashMap<>(authority.settings("broker"));
    mixed.putAll(others.trusting());

    assertThatThrownBy(() -> Tls.of(new TlsSettings(mixed, false)))
        .hasMessageContaining("unable to find valid certification path");
  }

  @Test
  void clientsAloneMayMeetACertificateThatTheBrokersDoNotTrust() throws Exception {
    var others = CertificateAuthority.create(folder, "others");
    Map<String, String> mixed = new HashMap<>(authority.settings("broker"));
    mixed.putAll(others.trusting());
    Map<String, String> own = new HashMap<>(authority.settings("broker"));
    own.keySet().removeIf(key -> key.startsWith("ssl.truststore"));

    assertThat(daysLeft(Tls.of(new TlsSettings(mixed, false), false))).isEqualTo(2);
    assertThat(daysLeft(Tls.of(new TlsSettings(own, false), false))).isEqualTo(2);
    own.put("ssl.client.auth", "required");
    assertThatThrownBy(() -> Tls.of(new TlsSettings(own, false), false))
        .hasMessageContaining("give ssl.truststore.location");
  }

  @Test
  void anOldFormatOfKeysIsNamedWithTheCommandThatConverts() throws Exception {
    Path file = authority.file("broker");
    String certificate = Files.readString(file).replaceFirst("(?s).*END PRIVATE KEY-----", "");
    Files.writeString(
        file,
        "-----BEGIN EC PRIVATE KEY-----%nMHcCAQEEIA==%n-----END EC PRIVATE KEY-----%n".formatted()
            + certificate);

    assertThatThrownBy(this::tls).hasMessageContaining("openssl pkcs8 -topk8");
  }

  @Test
  void certificatesMayBeGivenAsText() throws Exception {
    String own = Files.readString(authority.file("broker"));
    Map<String, String> inline =
        Map.of(
            "ssl.keystore.type",
            "PEM",
            "ssl.keystore.key",
            own,
            "ssl.keystore.certificate.chain",
            own,
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.certificates",
            Files.readString(authority.certificate()));

    assertThat(daysLeft(Tls.of(new TlsSettings(inline, false)))).isEqualTo(2);
  }

  @Test
  void aPortWithTlsNeedsACertificate() {
    assertThatThrownBy(() -> Tls.of(new TlsSettings(authority.trusting(), false)))
        .hasMessageContaining("ssl.keystore.location");
  }

  /** Otherwise whoever has a certificate of a public authority could act as a broker. */
  @Test
  void aPortWithTlsDoesNotTrustThePublicAuthoritiesByDefault() {
    Map<String, String> own = new HashMap<>(authority.settings("broker"));
    own.keySet().removeIf(key -> key.startsWith("ssl.truststore"));

    assertThatThrownBy(() -> Tls.of(new TlsSettings(own, false)))
        .hasMessageContaining("give ssl.truststore.location");
  }
}
