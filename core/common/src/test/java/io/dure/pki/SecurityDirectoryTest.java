package io.dure.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a secure broker stores the cluster's CA and when it renews its certificate. */
class SecurityDirectoryTest {
  private static final Instant NOW = Instant.parse("2026-12-24T00:00:00Z");
  private static final List<String> HOSTS = List.of("Broker-1", "127.0.0.1", "::1");

  @TempDir private Path data;
  private SecurityDirectory directory;

  @BeforeEach
  void createCa() throws Exception {
    directory = SecurityDirectory.in(data);
    assertThat(directory.exists()).isFalse();
    directory.store(TrustedCas.only(ClusterCa.create(NOW)));
    assertThat(directory.exists()).isTrue();
  }

  @Test
  void certificateIsRenewedBeforeExpiryOrWhenHostIsMissing() throws Exception {
    assertThat(directory.renew(HOSTS, NOW)).isTrue();
    String first = Files.readString(directory.nodeCertificate());

    assertThat(directory.renew(HOSTS, NOW)).isFalse();
    assertThat(directory.renew(List.of("broker-1", "0:0:0:0:0:0:0:1"), NOW)).isFalse();
    assertThat(directory.renew(HOSTS, NOW.plus(Duration.ofDays(240)))).isFalse();
    assertThat(Files.readString(directory.nodeCertificate())).isEqualTo(first);

    assertThat(directory.renew(HOSTS, NOW.plus(Duration.ofDays(250)))).isTrue();
    assertThat(directory.renew(List.of("10.0.0.1"), NOW.plus(Duration.ofDays(250)))).isTrue();
  }

  @Test
  void corruptOrForeignCertificateIsReplaced() throws Exception {
    for (String wrong :
        List.of(
            "",
            "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----",
            ClusterCa.create(NOW).issue(HOSTS, NOW))) {
      Files.writeString(directory.nodeCertificate(), wrong);
      assertThat(directory.renew(HOSTS, NOW)).isTrue();
      assertThat(directory.renew(HOSTS, NOW)).isFalse();
    }
  }

  @Test
  void mismatchedCaKeyIsDetected() throws Exception {
    Files.writeString(data.resolve("security/ca.key"), ClusterCa.create(NOW).keyPem());

    assertThatThrownBy(directory::readCas)
        .isInstanceOf(GeneralSecurityException.class)
        .hasMessageContaining("does not match");
  }

  /** The files are replaced one at a time, and the process may exit in between. */
  @Test
  void partiallyStoredUpdateIsReadable() throws Exception {
    ClusterCa first = directory.readCas().current();
    ClusterCa second = ClusterCa.create(NOW);
    var added = new TrustedCas(first, Optional.of(second));
    var used = new TrustedCas(second, Optional.of(first));

    assertThat(storePartially(added)).isEqualTo(TrustedCas.only(first));
    assertThat(storePartially(used)).isEqualTo(used);
    assertThat(storePartially(TrustedCas.only(second))).isEqualTo(TrustedCas.only(second));
  }

  /**
   * Stores the CAs, and returns the state that would be read if only the first of the two files had
   * been replaced.
   */
  private TrustedCas storePartially(TrustedCas next) throws Exception {
    Path key = data.resolve("security/ca.key");
    Path certificate = directory.caCertificate();
    String keyBefore = Files.readString(key);
    String certificateBefore = Files.readString(certificate);
    directory.store(next);
    assertThat(directory.readCas()).isEqualTo(next);
    boolean keyFirst = next.other().isPresent();
    return TrustedCas.read(
        (keyFirst ? Files.readString(key) : keyBefore)
            + (keyFirst ? certificateBefore : Files.readString(certificate)));
  }

  @Test
  void currentCaIsStoredFirstForEarlierReleases() throws Exception {
    ClusterCa first = directory.readCas().current();
    ClusterCa second = ClusterCa.create(NOW);

    directory.store(new TrustedCas(second, Optional.of(first)));

    assertThat(Files.readString(data.resolve("security/ca.key"))).startsWith(second.keyPem());
    assertThat(Files.readString(directory.caCertificate())).startsWith(second.certificatePem());
  }

  @Test
  void pendingPasswordIsKeptUntilClusterStoresIt() throws Exception {
    directory.storeAdminPassword("first");
    assertThat(directory.pendingAdminPassword()).contains("first");
    directory.storeAdminPassword("second");
    directory.deleteAdminPassword("first");
    assertThat(directory.pendingAdminPassword()).contains("second");
    directory.deleteAdminPassword("second");
    assertThat(directory.pendingAdminPassword()).isEmpty();
  }

  @Test
  void filesAreAccessibleOnlyToOwner() throws Exception {
    directory.renew(HOSTS, NOW);
    directory.storeAdminPassword(RandomPassword.create());
    new AdminFiles(
            "127.0.0.1:9092", "secret", directory.readCas().certificatePem(), Optional.empty())
        .write(data, data);

    assertThat(permissions(data.resolve("security")))
        .hasSize(5)
        .allMatch(each -> each.endsWith("------"));
    assertThat(permissions(data.resolve("client")))
        .hasSize(5)
        .allMatch(each -> each.endsWith("------"));
  }

  /** Returns the permissions of the directory and of everything in it. */
  private static List<String> permissions(Path in) throws IOException {
    try (Stream<Path> all = Files.walk(in)) {
      return all.map(SecurityDirectoryTest::permissionsOf).toList();
    }
  }

  private static String permissionsOf(Path file) {
    try {
      return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
