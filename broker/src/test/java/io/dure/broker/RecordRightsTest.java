package io.dure.broker;

import static io.dure.broker.RightsScene.TOPIC;
import static io.dure.broker.RightsScene.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.Access;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Right;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests for the records of topics of which the client may use only some. */
class RecordRightsTest {
  private static final String OTHER = "other";
  private static final String MISSING = "missing";
  private static final short NONE = WireError.NONE.code();
  private static final short DENIED = WireError.TOPIC_AUTHORIZATION_FAILED.code();

  private final RightsScene scene = new RightsScene();
  private final TopicId other = scene.cluster.topic(OTHER, 2);

  RecordRightsTest() {
    scene.partitions.lead(new PartitionId(other, 0), 5);
    scene.partitions.lead(new PartitionId(other, 1), 5);
  }

  private static FakeAccess to(AclOperation operation) {
    return FakeAccess.of(new Right(operation, ResourceType.TOPIC, TOPIC));
  }

  // ---- produce

  private static final MemoryRecords BATCH =
      MemoryRecords.withRecords(Compression.NONE, new SimpleRecord("v".getBytes()));

  private ProduceRequestData produce(int version, MemoryRecords batch, String... topics) {
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
    for (String topic : topics) {
      request.topicData().add(ofTopic(version, topic, batch));
    }
    return request;
  }

  private TopicProduceData ofTopic(int version, String topic, MemoryRecords batch) {
    var data = new PartitionProduceData().setIndex(0).setRecords(batch);
    var of = new TopicProduceData().setPartitionData(List.of(data));
    return version >= 13 ? of.setTopicId(id(topic)) : of.setName(topic);
  }

  /** Any id that no topic has stands for a missing one. */
  private Uuid id(String topic) {
    return scene.cluster.image().topic(topic).map(it -> Ids.wire(it.id())).orElse(new Uuid(9, 9));
  }

  private String name(String name, Uuid id) {
    return name.isEmpty()
        ? scene.cluster.image().topic(Ids.topic(id)).map(it -> it.name()).orElse(MISSING)
        : name;
  }

