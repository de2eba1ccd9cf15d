package io.dure.conformance;

import static io.dure.conformance.ConformanceFixture.records;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.conformance.ConformanceFixture.Topic;
import java.util.List;
import java.util.Map;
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
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Test requests for the APIs that write and read logs, such as Produce and Fetch. */
final class DataRequestCases {
  private DataRequestCases() {}

  static void addTo(Map<ApiKeys, List<RequestCase>> all) {
    all.put(ApiKeys.PRODUCE, produce());
    all.put(ApiKeys.FETCH, fetch());
    all.put(ApiKeys.LIST_OFFSETS, listOffsets());
    all.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, offsetForLeaderEpoch());
    all.put(ApiKeys.DELETE_RECORDS, deleteRecords());
  }

  private static List<RequestCase> produce() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) ->
                new ProduceRequestData()
                    .setAcks((short) -1)
                    .setTimeoutMs(1_000)
                    .setTopicData(new TopicProduceDataCollection())),
        RequestCase.of(
                "one record",
                (version, fixture) ->
                    ConformanceFixture.produceRequest(
                        version, fixture.topic(2), 1, records("k", "v")))
            .checkResponse(
                ProduceResponseData.class,
                (version, response) -> {
                  var partition =
                      response.responses().iterator().next().partitionResponses().getFirst();
                  assertThat(partition.index()).isEqualTo(1);
                  assertThat(partition.baseOffset()).isEqualTo(0);
                  assertThat(partition.logStartOffset()).isEqualTo(version >= 5 ? 0 : -1);
                }),
        RequestCase.of(
                "compressed records from an idempotent producer",
                (version, fixture) -> {
                  Topic topic = fixture.topicWithRecords(1, 2);
                  InitProducerIdResponseData producer =
                      fixture.send(
                          ApiKeys.INIT_PRODUCER_ID,
                          new InitProducerIdRequestData().setTransactionalId(null));
                  return ConformanceFixture.produceRequest(
                      version,
                      topic,
                      0,
                      MemoryRecords.withIdempotentRecords(
                          Compression.gzip().build(),
                          producer.producerId(),
                          producer.producerEpoch(),
                          0,
                          new SimpleRecord(1L, "a".getBytes(), "b".getBytes()),
                          new SimpleRecord(2L, null, "c".getBytes())));
                })
            .checkResponse(
                ProduceResponseData.class,
                (version, response) ->
                    assertThat(
                            response
                                .responses()
                                .iterator()
                                .next()
                                .partitionResponses()
                                .getFirst()
                                .baseOffset())
                        .isEqualTo(2)),
        RequestCase.of(
            "acks=1",
            (version, fixture) ->
                ConformanceFixture.produceRequest(version, fixture.topic(1), 0, records("k", "v"))
                    .setAcks((short) 1)),
        RequestCase.of(
                "invalid acks",
                (version, fixture) ->
                    ConformanceFixture.produceRequest(
                            version, fixture.topic(1), 0, records("k", "v"))
                        .setAcks((short) 2))
            .expectError(Errors.INVALID_REQUIRED_ACKS));
  }

  static FetchRequestData fetchRequest(int version, Topic topic, FetchPartition partition) {
    var requested = new FetchTopic().setPartitions(List.of(partition));
    if (version >= 13) {
      requested.setTopicId(topic.id());
    } else {
      requested.setTopic(topic.name());
    }
    return new FetchRequestData()
        .setMaxWaitMs(500)
        .setMinBytes(1)
        .setMaxBytes(1 << 20)
        .setTopics(List.of(requested));
  }

  private static List<RequestCase> fetch() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) ->
                new FetchRequestData().setMaxWaitMs(0).setMinBytes(0).setMaxBytes(1_000)),
        RequestCase.of(
                "records",
                (version, fixture) ->
                    fetchRequest(
                        version,
                        fixture.topicWithRecords(1, 3),
                        new FetchPartition()
                            .setFetchOffset(1)
                            .setPartitionMaxBytes(1 << 20)
                            .setCurrentLeaderEpoch(-1)))
            .checkResponse(
                FetchResponseData.class,
                (version, response) -> {
                  assertThat(response.sessionId()).isEqualTo(0);
                  var partition = response.responses().getFirst().partitions().getFirst();
                  assertThat(partition.highWatermark()).isEqualTo(3);
                  assertThat(partition.lastStableOffset()).isEqualTo(3);
                  assertThat(partition.logStartOffset()).isEqualTo(version >= 5 ? 0 : -1);
                  var records = (MemoryRecords) partition.records();
                  assertThat(records.records())
                      .extracting(record -> new String(bytes(record.value())))
                      .containsExactly("v1", "v2");
                }),
        RequestCase.of(
            "read_committed at the log end offset",
            (version, fixture) -> {
              var request =
                  fetchRequest(
                          version,
                          fixture.topicWithRecords(1, 1),
                          new FetchPartition().setFetchOffset(1).setPartitionMaxBytes(1 << 20))
                      .setIsolationLevel((byte) 1)
                      .setMaxWaitMs(10);
              return version >= 11 ? request.setRackId("here") : request;
            }),
        RequestCase.of(
                "offset beyond the log end offset",
                (version, fixture) ->
                    fetchRequest(
                        version,
                        fixture.topicWithRecords(1, 1),
                        new FetchPartition().setFetchOffset(2).setPartitionMaxBytes(1 << 20)))
            .expectError(Errors.OFFSET_OUT_OF_RANGE));
  }

  static byte[] bytes(java.nio.ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  static ListOffsetsRequestData listOffsetsRequest(Topic topic, long timestamp) {
    return new ListOffsetsRequestData()
        .setReplicaId(-1)
        .setTopics(
            List.of(
                new ListOffsetsTopic()
                    .setName(topic.name())
                    .setPartitions(
                        List.of(
                            new ListOffsetsPartition()
                                .setPartitionIndex(0)
                                .setTimestamp(timestamp)))));
  }

  private static List<RequestCase> listOffsets() {
    return List.of(
        RequestCase.of(
            "empty request", (version, fixture) -> new ListOffsetsRequestData().setReplicaId(-1)),
        offset("latest", -1, 3, 1),
        offset("earliest", -2, 0, 1),
        offset("max timestamp", -3, 0, 7),
        offset("earliest local", -4, 0, 8),
        offset("latest tiered", -5, -1, 9),
        offset("by timestamp", ConformanceFixture.RECORD_TIME_MS, 0, 1),
        offset("timestamp after the last record", ConformanceFixture.RECORD_TIME_MS + 1, -1, 1),
        RequestCase.of(
            "all optional fields",
            (version, fixture) -> {
              ListOffsetsRequestData request =
                  listOffsetsRequest(fixture.topicWithRecords(1, 1), -1);
              if (version >= 2) {
                request.setIsolationLevel((byte) 1);
              }
              return version >= 10 ? request.setTimeoutMs(5_000) : request;
            }));
  }

  private static RequestCase offset(String name, long timestamp, long expected, int sinceVersion) {
    return RequestCase.of(
            name,
            (version, fixture) ->
                listOffsetsRequest(
                    fixture.topicWithRecords(1, 3), version >= sinceVersion ? timestamp : -1))
        .checkResponse(
            ListOffsetsResponseData.class,
            (version, response) ->
                assertThat(response.topics().getFirst().partitions().getFirst().offset())
                    .isEqualTo(version >= sinceVersion ? expected : 3));
  }

  private static List<RequestCase> offsetForLeaderEpoch() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) -> new OffsetForLeaderEpochRequestData().setReplicaId(-1)),
        RequestCase.of(
                "one partition",
                (version, fixture) -> {
                  var topics = new OffsetForLeaderTopicCollection();
                  topics.add(
                      new OffsetForLeaderTopic()
                          .setTopic(fixture.topicWithRecords(1, 2).name())
                          .setPartitions(
                              List.of(
                                  new OffsetForLeaderPartition()
                                      .setPartition(0)
                                      .setLeaderEpoch(1_000_000)
                                      .setCurrentLeaderEpoch(-1))));
                  return new OffsetForLeaderEpochRequestData()
                      .setReplicaId(version >= 3 ? -1 : -2)
                      .setTopics(topics);
                })
            .checkResponse(
                OffsetForLeaderEpochResponseData.class,
                (version, response) -> {
                  var partition = response.topics().iterator().next().partitions().getFirst();
                  assertThat(partition.endOffset())
                      .as("end offset of a future epoch")
                      .isEqualTo(-1);
                  assertThat(partition.leaderEpoch()).isEqualTo(-1);
                }));
  }

  private static List<RequestCase> deleteRecords() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) -> new DeleteRecordsRequestData().setTimeoutMs(1_000)),
        RequestCase.of(
                "up to an offset",
                (version, fixture) -> deleteRequest(fixture.topicWithRecords(1, 3), 2))
            .checkResponse(
                DeleteRecordsResponseData.class,
                (version, response) ->
                    assertThat(
                            response
                                .topics()
                                .iterator()
                                .next()
                                .partitions()
                                .iterator()
                                .next()
                                .lowWatermark())
                        .isEqualTo(2)),
        RequestCase.of(
                "offset beyond the high watermark",
                (version, fixture) -> deleteRequest(fixture.topicWithRecords(1, 3), 4))
            .expectError(Errors.OFFSET_OUT_OF_RANGE),
        RequestCase.of(
                "unknown topic",
                (version, fixture) ->
                    deleteRequest(new Topic(fixture.uniqueName("none"), Uuid.ZERO_UUID), 0))
            .expectError(Errors.UNKNOWN_TOPIC_OR_PARTITION));
  }

  private static DeleteRecordsRequestData deleteRequest(Topic topic, long before) {
    return new DeleteRecordsRequestData()
        .setTimeoutMs(20_000)
        .setTopics(
            List.of(
                new DeleteRecordsTopic()
                    .setName(topic.name())
                    .setPartitions(
                        List.of(
                            new DeleteRecordsPartition().setPartitionIndex(0).setOffset(before)))));
  }
}
