package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests brokers that join without a configured broker ID. */
@Timeout(180)
class JoiningIT {
  @TempDir
  @SuppressWarnings("NullAway.Init")
  Path directory;

  private final List<BrokerFork> brokers = new ArrayList<>();

  @AfterEach
  void stopBrokers() throws InterruptedException {
    for (BrokerFork broker : brokers) {
      broker.kill();
    }
  }

  private BrokerFork track(BrokerFork broker) {
    brokers.add(broker);
    return broker;
  }

  @Test
  void brokerWithoutIdIsAssignedUnusedIdAndKeepsIt() throws Exception {
    List<Integer> ports = FreePorts.next(4);
    List<String> joining = List.of("--join", "127.0.0.1:" + ports.getFirst());
    // This broker starts before the cluster is running.
    BrokerFork early = track(BrokerFork.start("early", ports.get(1), directory, joining));
    BrokerFork first = track(BrokerFork.start(7, ports.getFirst(), directory, List.of()));
    assertThat(first.brokerId()).isEqualTo(7);
    assertThat(early.brokerId()).isEqualTo(8);

    // These two brokers join concurrently.
    BrokerFork third = track(BrokerFork.start("third", ports.get(2), directory, joining));
    BrokerFork fourth = track(BrokerFork.start("fourth", ports.get(3), directory, joining));
    assertThat(List.of(third.brokerId(), fourth.brokerId())).containsExactlyInAnyOrder(9, 10);

    int number = third.brokerId();
    third.kill();
    third.restart();
    assertThat(third.brokerId()).isEqualTo(number);
  }

  /** Broker 4 is not a voter, and Metadata responses omit it while it is offline. */
  @Test
  void idOfAnOfflineBrokerIsNotAssigned() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        Admin admin = cluster.admin()) {
      BrokerFork offline = cluster.broker(cluster.join(directory));
      assertThat(offline.brokerId()).isEqualTo(4);
      offline.kill();
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> admin.describeCluster().nodes().get().size() == 3);

      List<String> joining = List.of("--join", cluster.address(1));
      BrokerFork newcomer = track(BrokerFork.start("new", FreePorts.next(), directory, joining));

      assertThat(newcomer.brokerId()).isEqualTo(5);
      offline.restart();
      assertThat(offline.brokerId()).isEqualTo(4);
    }
  }

  /**
   * Only the metadata leader replicates the metadata log, and two of the three members are not the
   * leader.
   */
  @Test
  void brokerCanJoinThroughAnyMember() {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      List<Integer> ports = FreePorts.next(3);
      for (int member = 1; member <= 3; member++) {
        List<String> joining = List.of("--join", cluster.address(member));
        int port = ports.get(member - 1);
        BrokerFork newcomer = track(BrokerFork.start("by" + member, port, directory, joining));
        assertThat(newcomer.brokerId()).isEqualTo(3 + member);
      }
    }
  }
}
