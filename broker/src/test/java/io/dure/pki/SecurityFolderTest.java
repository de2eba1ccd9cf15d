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

/** What a secure node keeps of its cluster's authority, and when it renews its certificate. */
class SecurityFolderTest {
  private static final Instant NOW = Instant.parse("2026-12-24T00:00:00Z");
  private static final List<String> HOSTS = List.of("Broker-1", "127.0.0.1", "::1");

  @TempDir private Path data;
  private SecurityFolder folder;

  @BeforeEach
  void found() throws Exception {
    folder = SecurityFolder.in(data);
    assertThat(folder.exists()).isFalse();
    folder.store(Authorities.only(ClusterAuthority.create(NOW)));
    assertThat(folder.exists()).isTrue();
  }

  @Test
  void theCertificateIsRenewedInTimeAndWhenItLacksAHost() throws Exception {
    assertThat(folder.renew(HOSTS, NOW)).isTrue();
    String first = Files.readString(folder.nodeCertificate());

    assertThat(folder.renew(HOSTS, NOW)).isFalse();
    assertThat(folder.renew(List.of("broker-1", "0:0:0:0:0:0:0:1"), NOW)).isFalse();
    assertThat(folder.renew(HOSTS, NOW.plus(Duration.ofDays(240)))).isFalse();
    assertThat(Files.readString(folder.nodeCertificate())).isEqualTo(first);

    assertThat(folder.renew(HOSTS, NOW.plus(Duration.ofDays(250)))).isTrue();
    assertThat(folder.renew(List.of("10.0.0.1"), NOW.plus(Duration.ofDays(250)))).isTrue();
  }

  @Test
  void aDamagedOrForeignCertificateIsReplaced() throws Exception {
    for (String wrong :
        List.of(
            "",
            "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----",
            ClusterAuthority.create(NOW).issue(HOSTS, NOW))) {
      Files.writeString(folder.nodeCertificate(), wrong);
      assertThat(folder.renew(HOSTS, NOW)).isTrue();
      assertThat(folder.renew(HOSTS, NOW)).isFalse();
    }
  }

  @Test
  void aKeyOfAnotherAuthorityIsNoticed() throws Exception {
    Files.writeString(data.resolve("security/ca.key"), ClusterAuthority.create(NOW).keyPem());

    assertThatThrownBy(folder::authorities)
        .isInstanceOf(GeneralSecurityException.class)
        .hasMessageContaining("does not belong");
  }

  /** The files are replaced one after the other, and the process may end in between. */
  @Test
  void whatIsStoredHalfwayCanBeRead() throws Exception {
    ClusterAuthority first = folder.authorities().current();
    ClusterAuthority second = ClusterAuthority.create(NOW);
    var added = new Authorities(first, Optional.of(second));
    var used = new Authorities(second, Optional.of(first));

    assertThat(halfway(added)).isEqualTo(Authorities.only(first));
    assertThat(halfway(used)).isEqualTo(used);
    assertThat(halfway(Authorities.only(second))).isEqualTo(Authorities.only(second));
  }

  /** Stores authorities, and returns what could be read after the first of both files. */
  private Authorities halfway(Authorities next) throws Exception {
    Path key = data.resolve("security/ca.key");
    Path certificate = folder.authorityCertificate();
    String keyBefore = Files.readString(key);
    String certificateBefore = Files.readString(certificate);
    folder.store(next);
    assertThat(folder.authorities()).isEqualTo(next);
    boolean keyFirst = next.other().isPresent();
    return Authorities.read(
        (keyFirst ? Files.readString(key) : keyBefore)
            + (keyFirst ? certificateBefore : Files.readString(certificate)));
  }

  @Test
  void anEarlierReleaseFindsTheCurrentAuthorityFirst() throws Exception {
    ClusterAuthority first = folder.authorities().current();
    ClusterAuthority second = ClusterAuthority.create(NOW);

    folder.store(new Authorities(second, Optional.of(first)));

    assertThat(Files.readString(data.resolve("security/ca.key"))).startsWith(second.keyPem());
    assertThat(Files.readString(folder.authorityCertificate())).startsWith(second.certificatePem());
  }

  @Test
  void aPasswordWaitsUntilTheClusterHasThatOne() throws Exception {
    folder.storeAdminPassword("first");
    assertThat(folder.adminPasswordToSet()).contains("first");
    folder.storeAdminPassword("second");
    folder.forgetAdminPassword("first");
    assertThat(folder.adminPasswordToSet()).contains("second");
    folder.forgetAdminPassword("second");
    assertThat(folder.adminPasswordToSet()).isEmpty();
  }

  @Test
  void nobodyElseMayReadAnyOfIt() throws Exception {
    folder.renew(HOSTS, NOW);
    folder.storeAdminPassword(RandomPassword.create());
    new AdminFiles("127.0.0.1:9092", "secret", folder.authorities().certificatePem()).write(data);

    assertThat(permissions(data.resolve("security")))
        .hasSize(5)
        .allMatch(each -> each.endsWith("------"));
    assertThat(permissions(data.resolve("client")))
        .hasSize(4)
        .allMatch(each -> each.endsWith("------"));
  }

  /** Of the folder and all that is in it. */
  private static List<String> permissions(Path in) throws IOException {
    try (Stream<Path> all = Files.walk(in)) {
      return all.map(SecurityFolderTest::permissionsOf).toList();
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
