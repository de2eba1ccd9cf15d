package io.dure.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a broker tells of a client that waits, and the command that changes its quota. */
class QuotaWaitTest {
  private static String options(String told) {
    return QuotaWait.read("client=c&waitedMs=1&overForMs=0&" + told).orElseThrow().options(2);
  }

  @Test
  void theLineOfABrokerIsRead() {
    assertThat(
            QuotaWait.read(
                "client=user+ann%2C+client-id+a+b&quota=consumer_byte_rate&limit=100.0&waitedMs=5000&overForMs=20&user=ann&client-id="))
        .contains(
            new QuotaWait(
                "user ann, client-id a b",
                "consumer_byte_rate",
                100,
                Map.of("user", "ann", "client-id", ""),
                5_000,
                20));
    assertThat(QuotaWait.read("")).isEmpty();
    assertThat(QuotaWait.read("client=a&quota=b")).isEmpty();
  }

  @Test
  void theCommandCanBeTypedAsItIs() {
    assertThat(options("quota=consumer_byte_rate&limit=512000&user=ann&client-id="))
        .isEqualTo("--user ann --client-id '*' --consume 1000KB");
    assertThat(options("quota=producer_byte_rate&limit=1000001&client-id=it%27s+%1B%5B1m"))
        .isEqualTo("--client-id $'it\\x27s \\x1b[1m' --produce 2000002");
    assertThat(options("quota=connection_creation_rate&limit=20&ip="))
        .isEqualTo("--ip '*' --connections 40");
    assertThat(options("quota=request_percentage&limit=2.5&user=ann"))
        .isEqualTo("--user ann --request-time 5");
    assertThat(options("quota=controller_mutation_rate&limit=0.2&user=ann"))
        .isEqualTo("--user ann --partitions 0.4");
  }
}
