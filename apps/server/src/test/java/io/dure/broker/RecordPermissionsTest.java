package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.AuthorizationFixture.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Ids;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.Access;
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

/** Tests record requests for several topics, of which the client is authorized for only some. */
class RecordPermissionsTest {
  private static final String OTHER = "other";
  private static final String MISSING = "missing";
  private static final short NONE = WireError.NONE.code();
  private static final short DENIED = WireError.TOPIC_AUTHORIZATION_FAILED.code();

  private final AuthorizationFixture fixture = new AuthorizationFixture();
  private final TopicId other = fixture.cluster.topic(OTHER, 2);

  RecordPermissionsTest() {
    fixture.partitions.lead(new PartitionId(other, 0), 5);
    fixture.partitions.lead(new PartitionId(other, 1), 5);
  }

  private static FakeAccess allow(AclOperation operation) {
    return FakeAccess.of(new ResourcePermission(operation, ResourceType.TOPIC, TOPIC));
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

  /** Returns the topic's ID, or an unused ID if the topic does not exist. */
  private Uuid id(String topic) {
    return fixture.cluster.image().topic(topic).map(it -> Ids.wire(it.id())).orElse(new Uuid(9, 9));
  }

  private String name(String name, Uuid id) {
    return name.isEmpty()
        ? fixture.cluster.image().topic(Ids.topic(id)).map(it -> it.name()).orElse(MISSING)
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
  void produceAppendsOnlyToAuthorizedTopics(int version) {
    ProduceResponseData response =
        fixture.call(
            ApiKeys.PRODUCE,
            version,
            produce(version, BATCH, TOPIC, OTHER, MISSING),
            allow(AclOperation.WRITE));

    short missing = version >= 13 ? WireError.UNKNOWN_TOPIC_ID.code() : DENIED;
    assertThat(errors(response)).isEqualTo(Map.of(TOPIC, NONE, OTHER, DENIED, MISSING, missing));
    assertThat(fixture.partitions.appended).containsExactly(new PartitionId(fixture.topic, 0));
  }

  @Test
  void unauthorizedProduceWithAcksZeroClosesConnection() {
    FakeReply<ProduceResponseData> reply =
        fixture.send(
            ApiKeys.PRODUCE,
            12,
            produce(12, BATCH, OTHER).setAcks((short) 0),
            allow(AclOperation.WRITE));

    assertThat(reply.closeReason()).hasValueSatisfying(why -> assertThat(why).contains(OTHER));
    assertThat(fixture.partitions.appended).isEmpty();
  }

  @Test
  void transactionalProduceRequiresTransactionalIdPermission() {
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, 7, (short) 0, 0, new SimpleRecord("v".getBytes()));
    Access access = allow(AclOperation.WRITE);

    ProduceResponseData response =
        fixture.call(
            ApiKeys.PRODUCE,
            12,
            produce(12, batch, TOPIC, OTHER).setTransactionalId(TRANSACTIONAL_ID),
            access);

    short rejected = WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code();
    assertThat(errors(response)).isEqualTo(Map.of(TOPIC, rejected, OTHER, rejected));
    assertThat(fixture.partitions.appended).isEmpty();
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
  void fetchReadsOnlyAuthorizedTopics(int version) {
    FetchResponseData response =
        fixture.call(
            ApiKeys.FETCH,
            version,
            fetch(version, OTHER, TOPIC, MISSING),
            allow(AclOperation.READ));

    short missing = version >= 13 ? WireError.UNKNOWN_TOPIC_ID.code() : DENIED;
    assertThat(errors(response)).isEqualTo(Map.of(TOPIC, NONE, OTHER, DENIED, MISSING, missing));
    assertThat(fixture.partitions.reads).containsOnly(new PartitionId(fixture.topic, 0));
    response
        .responses()
        .forEach(topic ->
            assertThat(FetchResponse.recordsSize(topic.partitions().getFirst()) > 0)
                .isEqualTo(name(topic.topic(), topic.topicId()).equals(TOPIC)));
  }

  @Test
  void unauthorizedTopicDoesNotCompleteDelayedFetch() {
    FetchRequestData request = fetch(12, OTHER, TOPIC);
    request.topics().getLast().partitions().getFirst().setFetchOffset(5);
    fixture.cluster.access = allow(AclOperation.READ);
    long before = fixture.cluster.nowMs();

    FetchResponseData response = fixture.call(ApiKeys.FETCH, 12, request, allow(AclOperation.READ));

    assertThat(errors(response)).isEqualTo(Map.of(TOPIC, NONE, OTHER, DENIED));
    assertThat(fixture.cluster.nowMs() - before).isGreaterThanOrEqualTo(500);
  }

  @Test
  void fetchSessionIsDeniedAfterPermissionIsRevoked() {
    FetchResponseData first =
        fixture.call(
            ApiKeys.FETCH, 12, fetch(12, TOPIC).setSessionEpoch(0), allow(AclOperation.READ));
    assertThat(errors(first)).isEqualTo(Map.of(TOPIC, NONE));

    FetchResponseData next =
        fixture.call(
            ApiKeys.FETCH,
            12,
            fetch(12).setSessionId(first.sessionId()).setSessionEpoch(1),
            FakeAccess.of());

    assertThat(errors(next)).isEqualTo(Map.of(TOPIC, DENIED));
  }

  @Test
  void denialIsLoggedOncePerTopic() {
    FetchRequestData request = fetch(12, OTHER, TOPIC, OTHER);
    request.topics().getLast().partitions().getFirst().setPartition(1);
    FakeAccess access = allow(AclOperation.READ);

    fixture.call(ApiKeys.FETCH, 12, request, access);

    assertThat(access.denials())
        .containsExactly(new ResourcePermission(AclOperation.READ, ResourceType.TOPIC, OTHER));
  }

  // ---- offsets

  @Test
  void listOffsetsReturnsOnlyAuthorizedTopics() {
    var request = new ListOffsetsRequestData().setReplicaId(-1);
    for (String topic : List.of(OTHER, TOPIC, MISSING)) {
      var partition = new ListOffsetsPartition().setPartitionIndex(0).setTimestamp(-1);
      request.topics().add(new ListOffsetsTopic().setName(topic).setPartitions(List.of(partition)));
    }

    ListOffsetsResponseData response =
        fixture.call(ApiKeys.LIST_OFFSETS, 7, request, allow(AclOperation.DESCRIBE));

    response
        .topics()
        .forEach(topic -> {
          boolean allowed = topic.name().equals(TOPIC);
          var partition = topic.partitions().getFirst();
          assertThat(partition.errorCode()).isEqualTo(allowed ? NONE : DENIED);
          assertThat(partition.offset()).isEqualTo(allowed ? 5 : -1);
        });
    assertThat(fixture.partitions.located).hasSize(1);
  }

  @Test
  void deleteRecordsAppliesOnlyToAuthorizedTopics() {
    var request = new DeleteRecordsRequestData().setTimeoutMs(1_000);
    for (String topic : List.of(OTHER, TOPIC, MISSING)) {
      var partition = new DeleteRecordsPartition().setPartitionIndex(0).setOffset(2);
      request
          .topics()
          .add(new DeleteRecordsTopic().setName(topic).setPartitions(List.of(partition)));
    }

    DeleteRecordsResponseData response =
        fixture.call(ApiKeys.DELETE_RECORDS, 2, request, allow(AclOperation.DELETE));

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
