package io.dure.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.RawConnection;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends a broker with a 256 MB heap ten times as much state as each of its memory budgets allows.
 * The broker must reject or evict the excess, keep serving another client, and restart after
 * SIGKILL.
 */
@Tag("soak")
class StateBudgetIT {
  private static final int PARTITIONS = 100;
  private static final int IN_FLIGHT = 20;
  private static final short POLICY_VIOLATION = Errors.POLICY_VIOLATION.code();

  private final int port = FreePorts.next();

  @Test
  void brokerSurvivesExcessOfEachKindAndRestarts(@TempDir Path directory) throws Exception {
    BrokerFork broker =
        BrokerFork.start(
            1,
            port,
            directory,
            List.of(
                "-c",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "-c",
                "super.users=User:ANONYMOUS"));
    try {
      broker.awaitReady();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
        admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1))).all().get();
      }
      try (var steady = producer(Map.of("transactional.id", "steady"))) {
        steady.initTransactions();
        transact(steady, 1);
        flood();
        transact(steady, 2);
        assertThat(Files.readString(directory.resolve("node1.log")))
            .contains("\"producers\"", "\"groups\"", "\"metadata\"");

        broker.kill();
        broker.restart();
        broker.awaitReady();

        transact(steady, 3);
      }
      try (var fresh = producer(Map.of());
          Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
        fresh.send(new ProducerRecord<>("t", 0, "key", "new")).get(60, TimeUnit.SECONDS);
        assertThat(admin.listConsumerGroupOffsets("group-0").partitionsToOffsetAndMetadata().get())
            .hasSize(PARTITIONS);
        assertThat(admin.listConsumerGroupOffsets("steady").partitionsToOffsetAndMetadata().get())
            .containsValue(new OffsetAndMetadata(3));
      }
    } finally {
      broker.kill();
    }
  }

  private KafkaProducer<String, String> producer(Map<String, String> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", "127.0.0.1:" + port);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /** Writes a record and commits an offset in one transaction. */
  @SuppressWarnings("removal") // the only way to specify a group without a consumer
  private static void transact(KafkaProducer<String, String> producer, long offset)
      throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("t", 0, "key", "steady")).get(60, TimeUnit.SECONDS);
    producer.sendOffsetsToTransaction(
        Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(offset)),
        new ConsumerGroupMetadata("steady"));
    producer.commitTransaction();
  }

  private void flood() throws IOException {
    assertThat(
            errorsOf(
                ApiKeys.PRODUCE,
                9,
                7_000,
                StateBudgetIT::produce,
                (ProduceResponseData r) ->
                    r.responses().iterator().next().partitionResponses().getFirst().errorCode()))
        .containsExactly((short) 0, Errors.NOT_ENOUGH_REPLICAS.code());
    assertThat(
            errorsOf(
                ApiKeys.OFFSET_COMMIT,
                8,
                2_000,
                StateBudgetIT::commit,
                (OffsetCommitResponseData r) ->
                    r.topics().getFirst().partitions().getFirst().errorCode()))
        .contains((short) 0, POLICY_VIOLATION);
    assertThat(
            errorsOf(
                ApiKeys.INIT_PRODUCER_ID,
                4,
                5_000,
                i ->
                    new InitProducerIdRequestData()
                        .setTransactionalId(i + "x".repeat(20_000))
                        .setTransactionTimeoutMs(60_000),
                InitProducerIdResponseData::errorCode))
        .contains((short) 0)
        .doesNotContain(POLICY_VIOLATION);
    assertThat(
            errorsOf(
                ApiKeys.CREATE_ACLS,
                3,
                300,
                StateBudgetIT::acls,
                (CreateAclsResponseData r) -> r.results().getFirst().errorCode()))
        .containsExactly((short) 0, POLICY_VIOLATION);
  }

  /** Sends requests, several at a time; returns their distinct error codes in ascending order. */
  private <R extends ApiMessage> Set<Short> errorsOf(
      ApiKeys api,
      int version,
      int count,
      IntFunction<ApiMessage> request,
      Function<R, Short> error)
      throws IOException {
    Set<Short> errors = new TreeSet<>();
    int ahead = api == ApiKeys.PRODUCE ? IN_FLIGHT : 0;
    try (var connection = new RawConnection(port)) {
      for (int i = 0; i < count + ahead; i++) {
        if (i < count) {
          connection.send(api, version, request.apply(i));
        }
        if (i >= ahead) {
          errors.add(error.apply(connection.receive(api, version)));
        }
      }
    }
    return errors;
  }

  /** Returns a request with one record from a new producer for each partition. */
  private static ApiMessage produce(int producer) {
    var record = new SimpleRecord(System.currentTimeMillis(), new byte[1]);
    MemoryRecords records =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, 1_000_000L + producer, (short) 0, 0, record);
    var topic = new ProduceRequestData.TopicProduceData().setName("t");
    for (int i = 0; i < PARTITIONS; i++) {
      topic
          .partitionData()
          .add(new ProduceRequestData.PartitionProduceData().setIndex(i).setRecords(records));
    }
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(topic);
    return request;
  }

  /** Returns an offset commit for a new group, with 4,000 bytes of metadata per offset. */
  private static ApiMessage commit(int group) {
    var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName("t");
    String metadata = "x".repeat(4_000);
    for (int i = 0; i < PARTITIONS; i++) {
      topic
          .partitions()
          .add(
              new OffsetCommitRequestData.OffsetCommitRequestPartition()
                  .setPartitionIndex(i)
                  .setCommittedMetadata(metadata));
    }
    return new OffsetCommitRequestData().setGroupId("group-" + group).setTopics(List.of(topic));
  }

  private static ApiMessage acls(int batch) {
    return new CreateAclsRequestData()
        .setCreations(
            IntStream.range(batch * 1_000, (batch + 1) * 1_000)
                .mapToObj(i ->
                    new CreateAclsRequestData.AclCreation()
                        .setResourceType(ResourceType.TOPIC.code())
                        .setResourceName("topic-" + i)
                        .setResourcePatternType(PatternType.LITERAL.code())
                        .setPrincipal("User:service-" + i)
                        .setHost("*")
                        .setOperation(AclOperation.READ.code())
                        .setPermissionType(AclPermissionType.ALLOW.code()))
                .toList());
  }
}
