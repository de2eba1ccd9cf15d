package io.dure.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.BrokerParts;
import io.dure.broker.FakeLoop;
import org.junit.jupiter.api.Test;

class UsageTableTest {
  private final FakeLoop loop = new FakeLoop();
  private final UsageTable<Integer> table =
      new UsageTable<>(BrokerParts.QUOTA_WINDOW, -1, loop::nowMs, loop);

  @Test
  void idleClientsExpire() {
    table.count(1, 5, 1);
    table.count(2, 5, 1);
    for (int i = 0; i < 30; i++) {
      loop.advance(1_000);
      table.count(2, 1, 1);
    }
    assertThat(table.size()).isEqualTo(1);

    loop.advance(30_000);
    assertThat(table.size()).isZero();
    assertThat(loop.timers()).isZero();
  }

  @Test
  void clientsBeyondLimitShareOneBucket() {
    for (int client = 0; client < UsageTable.MAX_CLIENTS; client++) {
      table.count(client, 5, 1);
    }
    assertThat(table.count(1, 4, 1)).isZero();
    assertThat(table.count(-10, 9, 1)).isZero();
    assertThat(table.count(-20, 9, 1)).isPositive();
    assertThat(table.waitMs(-30, 1)).isPositive();
    assertThat(table.size()).isEqualTo(UsageTable.MAX_CLIENTS + 1);
  }
}
