package io.dure.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the options of the suggested command for raising the quota of a throttled client. */
class QuotaWaitTest {
  private static String options(String quota, double limit, Map<String, String> target) {
    return new QuotaWait("c", quota, limit, target, 1, 0).options(2);
  }

  @Test
  void suggestedOptionsAreValidShellSyntax() {
    assertThat(options("consumer_byte_rate", 512_000, Map.of("user", "ann", "client-id", "")))
        .isEqualTo("--user ann --client-id '*' --consume 1000KB");
    assertThat(options("producer_byte_rate", 1_000_001, Map.of("client-id", "it's \u001b[1m")))
        .isEqualTo("--client-id $'it\\x27s \\x1b[1m' --produce 2000002");
    assertThat(options("connection_creation_rate", 20, Map.of("ip", "")))
        .isEqualTo("--ip '*' --connections 40");
    assertThat(options("request_percentage", 2.5, Map.of("user", "ann")))
        .isEqualTo("--user ann --request-time 5");
    assertThat(options("controller_mutation_rate", 0.2, Map.of("user", "ann")))
        .isEqualTo("--user ann --partitions 0.4");
  }
}
