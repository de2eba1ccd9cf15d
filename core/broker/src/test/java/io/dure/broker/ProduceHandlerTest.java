package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.produce.ProduceHandler;
import io.dure.broker.produce.ValidationThreads;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Ids;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.RecordChecks;
import io.dure.broker.request.RequestContext;
import io.dure.log.format.RawBatches;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.MetadataRecord;
import io.dure.runtime.clients.ClientQueries;
import io.dure.runtime.clients.ClientTable;
import io.dure.runtime.loop.TenantTurns;
import io.dure.wire.WireError;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProduceHandlerTest {
  private final FakeCluster cluster = new FakeCluster();
  private final FakePartitions partitions = new FakePartitions();
  private final ClientTable clients = new ClientTable(MemoryBudget.unlimited(), cluster::nowMs);
  private final ClientQueries activity = new ClientQueries(clients, cluster::wallMs);
  private final MemoryBudget growth = new MemoryBudget(100_000);
  private TopicId topic = TopicId.ZERO;

  @BeforeEach
  void setUp() {
    topic = cluster.topic("t", 3);
    partitions.lead(new PartitionId(topic, 0), 7);
  }

  private FakeReply<ProduceResponseData> start(ProduceRequestData request, int version) {
    return start(request, version, cluster.request(version));
  }

  private FakeReply<ProduceResponseData> start(
      ProduceRequestData request, int version, RequestContext context) {
    var reply = new FakeReply<ProduceResponseData>(ApiKeys.PRODUCE, version);
    new ProduceHandler(
            cluster,
            partitions,
            BrokerParts.SETTINGS,
            BrokerParts.closedVerifier(),
            clients,
            new ValidationThreads(
                Runnable::run, Runnable::run, new TenantTurns(Runnable::run, 1), () -> 0, growth),
            new RecordChecks())
        .handle(request, context, reply);
    cluster.loop.turn();
    return reply;
  }

  private PartitionProduceResponse send(ProduceRequestData request, int version) {
    ProduceResponseData response = start(request, version).get();
    return response.responses().iterator().next().partitionResponses().getFirst();
  }

  private static MemoryRecords batch() {
    return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord("v".getBytes()));
  }

  private ProduceRequestData produce(int version, int partition, BaseRecords records) {
    var data = new PartitionProduceData().setIndex(partition).setRecords(records);
    var of = new TopicProduceData().setPartitionData(List.of(data));
    if (version >= 13) {
      of.setTopicId(Ids.wire(topic));
    } else {
      of.setName("t");
    }
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
    request.topicData().add(of);
    return request;
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13})
  void appendReturnsBaseOffsetInEveryVersion(int version) {
    PartitionProduceResponse response = send(produce(version, 0, batch()), version);

    assertThat(response.errorCode()).isZero();
    assertThat(response.baseOffset()).isEqualTo(7);
    assertThat(response.logAppendTimeMs()).isEqualTo(-1);
    assertThat(response.logStartOffset()).isZero();
  }

  @Test
  void compressedBatchWithTheOffsetsOfOtherRecordsIsRejected() {
    var batch = RawBatches.compressed(RawBatches.GZIP, 5, RawBatches.records(0, 1, 2, 3, 9));

    PartitionProduceResponse response =
        send(produce(13, 0, MemoryRecords.readableRecords(batch)), 13);

    assertThat(response.errorCode()).isEqualTo(WireError.UNKNOWN_SERVER_ERROR.code());
    assertThat(response.errorMessage()).contains("record 4 has the offset delta 9");
    assertThat(send(produce(13, 0, batch()), 13).baseOffset()).isEqualTo(7);
  }

  @Test
  void batchThatRecompressionEnlargesNeedsMemoryUntilItsResult() {
    cluster.write(
        new MetadataRecord.TopicConfigured(topic, "compression.type", Optional.of("uncompressed")));
    var batch =
        MemoryRecords.withRecords(Compression.gzip().build(), new SimpleRecord(new byte[60_000]));

    assertThat(send(produce(13, 0, batch), 13).errorCode()).isZero();
    assertThat(send(produce(13, 1, batch), 13).errorCode())
        .isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(growth.usedBytes()).isZero();

    growth.add(50_000);
    assertThat(send(produce(13, 0, batch), 13).errorCode())
        .isEqualTo(WireError.REQUEST_TIMED_OUT.code());
  }

  @Test
  void onlyCommittedBatchesCountForTheirProducer() {
    send(produce(13, 1, batch()), 13);
    assertThat(activity.producersOf(topic)).isEmpty();

    send(produce(13, 0, batch()), 13);
    assertThat(activity.producersOf(topic))
        .map(it -> it.clientId() + " " + it.host() + " " + it.records())
        .containsExactly("test 127.0.0.1 1");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 9, 10, 13})
  void followerRejectsAppendAndReturnsCurrentLeader(int version) {
    ProduceResponseData response = start(produce(version, 1, batch()), version).get();

    PartitionProduceResponse answer =
        response.responses().iterator().next().partitionResponses().getFirst();
    assertThat(answer.errorCode()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(answer.currentLeader().leaderId()).isEqualTo(version >= 10 ? 2 : -1);
    if (version >= 10) {
      assertThat(response.nodeEndpoints().find(2).host()).isEqualTo("host2");
    }
    assertThat(partitions.appended).isEmpty();
  }

  @Test
  void invalidAcksIsRejected() {
    assertThat(send(produce(9, 0, batch()).setAcks((short) 2), 9).errorCode())
        .isEqualTo(WireError.INVALID_REQUIRED_ACKS.code());
    assertThat(partitions.appended).isEmpty();
  }

  @Test
  void acksOneIsAccepted() {
    assertThat(send(produce(9, 0, batch()).setAcks((short) 1), 9).errorCode()).isZero();
  }

  @Test
  void acksZeroSendsNoResponse() {
    var reply = start(produce(9, 0, batch()).setAcks((short) 0), 9);

    assertThat(reply.isSilent()).isTrue();
    assertThat(partitions.appended).hasSize(1);
  }

  @Test
  void acksZeroWaitsForPartitionThatThisBrokerHasNotLearnedOf() {
    var added = new PartitionId(topic, 3);
    cluster.unapplied.add(new MetadataRecord.PartitionCreated(added, List.of(cluster.self())));
    partitions.lead(added, 0);

    var reply = start(produce(9, 3, batch()).setAcks((short) 0), 9);

    assertThat(reply.closeReason()).isEmpty();
    assertThat(partitions.appended).hasSize(1);
  }

  @Test
  void acksZeroForUnknownPartitionClosesConnection() {
    var reply = start(produce(9, 3, batch()).setAcks((short) 0), 9);

    assertThat(reply.closeReason()).hasValueSatisfying(why -> assertThat(why).contains("t-3"));
  }

  @Test
  void failureWithAcksZeroClosesConnection() {
    var reply = start(produce(9, 1, batch()).setAcks((short) 0), 9);

    assertThat(reply.closeReason()).hasValueSatisfying(why -> assertThat(why).contains("t-1"));
  }

  @Test
  void unknownTopicOrPartitionIsRejected() {
    ProduceRequestData byName = produce(12, 0, batch());
    byName.topicData().clear();
    byName
        .topicData()
        .add(
            new TopicProduceData()
                .setName("nobody")
                .setPartitionData(
                    List.of(new PartitionProduceData().setIndex(0).setRecords(batch()))));
    ProduceRequestData byId = produce(13, 0, batch());
    byId.topicData().iterator().next().setTopicId(new Uuid(9, 9));

    assertThat(send(byName, 12).errorCode()).isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(send(byId, 13).errorCode()).isEqualTo(WireError.UNKNOWN_TOPIC_ID.code());
    assertThat(send(produce(12, 3, batch()), 12).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @Test
  void onlyAdminClientIdCanWriteToInternalTopics() {
    topic = cluster.topic(InternalTopics.OFFSETS, 1);
    partitions.lead(new PartitionId(topic, 0), 7);

    assertThat(send(produce(13, 0, batch()), 13).errorCode())
        .isEqualTo(WireError.INVALID_TOPIC_EXCEPTION.code());
    assertThat(partitions.appended).isEmpty();

    start(produce(13, 0, batch()), 13, cluster.request(13, "__admin_client"));
    assertThat(partitions.appended).hasSize(1);
  }

  @Test
  void batchOverMaxMessageBytesIsRejected() {
    cluster.write(
        new MetadataRecord.TopicConfigured(topic, "max.message.bytes", Optional.of("20")));

    PartitionProduceResponse response = send(produce(9, 0, batch()), 9);

    assertThat(response.errorCode()).isEqualTo(WireError.MESSAGE_TOO_LARGE.code());
    assertThat(response.errorMessage()).contains("max.message.bytes");
    assertThat(partitions.appended).isEmpty();
  }

  @Test
  void malformedDeliveryTimeIsRejectedWithRecordError() {
    cluster.write(
        new MetadataRecord.TopicConfigured(
            topic, "share.deliver.later.enable", Optional.of("true")));
    Header[] headers = {
      new RecordHeader("dure-deliver-at", "soon".getBytes(StandardCharsets.UTF_8))
    };
    var records =
        MemoryRecords.withRecords(
            Compression.NONE, new SimpleRecord(-1, new byte[0], new byte[0], headers));

    PartitionProduceResponse response = send(produce(9, 0, records), 9);

    assertThat(response.errorCode()).isEqualTo(WireError.INVALID_RECORD.code());
    assertThat(response.recordErrors().getFirst().batchIndexErrorMessage()).contains("malformed");
    assertThat(partitions.appended).isEmpty();
  }

  @Test
  void recordFormatUnsupportedByVersionIsRejected() {
    assertThat(send(produce(9, 0, null), 9).errorCode()).isEqualTo(WireError.INVALID_RECORD.code());
    assertThat(send(produce(9, 0, MemoryRecords.EMPTY), 9).errorCode())
        .isEqualTo(WireError.INVALID_RECORD.code());
    MemoryRecords old =
        MemoryRecords.withRecords(
            RecordBatch.MAGIC_VALUE_V1, Compression.NONE, new SimpleRecord("v".getBytes()));
    assertThat(send(produce(9, 0, old), 9).errorCode()).isEqualTo(WireError.INVALID_RECORD.code());
    MemoryRecords zstd =
        MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord("v".getBytes()));
    assertThat(send(produce(6, 0, zstd), 6).errorCode())
        .isEqualTo(WireError.UNSUPPORTED_COMPRESSION_TYPE.code());
    assertThat(send(produce(7, 0, zstd), 7).errorCode()).isZero();
  }

  @Test
  void corruptOrTruncatedBatchIsRejected() {
    MemoryRecords damaged = batch();
    damaged.buffer().put(damaged.sizeInBytes() - 1, (byte) 99);
    MemoryRecords cut = MemoryRecords.readableRecords(batch().buffer().slice(0, 65));

    assertThat(send(produce(9, 0, damaged), 9).errorCode())
        .isEqualTo(WireError.CORRUPT_MESSAGE.code());
    assertThat(send(produce(9, 0, cut), 9).errorCode()).isEqualTo(WireError.INVALID_RECORD.code());
  }

  @Test
  void futureTimestampIsRejectedUnlessLogAppendTimeIsUsed() {
    long ahead = FakeCluster.WALL_MS + 3_600_001;
    MemoryRecords future =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(ahead, "v".getBytes()));
    assertThat(send(produce(9, 0, future), 9).errorCode())
        .isEqualTo(WireError.INVALID_TIMESTAMP.code());
    String after = "message.timestamp.after.max.ms";
    cluster.write(new MetadataRecord.TopicConfigured(topic, after, Optional.of("3600001")));
    assertThat(send(produce(9, 0, future), 9).errorCode()).isZero();
    cluster.write(new MetadataRecord.TopicConfigured(topic, after, Optional.empty()));

    cluster.write(
        new MetadataRecord.TopicConfigured(
            topic, "message.timestamp.type", Optional.of("LogAppendTime")));
    assertThat(send(produce(9, 0, future), 9).errorCode()).isZero();
  }

  @Test
  void replicationErrorIsReturnedToProducer() {
    partitions.failing = Optional.of(WireError.NOT_ENOUGH_REPLICAS);

    assertThat(send(produce(9, 0, batch()), 9).errorCode())
        .isEqualTo(WireError.NOT_ENOUGH_REPLICAS.code());
  }

  @Test
  void emptyRequestReturnsEmptyResponse() {
    assertThat(start(new ProduceRequestData().setAcks((short) -1), 9).get().responses()).isEmpty();
  }
}
