package io.dure.controller.security;

import static io.dure.security.ScramMechanism.SHA_256;
import static io.dure.security.ScramMechanism.SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.CredentialsImage;
import io.dure.metadata.password.PasswordChange;
import io.dure.metadata.password.PasswordChange.Finish;
import io.dure.metadata.password.PasswordChange.Rotate;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordRotationTest {
  private static final long HOUR_MS = 3_600_000;
  private static final Map<ScramMechanism, ScramCredential> FIRST = password("salt", "AAAA");
  private static final Map<ScramMechanism, ScramCredential> SECOND = password("salt", "BBBB");
  private static final Map<ScramMechanism, ScramCredential> THIRD = password("salt", "CCCC");

  private final TestCluster cluster = TestCluster.of(3);

  @BeforeEach
  void createUser() {
    FIRST.forEach((mechanism, it) -> alter(mechanism, Optional.of(it)));
  }

  @Test
  void bothPasswordsAreKeptAlsoInASnapshotUntilTheRotationIsFinished() {
    assertThat(rejection(new Rotate("ann", SECOND, HOUR_MS))).isEmpty();

    CredentialsImage loaded = ClusterImage.EMPTY.apply(cluster.image.toRecords(), 1).credentials();
    assertThat(loaded.of("ann")).isEqualTo(SECOND);
    assertThat(loaded.previous("ann").orElseThrow().credentials()).isEqualTo(FIRST);

    assertThat(rejection(new Finish("ann"))).isEmpty();
    assertThat(cluster.image.credentials().previous("ann")).isEmpty();
    assertThat(cluster.image.credentials().of("ann")).isEqualTo(SECOND);
  }

  @Test
  void secondRotationCannotDisplaceAValidPassword() {
    rejection(new Rotate("ann", SECOND, HOUR_MS));

    assertThat(rejection(new Rotate("ann", SECOND, HOUR_MS))).as("a retry").isEmpty();
    assertThat(rejection(new Rotate("ann", THIRD, HOUR_MS))).contains("user rotate ann --finish");
    assertThat(cluster.image.credentials().previous("ann").orElseThrow().credentials())
        .isEqualTo(FIRST);
  }

  @Test
  void expiredPasswordDoesNotPreventTheNextRotation() {
    rejection(new Rotate("ann", SECOND, 100));
    cluster.advanceTime(100, 1, 2, 3);

    assertThat(rejection(new Rotate("ann", THIRD, HOUR_MS))).isEmpty();
    assertThat(cluster.image.credentials().previous("ann").orElseThrow().credentials())
        .isEqualTo(SECOND);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void settingOrDeletingAnyCredentialEndsTheOverlap(boolean deletes) {
    rejection(new Rotate("ann", SECOND, HOUR_MS));

    alter(SHA_256, Optional.ofNullable(deletes ? null : THIRD.get(SHA_256)));

    assertThat(cluster.image.credentials().previous("ann")).isEmpty();
  }

  @Test
  void rotationThatCouldNotServeBothPasswordsIsRejected() {
    assertThat(rejection(new Rotate("ann", password("else", "BBBB"), HOUR_MS))).contains("changed");
    assertThat(rejection(new Rotate("ann", Map.of(), HOUR_MS))).contains("changed");
    assertThat(rejection(new Rotate("ann", FIRST, HOUR_MS))).contains("is the current one");
    assertThat(rejection(new Rotate("ann", SECOND, 0))).contains("must be positive");
    assertThat(rejection(new Rotate("ann", SECOND, Long.MAX_VALUE))).contains("at most 365d");
    assertThat(rejection(new Rotate("bob", SECOND, HOUR_MS))).contains("does not exist");
    assertThat(cluster.image.credentials().of("ann")).isEqualTo(FIRST);
  }

  private static Map<ScramMechanism, ScramCredential> password(String salt, String key) {
    var credential = new ScramCredential(salt, key, key, 4_096);
    return Map.of(SHA_256, credential, SHA_512, credential);
  }

  private void alter(ScramMechanism mechanism, Optional<ScramCredential> credential) {
    var change = new Command.CredentialChange("ann", Optional.of(mechanism), credential);
    cluster.execute(new Command.AlterCredentials(List.of(change)));
  }

  /** Returns an empty string if the change is accepted. */
  private String rejection(PasswordChange change) {
    return cluster.execute(new Command.ChangePassword(change)) instanceof CommandResult.Rejected it
        ? it.result().message().orElseThrow()
        : "";
  }
}
