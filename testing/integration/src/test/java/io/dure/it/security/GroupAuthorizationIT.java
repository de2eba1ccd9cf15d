package io.dure.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests consumer groups and transactions of a client with limited permissions, on three broker
 * processes. The client is {@code User:ANONYMOUS}. Some topics, a group, a transactional ID and the
 * cluster resource are restricted to {@code User:boss}. Resources without an ACL are open to all
 * users.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupAuthorizationIT {
  private static final long WAIT_S = 60;
  private static final int PARTITIONS = 6;

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @SuppressWarnings("NullAway.Init")
  private Admin admin;

  @BeforeAll
  void startThreeBrokers(@TempDir Path directory) throws Exception {
    cluster =
        ClusterFork.start(
            3,
            directory,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true");
    admin = cluster.admin();
    admin
        .createTopics(
            List.of(
                new NewTopic("in", 1, (short) 3),
                new NewTopic("out", PARTITIONS, (short) 3),
                new NewTopic("secret", 1, (short) 3)))
        .all()
        .get(WAIT_S, TimeUnit.SECONDS);
    admin
        .alterConsumerGroupOffsets(
            "bosses", Map.of(new TopicPartition("secret", 0), new OffsetAndMetadata(0)))
        .all()
        .get(WAIT_S, TimeUnit.SECONDS);
    admin
        .createAcls(
            List.of(
                allowOnlyBoss(ResourceType.TOPIC, "secret"),
                allowOnlyBoss(ResourceType.GROUP, "bosses"),
                allowOnlyBoss(ResourceType.TRANSACTIONAL_ID, "bosses"),
                allowOnlyBoss(ResourceType.CLUSTER, "kafka-cluster")))
        .all()
        .get(WAIT_S, TimeUnit.SECONDS);
  }

  private static AclBinding allowOnlyBoss(ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:boss", "*", AclOperation.ALL, AclPermissionType.ALLOW));
  }

  @AfterAll
  void stopCluster() {
    admin.close(Duration.ofSeconds(1));
    cluster.close();
  }

  private KafkaProducer<String, String> producer(String transactionalId) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", transactionalId),
        new StringSerializer(),
        new StringSerializer());
  }

  private KafkaConsumer<String, String> consumer(String group, String protocol) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", cluster.bootstrap());
    config.put("group.id", group);
    config.put("group.protocol", protocol);
    config.put("auto.offset.reset", "earliest");
    config.put("isolation.level", "read_committed");
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  /**
   * The coordinators and partition leaders send each other requests that the client itself is not
   * authorized to send.
   */
  @Test
  void transactionAcrossAllBrokersRequiresNoClusterPermission() throws Exception {
    var read = new TopicPartition("in", 0);
    try (var producer = producer("copier")) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        producer.send(new ProducerRecord<>("out", partition, "k", "v" + partition));
      }
      producer.sendOffsetsToTransaction(
          Map.of(read, new OffsetAndMetadata(7)), new ConsumerGroupMetadata("copiers"));
      producer.commitTransaction();
    }

    Set<String> values = new HashSet<>();
    try (var consumer = consumer("readers", "classic")) {
      consumer.subscribe(List.of("out"));
      Awaitility.await()
          .pollInSameThread()
          .atMost(Duration.ofSeconds(WAIT_S))
          .until(() -> {
            consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            return values.size() == PARTITIONS;
          });
    }
    assertThat(values)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, PARTITIONS).mapToObj(each -> "v" + each).toList());
    assertThat(
            admin
                .listConsumerGroupOffsets("copiers")
                .partitionsToOffsetAndMetadata()
                .get(WAIT_S, TimeUnit.SECONDS))
        .containsEntry(read, new OffsetAndMetadata(7));
  }

  @Test
  void accessToRestrictedResourcesIsDenied() {
    for (String protocol : List.of("classic", "consumer")) {
      try (var consumer = consumer("bosses", protocol)) {
        consumer.subscribe(List.of("in"));
        assertThatThrownBy(
                () -> {
                  for (int i = 0; i < WAIT_S; i++) {
                    consumer.poll(Duration.ofSeconds(1));
                  }
                })
            .isInstanceOf(GroupAuthorizationException.class);
      }
    }
    try (var producer = producer("bosses")) {
      assertThatThrownBy(producer::initTransactions)
          .isInstanceOf(TransactionalIdAuthorizationException.class);
    }
    try (var producer = producer("curious")) {
      producer.initTransactions();
      producer.beginTransaction();
      assertThatThrownBy(() ->
              producer
                  .send(new ProducerRecord<>("secret", 0, "k", "v"))
                  .get(WAIT_S, TimeUnit.SECONDS))
          .hasRootCauseInstanceOf(TopicAuthorizationException.class);
      producer.abortTransaction();
    }
    List<String> logs = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      logs.add(cluster.broker(node).logTail());
    }
    assertThat(logs)
        .anyMatch(log ->
            log.contains("Principal = User:ANONYMOUS is Denied")
                && log.contains("Group:LITERAL:bosses"));
  }

  @Test
  void patternSubscriptionAndGroupListOmitUnauthorizedResources() throws Exception {
    try (var consumer = consumer("all", "consumer")) {
      consumer.subscribe(new SubscriptionPattern("in|out|secret"));
      Awaitility.await()
          .pollInSameThread()
          .atMost(Duration.ofSeconds(WAIT_S))
          .until(() -> {
            consumer.poll(Duration.ofMillis(200));
            return !consumer.assignment().isEmpty();
          });
      assertThat(consumer.assignment()).extracting(TopicPartition::topic).containsOnly("in", "out");
    }

    assertThat(admin.listGroups().all().get(WAIT_S, TimeUnit.SECONDS))
        .extracting(GroupListing::groupId)
        .contains("all")
        .doesNotContain("bosses");
  }
}
