package io.dure.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.pki.SecurityDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the brokers of {@code dure up --secure} share one CA, including brokers that are added
 * later.
 */
class LocalSecurityTest {
  @TempDir private Path data;

  private List<Path> directories(int count) {
    return List.of(data.resolve("1"), data.resolve("2"), data.resolve("3")).subList(0, count);
  }

  private String key(int node) throws Exception {
    return Files.readString(data.resolve(node + "/security/ca.key"));
  }

  @Test
  void plaintextClusterCreatesNoSecurityFiles() {
    assertThat(LocalSecurity.of(directories(2), false)).isEmpty();
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void secureClusterStaysSecureAndSharesCaWithNewBrokers() throws Exception {
    assertThat(LocalSecurity.of(directories(2), true)).isPresent();
    String first = key(1);
    assertThat(LocalSecurity.of(directories(3), false)).isPresent();

    assertThat(List.of(key(1), key(2), key(3))).containsOnly(first);
    assertThat(SecurityDirectory.in(data.resolve("1")).pendingAdminPassword()).isPresent();
    assertThat(SecurityDirectory.in(data.resolve("2")).pendingAdminPassword()).isEmpty();
  }
}
