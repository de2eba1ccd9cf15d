package io.dure.net.login;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UserPasswordsTest {
  @Test
  void emptyPasswordIsWrong() {
    assertThat(UserPasswords.of(StoredPasswords.NONE).check("ann", ""))
        .isEqualTo(UserPasswords.Verdict.WRONG);
  }
}
