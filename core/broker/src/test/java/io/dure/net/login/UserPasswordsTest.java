package io.dure.net.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class UserPasswordsTest {
  private static final StoredPasswords NO_USERS =
      new StoredPasswords() {
        @Override
        public Optional<ScramCredential> of(ScramMechanism mechanism, String user) {
          return Optional.empty();
        }

        @Override
        public List<String> users() {
          return List.of();
        }

        @Override
        public Optional<UUID> clusterId() {
          return Optional.empty();
        }

        @Override
        public boolean isLoaded() {
          return true;
        }
      };

  @Test
  void emptyPasswordIsWrong() {
    assertThat(UserPasswords.of(NO_USERS).check("ann", "")).isEqualTo(UserPasswords.Verdict.WRONG);
  }
}
