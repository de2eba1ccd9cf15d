package io.dure.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UpCommandTest {
  @Test
  void consolesUseFirstConsecutiveFreePorts() {
    assertThat(UpCommand.firstOfFreePorts(9080, 3, _ -> true)).isEqualTo(9080);
    assertThat(UpCommand.firstOfFreePorts(9080, 3, port -> port != 9080)).isEqualTo(9081);
    assertThat(UpCommand.firstOfFreePorts(9080, 3, port -> port != 9082 && port != 9084))
        .isEqualTo(9085);
  }
}