  private Map<String, Short> errors(ProduceResponseData response) {
    Map<String, Short> errors = new TreeMap<>();
    response
        .responses()
        .forEach(topic ->
            errors.put(
                name(topic.name(), topic.topicId()),
                topic.partitionResponses().getFirst().errorCode()));
    return errors;
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 12, 13})
  void appendsOnlyToTopicsThatTheClientMayWrite(int version) {
    ProduceResponseData response =
        scene.ask(
            ApiKeys.PRODUCE,
            version,
            produce(version, BATCH, TOPIC, OTHER, MISSING),
            to(AclOperation.WRITE));

    short missing = version >= 13 ? WireError.UNKNOWN_TOPIC_ID.code() : DENIED;
    assertThat(errors(response)).isEqualTo(Map.of(TOPIC, NONE, OTHER, DENIED, MISSING, missing));
    assertThat(scene.partitions.appended).containsExactly(new PartitionId(scene.topic, 0));
  }

  @Test
  void aForbiddenAppendWithoutAcknowledgementEndsTheConnection() {
    FakeReply<ProduceResponseData> reply =
        scene.send(
            ApiKeys.PRODUCE,
            12,
            produce(12, BATCH, OTHER).setAcks((short) 0),
            to(AclOperation.WRITE));

    assertThat(reply.hungUp()).hasValueSatisfying(why -> assertThat(why).contains(OTHER));
    assertThat(scene.partitions.appended).isEmpty();
  }

  @Test
  void transactionalBatchesNeedTheirTransactionalId() {
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, 7, (short) 0, 0, new SimpleRecord("v".getBytes()));
    Access access = to(AclOperation.WRITE);

    ProduceResponseData response =
        scene.ask(
            ApiKeys.PRODUCE,
            12,
            produce(12, batch, TOPIC, OTHER).setTransactionalId(TRANSACTIONAL_ID),
            access);

    short refused = WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code();
    assertThat(errors(response)).isEqualTo(Map.of(TOPIC, refused, OTHER, refused));
    assertThat(scene.partitions.appended).isEmpty();
  }

  // ---- fetch

  private FetchRequestData fetch(int version, String... topics) {
    var request = new FetchRequestData().setMinBytes(1).setMaxBytes(50_000).setMaxWaitMs(500);
    for (String topic : topics) {
      var of = new FetchTopic();
      of.partitions().add(new FetchPartition().setPartition(0).setPartitionMaxBytes(10_000));
      request.topics().add(version >= 13 ? of.setTopicId(id(topic)) : of.setTopic(topic));
    }
    return request;
  }

  private Map<String, Short> errors(FetchResponseData response) {
    Map<String, Short> errors = new TreeMap<>();
    response
        .responses()
        .forEach(topic ->
            errors.put(
                name(topic.topic(), topic.topicId()), topic.partitions().getFirst().errorCode()));
    return errors;
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 12, 13, 18})
  void readsOnlyTopicsThatTheClientMayRead(int version) {
    FetchResponseData response =
        scene.ask(
            ApiKeys.FETCH, version, fetch(version, OTHER, TOPIC, MISSING), to(AclOperation.READ));

    short missing = version >= 13 ? WireError.UNKNOWN_TOPIC_ID.code() : DENIED;
    assertThat(errors(response)).isEqualTo(Map.of(TOPIC, NONE, OTHER, DENIED, MISSING, missing));
    assertThat(scene.partitions.reads).containsOnly(new PartitionId(scene.topic, 0));
    response
        .responses()
        .forEach(topic ->
            assertThat(FetchResponse.recordsSize(topic.partitions().getFirst()) > 0)
                .isEqualTo(name(topic.topic(), topic.topicId()).equals(TOPIC)));
  }

  @Test
  void aForbiddenTopicDoesNotEndTheWaitForRecordsOfOthers() {
    FetchRequestData request = fetch(12, OTHER, TOPIC);
    request.topics().getLast().partitions().getFirst().setFetchOffset(5);
    scene.cluster.access = to(AclOperation.READ);
    long before = scene.cluster.nowMs();

    FetchResponseData response = scene.ask(ApiKeys.FETCH, 12, request, to(AclOperation.READ));

    assertThat(errors(response)).isEqualTo(Map.of(TOPIC, NONE, OTHER, DENIED));
    assertThat(scene.cluster.nowMs() - before).isGreaterThanOrEqualTo(500);
  }

  @Test
  void aSessionEndsToReadATopicWhenTheRightIsTakenAway() {
    FetchResponseData first =
        scene.ask(ApiKeys.FETCH, 12, fetch(12, TOPIC).setSessionEpoch(0), to(AclOperation.READ));
    assertThat(errors(first)).isEqualTo(Map.of(TOPIC, NONE));

    FetchResponseData next =
        scene.ask(
            ApiKeys.FETCH,
            12,
            fetch(12).setSessionId(first.sessionId()).setSessionEpoch(1),
            FakeAccess.of());

    assertThat(errors(next)).isEqualTo(Map.of(TOPIC, DENIED));
  }

  @Test
  void aDenialIsLoggedOnceForAllPartitionsOfATopic() {
    FetchRequestData request = fetch(12, OTHER, TOPIC, OTHER);
    request.topics().getLast().partitions().getFirst().setPartition(1);
    FakeAccess access = to(AclOperation.READ);

    scene.ask(ApiKeys.FETCH, 12, request, access);

    assertThat(access.denials())
        .containsExactly(new Right(AclOperation.READ, ResourceType.TOPIC, OTHER));
  }

  // ---- offsets

  @Test
  void tellsOffsetsOnlyOfTopicsThatTheClientMayDescribe() {
    var request = new ListOffsetsRequestData().setReplicaId(-1);
    for (String topic : List.of(OTHER, TOPIC, MISSING)) {
      var partition = new ListOffsetsPartition().setPartitionIndex(0).setTimestamp(-1);
      request.topics().add(new ListOffsetsTopic().setName(topic).setPartitions(List.of(partition)));
    }

    ListOffsetsResponseData response =
        scene.ask(ApiKeys.LIST_OFFSETS, 7, request, to(AclOperation.DESCRIBE));

    response
        .topics()
        .forEach(topic -> {
          boolean allowed = topic.name().equals(TOPIC);
          var partition = topic.partitions().getFirst();
          assertThat(partition.errorCode()).isEqualTo(allowed ? NONE : DENIED);
          assertThat(partition.offset()).isEqualTo(allowed ? 5 : -1);
        });
    assertThat(scene.partitions.located).hasSize(1);
  }

  @Test
  void deletesRecordsOnlyOfTopicsFromWhichTheClientMay() {
    var request = new DeleteRecordsRequestData().setTimeoutMs(1_000);
    for (String topic : List.of(OTHER, TOPIC, MISSING)) {
      var partition = new DeleteRecordsPartition().setPartitionIndex(0).setOffset(2);
      request
          .topics()
          .add(new DeleteRecordsTopic().setName(topic).setPartitions(List.of(partition)));
    }

    DeleteRecordsResponseData response =
        scene.ask(ApiKeys.DELETE_RECORDS, 2, request, to(AclOperation.DELETE));

    response
        .topics()
        .forEach(topic -> {
          boolean allowed = topic.name().equals(TOPIC);
          var partition = topic.partitions().iterator().next();
          assertThat(partition.errorCode()).isEqualTo(allowed ? NONE : DENIED);
          assertThat(partition.lowWatermark()).isEqualTo(allowed ? 2 : -1);
        });
  }
}
