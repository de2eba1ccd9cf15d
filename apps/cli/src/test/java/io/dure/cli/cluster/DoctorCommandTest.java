package io.dure.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DoctorCommandTest {
  private static int responseTimeoutMs(String... args) {
    var command = new DoctorCommand();
    new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(args);
    return command.responseTimeoutMs();
  }

  @Test
  void onlyAnExplicitTimeoutAppliesToTheConnectionChecks() {
    assertThat(responseTimeoutMs()).isEqualTo(3_000);
    assertThat(responseTimeoutMs("--timeout", "40s")).isEqualTo(40_000);
  }
}
