package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Commands that people type when two of three brokers are dead. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithoutMajorityIT {
  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void killTwoOfThree(@TempDir Path folder) throws Exception {
    cluster = ClusterFork.start(3, folder);
    dure("topic", "create", "orders", "-p", "6");
    cluster.broker(2).kill();
    cluster.broker(3).kill();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> dure("status").out().contains("controller none"));
  }

  @AfterAll
  void stopTheLast() {
    cluster.close();
  }

  private DureProcess.Said dure(String... args) throws Exception {
    return DureProcess.runAsTyped(cluster.address(1), "", args);
  }

  @Test
  void theStatusTellsWhoIsAwayAndWhatHasNoLeader() throws Exception {
    DureProcess.Said said = dure("status");

    assertThat(said.out())
        .contains("controller none", "no controller", "broker 2 is away", "broker 3 is away");
    assertThat(said.status()).isEqualTo(1);
  }

  @Test
  void theDoctorNamesTheCauseAndTheRemedy() throws Exception {
    assertThat(dure("doctor").out()).contains("No controller", "2 of the brokers 1, 2, 3 have to");
  }

  @Test
  void whereTheReplicasOfATopicAreIsShown() throws Exception {
    assertThat(dure("topic", "describe", "orders").out()).contains("orders-5");
  }

  @Test
  void whatNeedsAMajorityNamesTheBrokersThatDoNotAnswer() throws Exception {
    for (String[] command :
        new String[][] {
          {"topic", "create", "other"},
          {"produce", "orders", "-m", "a"},
          {"broker", "list"},
          {"group", "list"},
          {"config", "set", "topic", "orders", "retention.ms=1000"}
        }) {
      DureProcess.Said said = dure(command);

      assertThat(said.status()).as(String.join(" ", command)).isEqualTo(1);
      assertThat(said.errors())
          .contains("2 of 3 brokers do not answer: 2 at " + cluster.address(2));
    }
  }
}
