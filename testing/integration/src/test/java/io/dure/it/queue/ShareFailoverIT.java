package io.dure.it.queue;

import static io.dure.it.fixture.ShareQueue.accept;
import static io.dure.it.fixture.ShareQueue.process;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.it.fixture.ShareQueue.Delivery;
import io.dure.rpc.ShareStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the state of share groups survives the loss of brokers. */
@Tag("soak")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShareFailoverIT {
  private static final List<Integer> BROKERS = List.of(1, 2, 3);

  /** Longer than a failover usually takes, so that a lost delay causes an early delivery. */
  private static final long DELAY_MS = 20_000;

  enum Victim {
    LEADER,
    COORDINATOR,
    ALL
  }

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startThreeBrokers(@TempDir Path directory) {
    cluster = ClusterFork.start(3, directory);
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @AfterEach
  void restartKilledBrokers() {
    List<BrokerFork> dead =
        BROKERS.stream().map(cluster::broker).filter(it -> !it.isAlive()).toList();
    dead.forEach(BrokerFork::restart);
    dead.forEach(BrokerFork::awaitReady);
  }

  @ParameterizedTest
  @EnumSource
  void acknowledgementsCountsAndDelaysSurviveKill(Victim victim) throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "state-" + victim)) {
      queue.configure("share.retry.delay.ms=" + DELAY_MS);
      createApartFromCoordinator(queue, "share.deliver.later.enable=true");
      queue.send("accepted", "released", "rejected");
      long dueMs = System.currentTimeMillis() + DELAY_MS;
      queue.sendForLater("scheduled", dueMs);
      queue.send("last");
      var before = queue.consumer();
      List<Delivery> first =
          process(
              before,
              4,
              it ->
                  switch (it.value()) {
                    case "released" -> RELEASE;
                    case "rejected" -> REJECT;
                    default -> ACCEPT;
                  });
      assertThat(first).hasToString("[accepted#1, released#1, rejected#1, last#1]");
      before.close();

      kill(victim, queue);
      queue.send("new");
      List<Delivery> second = accept(queue.consumer(), 3);

      assertThat(second)
          .extracting(Delivery::toString)
          .containsExactlyInAnyOrder("new#1", "released#2", "scheduled#1");
      assertThat(receivedAt(second, "scheduled")).isGreaterThanOrEqualTo(dueMs);
      assertThat(receivedAt(second, "released"))
          .isGreaterThan(receivedAt(first, "released") + DELAY_MS - 10);
      assertThat(queue.awaitCompleted(6).failed()).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource
  void blockedDeadLetterIsWrittenAfterKillWithoutConsumer(Victim victim) throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "letter-" + victim)) {
      queue.enableDeadLetters();
      var deadLetters = new ConfigResource(ConfigResource.Type.TOPIC, queue.deadLetterTopic());
      queue.configure(deadLetters, "errors.deadletterqueue.group.enable=false");
      createApartFromCoordinator(queue);
      queue.send("poison");
      var consumer = queue.consumer();
      assertThat(process(consumer, 1, _ -> REJECT)).hasToString("[poison#1]");
      consumer.close();
      ShareStatus blocked = queue.awaitStatus(it -> it.problem().isPresent());
      assertThat(blocked.summary().archiving()).isOne();
      assertThat(blocked.problem().orElseThrow()).contains("errors.deadletterqueue.group.enable");

      kill(victim, queue);
      queue.configure(deadLetters, "errors.deadletterqueue.group.enable=true");

      assertThat(queue.awaitDeadLetter("poison").key()).isEqualTo("p");
      assertThat(queue.awaitCompleted(1).failed()).isOne();
    }
  }

  @ParameterizedTest
  @Tag("check")
  @EnumSource(names = {"LEADER", "COORDINATOR"})
  void runningConsumerContinuesAfterKill(Victim victim) throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "running-" + victim)) {
      createApartFromCoordinator(queue);
      queue.send("before");
      var consumer = queue.consumer();
      assertThat(accept(consumer, 1)).hasToString("[before#1]");

      kill(victim, queue);
      queue.send("after");

      assertThat(accept(consumer, 1)).extracting(Delivery::value).containsExactly("after");
      assertThat(queue.awaitCompleted(2).failed()).isZero();
    }
  }

  private static long receivedAt(List<Delivery> deliveries, String value) {
    return deliveries.stream()
        .filter(it -> it.value().equals(value))
        .findFirst()
        .orElseThrow()
        .wallMs();
  }

  /** Creates the topic with a leader that is not the coordinator of the group. */
  private static void createApartFromCoordinator(ShareQueue queue, String... settings)
      throws Exception {
    // An empty reset creates the group, but the client does not retry it if the coordinator is
    // loading.
    ShareQueue.until(
        "the group",
        () -> {
          queue.admin.alterShareGroupOffsets(queue.name, Map.of()).all().get();
          return queue.admin.listGroups().valid().get().stream()
              .anyMatch(it -> it.groupId().equals(queue.name));
        });
    List<Integer> replicas = new ArrayList<>(BROKERS);
    Collections.rotate(replicas, -coordinator(queue));
    queue.create(new NewTopic(queue.name, Map.of(0, replicas)).configs(ShareQueue.parse(settings)));
  }

  private void kill(Victim victim, ShareQueue queue) throws Exception {
    switch (victim) {
      case LEADER -> cluster.broker(leader(queue)).kill();
      case COORDINATOR -> cluster.broker(coordinator(queue)).kill();
      case ALL -> {
        BROKERS.forEach(id -> cluster.broker(id).kill());
        restartKilledBrokers();
      }
    }
  }

  private static int leader(ShareQueue queue) throws Exception {
    var topics = queue.admin.describeTopics(List.of(queue.name)).allTopicNames().get();
    return topics.values().iterator().next().partitions().getFirst().leader().id();
  }

  private static int coordinator(ShareQueue queue) throws Exception {
    var groups = queue.admin.describeShareGroups(List.of(queue.name)).all().get();
    return groups.values().iterator().next().coordinator().id();
  }
}
