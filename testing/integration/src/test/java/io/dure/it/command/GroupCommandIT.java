package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code dure group} as a process against a broker. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupCommandIT {
  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) {
    cluster = ClusterFork.start(1, directory);
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private DureProcess.Result dure(String input, String... args) throws Exception {
    return DureProcess.run(cluster.bootstrap(), input, args);
  }

  @Test
  void groupIsListedWithLagThenResetAndDeleted() throws Exception {
    dure("", "topic", "create", "orders", "-p", "1");
    dure("a\nb\nc\n", "produce", "orders");
    dure("", "consume", "orders", "-g", "billing", "--to-end");
    dure("d\n", "produce", "orders");

    assertThat(dure("", "group", "list", "-o", "json").out().strip())
        .isEqualTo(
            "[{\"id\":\"billing\",\"state\":\"Empty\",\"type\":\"Classic\",\"members\":0,\"lag\":1,\"unmeasured\":0,\"hidden\":0,\"deleted\":0}]");

    DureProcess.Result reset =
        dure("", "group", "reset", "billing", "--topic", "orders", "--to", "earliest");

    assertThat(reset.status()).isZero();
    assertThat(dure("", "group", "describe", "billing").out())
        .contains("lag 4")
        .containsPattern("orders-0 +0 +4 +4 +unassigned");
    dure("", "topic", "truncate", "orders", "--to", "3", "--yes");
    assertThat(dure("", "group", "describe", "billing").out())
        .contains("lag 1 (3 deleted unread)  time lag")
        .containsPattern("orders-0 +0 +4 +1 \\(3 deleted unread\\) +unassigned");
    DureProcess.Result drain = dure("", "broker", "drain", "1");
    assertThat(drain.status()).isEqualTo(1);
    assertThat(drain.errors()).contains("Broker 1 is not drained", "(orders-0, ");
    assertThat(dure("", "status").out()).containsPattern("(?m)^1 .* draining");
    dure("", "broker", "undrain", "1");
    assertThat(dure("", "group", "delete", "billing").status()).isZero();
    DureProcess.Result gone = dure("", "group", "describe", "billing");
    assertThat(gone.status()).isEqualTo(1);
    assertThat(gone.errors()).contains("no such group: billing", "./dure group list");
  }

  @Test
  void invalidResetPositionIsRejectedWithValidOptions() throws Exception {
    DureProcess.Result rejected =
        dure("", "group", "reset", "any", "--topic", "orders", "--to", "tomorrow");

    assertThat(rejected.status()).isEqualTo(1);
    assertThat(rejected.errors())
        .contains("earliest, latest, an offset, or a timestamp", "tomorrow");
  }
}
