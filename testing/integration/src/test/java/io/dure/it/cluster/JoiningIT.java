package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.test.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests brokers that join without a configured broker ID. */
@Timeout(180)
class JoiningIT {
  /** Two of the three voters. Without them, no broker can be registered. */
  private static final List<Integer> MAJORITY = List.of(2, 3);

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

  @Test
  @Tag("soak")
  void brokersThatJoinThroughDifferentMembersReceiveDifferentIds() {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      cluster.join(directory);
      stopMajority(cluster);
      BrokerFork first = startUnregistered("first", cluster.address(1));
      BrokerFork second = startUnregistered("second", cluster.address(4));
      restartMajority(cluster);

      assertThat(List.of(first.brokerId(), second.brokerId())).containsExactly(5, 6);
    }
  }

  @Test
  @Tag("soak")
  void interruptedJoinKeepsAnIdThatIsStillFree() {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      BrokerFork interrupted = interruptJoin(cluster);

      interrupted.restart();

      assertThat(interrupted.brokerId()).isEqualTo(4);
    }
  }

  @Test
  @Tag("soak")
  void interruptedJoinDoesNotHarmTheNextOwnerOfItsId() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      BrokerFork interrupted = interruptJoin(cluster);
      List<String> joining = List.of("--join", cluster.address(1));
      BrokerFork owner = track(BrokerFork.start("owner", FreePorts.next(), directory, joining));
      assertThat(owner.brokerId()).isEqualTo(4);
      cluster.create("solo", List.of(4), Map.of());
      assertThat(append(cluster)).isZero();

      owner.stop();
      owner.restart();
      assertThat(append(cluster)).as("the offset after an ordinary restart").isEqualTo(1);

      assertIsRefused(interrupted, "broker ID 4 is used by two brokers");
      owner.stop();
      assertIsRefused(interrupted, "broker ID 4 now belongs to another broker");
      owner.restart();

      assertThat(append(cluster)).isEqualTo(2);
      assertThat(owner.logTail()).doesNotContain("outdated copy");
    }
  }

  /** Like an unfinished join, this directory has no record of a registration. */
  @Test
  @Tag("soak")
  void damagedDirectoryWithRecordsIsNotTakenForAnUnfinishedJoin() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      List<String> joining = List.of("--join", cluster.address(1));
      BrokerFork damaged = track(BrokerFork.start("damaged", FreePorts.next(), directory, joining));
      cluster.create("solo", List.of(damaged.brokerId()), Map.of());
      assertThat(append(cluster)).isZero();
      damaged.stop();
      Files.delete(directory.resolve("damaged/replica-states"));
      Files.delete(directory.resolve("damaged/replica-states.copy"));
      Files.delete(directory.resolve("damaged/solo-0/partition.metadata"));

      damaged.restart();

      assertThat(damaged.awaitReadyOrExit()).as(damaged::logTail).isTrue();
    }
  }

  private static void assertIsRefused(BrokerFork broker, String reason) {
    broker.restart();
    assertThat(broker.awaitReadyOrExit()).as("ready").isFalse();
    assertThat(broker.logTail().lines().toList().getLast())
        .contains(reason, "holds no records", "if another broker has its ID, delete it");
  }

  /** Returns the offset of a new record in the topic {@code solo}. */
  private static long append(ClusterFork cluster) throws Exception {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "enable.metrics.push", false);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      return producer.send(new ProducerRecord<>("solo", "x")).get().offset();
    }
  }

  /** Kills a broker that has stored its ID, but has not been registered. */
  private BrokerFork interruptJoin(ClusterFork cluster) {
    stopMajority(cluster);
    BrokerFork interrupted = startUnregistered("interrupted", cluster.address(1));
    interrupted.kill();
    restartMajority(cluster);
    return interrupted;
  }

  /** Starts a broker, and waits until it reports that it cannot be registered. */
  private BrokerFork startUnregistered(String name, String member) {
    List<String> joining = List.of("--join", member);
    BrokerFork broker = track(BrokerFork.start(name, FreePorts.next(), directory, joining));
    await().atMost(Duration.ofSeconds(60)).until(() -> broker.logTail().contains("waiting for"));
    return broker;
  }

  private static void stopMajority(ClusterFork cluster) {
    MAJORITY.forEach(node -> cluster.broker(node).kill());
  }

  private static void restartMajority(ClusterFork cluster) {
    MAJORITY.forEach(node -> cluster.broker(node).restart());
    MAJORITY.forEach(node -> cluster.broker(node).awaitReady());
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
