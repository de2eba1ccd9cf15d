package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.AuthorizationFixture.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.Ids;
import io.dure.wire.Apis;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Verifies that a request that is denied as a whole gets, in every version, the response that
 * Kafka's own classes build for the same error.
 */
class DeniedLikeKafkaTest {
  private interface Body {
    ApiMessage of(int version, AuthorizationFixture fixture);
  }

  @TestFactory
  Stream<DynamicTest> deniedResponseMatchesKafkaInEveryVersion() {
    return Stream.of(
            denied(ApiKeys.JOIN_GROUP, Errors.GROUP_AUTHORIZATION_FAILED, (_, _) -> join()),
            denied(ApiKeys.SYNC_GROUP, Errors.GROUP_AUTHORIZATION_FAILED, (_, _) -> sync()),
            denied(
                ApiKeys.HEARTBEAT,
                Errors.GROUP_AUTHORIZATION_FAILED,
                (_, _) -> new HeartbeatRequestData().setGroupId(GROUP)),
            denied(
                ApiKeys.LEAVE_GROUP,
                Errors.GROUP_AUTHORIZATION_FAILED,
                (_, _) -> new LeaveGroupRequestData().setGroupId(GROUP)),
            denied(
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                Errors.GROUP_AUTHORIZATION_FAILED,
                (_, _) -> GroupPermissions.consumerHeartbeat()),
            denied(
                ApiKeys.OFFSET_COMMIT,
                Errors.GROUP_AUTHORIZATION_FAILED,
                DeniedLikeKafkaTest::commit),
            denied(
                ApiKeys.OFFSET_FETCH,
                Errors.GROUP_AUTHORIZATION_FAILED,
                DeniedLikeKafkaTest::fetch),
            denied(
                ApiKeys.OFFSET_DELETE,
                Errors.GROUP_AUTHORIZATION_FAILED,
                (_, _) -> GroupPermissions.delete()),
            denied(
                ApiKeys.TXN_OFFSET_COMMIT,
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                DeniedLikeKafkaTest::commitInTransaction),
            denied(
                ApiKeys.INIT_PRODUCER_ID,
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                (_, _) -> new InitProducerIdRequestData().setTransactionalId(TRANSACTIONAL_ID)),
            denied(
                ApiKeys.INIT_PRODUCER_ID,
                Errors.CLUSTER_AUTHORIZATION_FAILED,
                (_, _) -> new InitProducerIdRequestData().setTransactionalId(null)),
            denied(
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    Errors.CLUSTER_AUTHORIZATION_FAILED,
                    (_, _) -> addAsBroker())
                .skip(4),
            denied(
                ApiKeys.ADD_OFFSETS_TO_TXN,
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                (_, _) ->
                    new AddOffsetsToTxnRequestData()
                        .setTransactionalId(TRANSACTIONAL_ID)
                        .setGroupId(GROUP)),
            denied(
                ApiKeys.END_TXN,
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                (_, _) -> new EndTxnRequestData().setTransactionalId(TRANSACTIONAL_ID)),
            denied(
                ApiKeys.WRITE_TXN_MARKERS,
                Errors.CLUSTER_AUTHORIZATION_FAILED,
                (_, _) -> markers()))
        .flatMap(each -> each);
  }

  private static Stream<DynamicTest> denied(ApiKeys api, Errors error, Body body) {
    Apis.Range range = Apis.range(api).orElseThrow();
    return IntStream.rangeClosed(range.min(), range.max())
        .mapToObj(version ->
            DynamicTest.dynamicTest(
                api.name + " " + version + ": " + error,
                () -> {
                  var fixture = new AuthorizationFixture();
                  ApiMessage request = body.of(version, fixture);
                  ApiMessage expected = kafkaErrorResponse(api, (short) version, request, error);

                  ApiMessage response = fixture.call(api, version, request, FakeAccess.of());

                  assertThat(received(api, (short) version, response)).isEqualTo(expected);
                }));
  }

  private static ApiMessage kafkaErrorResponse(
      ApiKeys api, short version, ApiMessage request, Errors error) {
    var parsed =
        AbstractRequest.parseRequest(api, version, new ByteBufferAccessor(bytes(request, version)));
    return received(api, version, parsed.request.getErrorResponse(error.exception()).data());
  }

  /** Returns the message as a client reads it, without the fields that its version lacks. */
  private static ApiMessage received(ApiKeys api, short version, ApiMessage response) {
    ApiMessage read = api.messageType.newResponse();
    read.read(new ByteBufferAccessor(bytes(response, version)), version);
    return read;
  }

  private static ByteBuffer bytes(ApiMessage message, short version) {
    var cache = new ObjectSerializationCache();
    ByteBuffer bytes = ByteBuffer.allocate(message.size(cache, version));
    message.write(new ByteBufferAccessor(bytes), cache, version);
    return bytes.flip();
  }

  // ---- requests

  private static ApiMessage join() {
    return GroupPermissions.join().setMemberId("the-member");
  }

  private static ApiMessage sync() {
    return new SyncGroupRequestData()
        .setGroupId(GROUP)
        .setProtocolType("consumer")
        .setProtocolName("range");
  }

  private static ApiMessage commit(int version, AuthorizationFixture fixture) {
    var topic =
        new OffsetCommitRequestTopic().setPartitions(List.of(new OffsetCommitRequestPartition()));
    return new OffsetCommitRequestData()
        .setGroupId(GROUP)
        .setTopics(
            List.of(
                version < 10 ? topic.setName(TOPIC) : topic.setTopicId(Ids.wire(fixture.topic))));
  }

  private static ApiMessage fetch(int version, AuthorizationFixture fixture) {
    if (version < 8) {
      var topic = new OffsetFetchRequestTopic().setName(TOPIC).setPartitionIndexes(List.of(0));
      return new OffsetFetchRequestData().setGroupId(GROUP).setTopics(List.of(topic));
    }
    var topic = new OffsetFetchRequestTopics().setPartitionIndexes(List.of(0));
    return new OffsetFetchRequestData()
        .setGroups(
            List.of(
                new OffsetFetchRequestGroup()
                    .setGroupId(GROUP)
                    .setTopics(
                        List.of(
                            version < 10
                                ? topic.setName(TOPIC)
                                : topic.setTopicId(Ids.wire(fixture.topic))))));
  }

  private static ApiMessage commitInTransaction(int version, AuthorizationFixture fixture) {
    var topic =
        new TxnOffsetCommitRequestTopic()
            .setPartitions(List.of(new TxnOffsetCommitRequestPartition()));
    return new TxnOffsetCommitRequestData()
        .setTransactionalId(TRANSACTIONAL_ID)
        .setGroupId(GROUP)
        .setTopics(
            List.of(
                version < 6 ? topic.setName(TOPIC) : topic.setTopicId(Ids.wire(fixture.topic))));
  }

  private static ApiMessage addAsBroker() {
    var request = new AddPartitionsToTxnRequestData();
    request
        .transactions()
        .add(new AddPartitionsToTxnTransaction().setTransactionalId(TRANSACTIONAL_ID));
    return request;
  }

  private static ApiMessage markers() {
    var topic = new WritableTxnMarkerTopic().setName(TOPIC).setPartitionIndexes(List.of(0));
    return new WriteTxnMarkersRequestData()
        .setMarkers(List.of(new WritableTxnMarker().setProducerId(7).setTopics(List.of(topic))));
  }
}
