package io.dure.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.pki.SecurityFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The brokers of {@code dure up --secure} have one certificate authority, now and later. */
class LocalSecurityTest {
  @TempDir private Path data;

  private List<Path> folders(int count) {
    return List.of(data.resolve("1"), data.resolve("2"), data.resolve("3")).subList(0, count);
  }

  private String key(int node) throws Exception {
    return Files.readString(data.resolve(node + "/security/ca.key"));
  }

  @Test
  void anOpenClusterGetsNothing() {
    assertThat(LocalSecurity.of(folders(2), false)).isEmpty();
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void aSecureClusterStaysSoAndTakesFurtherBrokers() throws Exception {
    assertThat(LocalSecurity.of(folders(2), true)).isPresent();
    String first = key(1);
    assertThat(LocalSecurity.of(folders(3), false)).isPresent();

    assertThat(List.of(key(1), key(2), key(3))).containsOnly(first);
    assertThat(SecurityFolder.in(data.resolve("1")).adminPasswordToSet()).isPresent();
    assertThat(SecurityFolder.in(data.resolve("2")).adminPasswordToSet()).isEmpty();
  }
}
