package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests brokers that join without a configured node id. */
@Timeout(180)
class JoiningIT {
  @TempDir
  @SuppressWarnings("NullAway.Init")
  Path folder;

  private final List<BrokerFork> brokers = new ArrayList<>();

  @AfterEach
  void killThem() throws InterruptedException {
    for (BrokerFork broker : brokers) {
      broker.kill();
    }
  }

  private BrokerFork started(BrokerFork broker) {
    brokers.add(broker);
    return broker;
  }

  @Test
  void whoJoinsWithoutANumberGetsAFreeOneAndKeepsIt() throws Exception {
    List<Integer> ports = FreePorts.next(4);
    List<String> joining = List.of("--join", "127.0.0.1:" + ports.getFirst());
    // It starts before there is a broker to ask.
    BrokerFork early = started(BrokerFork.start("early", ports.get(1), folder, joining));
    BrokerFork first = started(BrokerFork.start(7, ports.getFirst(), folder, List.of()));
    assertThat(first.number()).isEqualTo(7);
    assertThat(early.number()).isEqualTo(8);

    // Both join at the same time.
    BrokerFork third = started(BrokerFork.start("third", ports.get(2), folder, joining));
    BrokerFork fourth = started(BrokerFork.start("fourth", ports.get(3), folder, joining));
    assertThat(List.of(third.number(), fourth.number())).containsExactlyInAnyOrder(9, 10);

    int number = third.number();
    third.kill();
    third.restart();
    assertThat(third.number()).isEqualTo(number);
  }

  /** Two of the three members do not lead the metadata log, and only the leader sends that log. */
  @Test
  void aBrokerJoinsThroughAnyOneMember() {
    try (ClusterFork cluster = ClusterFork.start(3, folder)) {
      List<Integer> ports = FreePorts.next(3);
      for (int member = 1; member <= 3; member++) {
        List<String> joining = List.of("--join", cluster.address(member));
        int port = ports.get(member - 1);
        BrokerFork newcomer = started(BrokerFork.start("by" + member, port, folder, joining));
        assertThat(newcomer.number()).isEqualTo(3 + member);
      }
    }
  }
}
