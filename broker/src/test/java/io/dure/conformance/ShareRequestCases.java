package io.dure.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.conformance.ConformanceFixture.Topic;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Test requests for the APIs of share groups. */
final class ShareRequestCases {
  private static final String MEMBER = "member";
  private static final int RECORDS = 2;
  private static final byte ACCEPT = 1;

  /** A share group that starts at offset 0 of a topic with {@link #RECORDS} records. */
  private record Queue(String group, Topic topic) {}

  private ShareRequestCases() {}

  static void addTo(Map<ApiKeys, List<RequestCase>> all) {
    all.put(ApiKeys.SHARE_GROUP_HEARTBEAT, heartbeat());
    all.put(ApiKeys.SHARE_GROUP_DESCRIBE, describe());
    all.put(ApiKeys.SHARE_FETCH, fetch());
    all.put(ApiKeys.SHARE_ACKNOWLEDGE, acknowledge());
    all.put(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, describeOffsets());
    all.put(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, alterOffsets());
    all.put(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, deleteOffsets());
  }

  private static List<RequestCase> heartbeat() {
    return List.of(
        RequestCase.of("empty request", (_, _) -> new ShareGroupHeartbeatRequestData())
            .expectError(Errors.INVALID_REQUEST),
        RequestCase.of("join", (_, fixture) -> join(queue(fixture)))
            .checkResponse(
                ShareGroupHeartbeatResponseData.class,
                (_, response) ->
                    assertThat(response.assignment().topicPartitions().getFirst().partitions())
                        .containsExactly(0)));
  }

  private static List<RequestCase> describe() {
    return List.of(
        RequestCase.of(
                "unknown group",
                (_, fixture) ->
                    new ShareGroupDescribeRequestData()
                        .setGroupIds(List.of(fixture.uniqueName("group"))))
            .expectError(Errors.GROUP_ID_NOT_FOUND),
        RequestCase.of(
                "one member",
                (_, fixture) -> {
                  Queue queue = queue(fixture);
                  fixture.send(ApiKeys.SHARE_GROUP_HEARTBEAT, join(queue));
                  return new ShareGroupDescribeRequestData()
                      .setGroupIds(List.of(queue.group()))
                      .setIncludeAuthorizedOperations(true);
                })
            .checkResponse(
                ShareGroupDescribeResponseData.class,
                (_, response) ->
                    assertThat(response.groups().getFirst().members())
                        .extracting(it -> it.memberId() + " in " + it.rackId())
                        .containsExactly(MEMBER + " in rack")));
  }

  private static List<RequestCase> fetch() {
    return List.of(
        RequestCase.of("empty request", (_, _) -> new ShareFetchRequestData())
            .expectError(Errors.INVALID_REQUEST),
        RequestCase.of("new session", (_, fixture) -> openSession(queue(fixture)))
            .checkResponse(
                ShareFetchResponseData.class,
                (_, response) ->
                    assertThat(
                            response
                                .responses()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .acquiredRecords())
                        .containsExactly(
                            new AcquiredRecords()
                                .setLastOffset(RECORDS - 1)
                                .setDeliveryCount((short) 1))));
  }

  private static List<RequestCase> acknowledge() {
    return List.of(
        RequestCase.of("empty request", (_, _) -> new ShareAcknowledgeRequestData())
            .expectError(Errors.INVALID_REQUEST),
        RequestCase.of(
                "accept",
                (_, fixture) -> {
                  Queue queue = queue(fixture);
                  fixture.send(ApiKeys.SHARE_FETCH, openSession(queue));
                  return accept(queue);
                })
            .checkResponse(
                ShareAcknowledgeResponseData.class,
                (_, response) -> assertThat(response.responses()).hasSize(1)));
  }

  private static List<RequestCase> describeOffsets() {
    return List.of(
        RequestCase.of("empty request", (_, _) -> new DescribeShareGroupOffsetsRequestData()),
        RequestCase.of(
                "all topics",
                (_, fixture) ->
                    new DescribeShareGroupOffsetsRequestData()
                        .setGroups(
                            List.of(
                                new DescribeShareGroupOffsetsRequestGroup()
                                    .setGroupId(queue(fixture).group())
                                    .setTopics(null))))
            .checkResponse(
                DescribeShareGroupOffsetsResponseData.class,
                (version, response) -> {
                  var partition =
                      response.groups().getFirst().topics().getFirst().partitions().getFirst();
                  assertThat(partition.startOffset()).isZero();
                  assertThat(partition.lag()).isEqualTo(version >= 1 ? RECORDS : -1);
                }));
  }

  private static List<RequestCase> alterOffsets() {
    return List.of(
        RequestCase.of("empty request", (_, _) -> new AlterShareGroupOffsetsRequestData())
            .expectError(Errors.INVALID_GROUP_ID),
        RequestCase.of("group without members", (_, fixture) -> rewind(queue(fixture))));
  }

  private static List<RequestCase> deleteOffsets() {
    return List.of(
        RequestCase.of("empty request", (_, _) -> new DeleteShareGroupOffsetsRequestData())
            .expectError(Errors.INVALID_GROUP_ID),
        RequestCase.of(
            "group without members",
            (_, fixture) -> {
              Queue queue = queue(fixture);
              return new DeleteShareGroupOffsetsRequestData()
                  .setGroupId(queue.group())
                  .setTopics(
                      List.of(
                          new DeleteShareGroupOffsetsRequestTopic()
                              .setTopicName(queue.topic().name())));
            }));
  }

  private static Queue queue(ConformanceFixture fixture) {
    var queue = new Queue(fixture.uniqueName("group"), fixture.topicWithRecords(1, RECORDS));
    fixture.send(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, rewind(queue));
    return queue;
  }

  private static AlterShareGroupOffsetsRequestData rewind(Queue queue) {
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(queue.group());
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(queue.topic().name())
                .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition())));
    return request;
  }

  private static ShareGroupHeartbeatRequestData join(Queue queue) {
    return new ShareGroupHeartbeatRequestData()
        .setGroupId(queue.group())
        .setMemberId(MEMBER)
        .setRackId("rack")
        .setSubscribedTopicNames(List.of(queue.topic().name()));
  }

  private static ShareFetchRequestData openSession(Queue queue) {
    var topic = new ShareFetchRequestData.FetchTopic().setTopicId(queue.topic().id());
    topic.partitions().add(new ShareFetchRequestData.FetchPartition());
    var request =
        new ShareFetchRequestData()
            .setGroupId(queue.group())
            .setMemberId(MEMBER)
            .setMaxWaitMs(5_000)
            .setMinBytes(1)
            .setMaxRecords(10)
            .setBatchSize(10);
    request.topics().add(topic);
    return request;
  }

  private static ShareAcknowledgeRequestData accept(Queue queue) {
    var batch =
        new ShareAcknowledgeRequestData.AcknowledgementBatch()
            .setLastOffset(RECORDS - 1)
            .setAcknowledgeTypes(List.of(ACCEPT));
    var topic = new AcknowledgeTopic().setTopicId(queue.topic().id());
    topic.partitions().add(new AcknowledgePartition().setAcknowledgementBatches(List.of(batch)));
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId(queue.group())
            .setMemberId(MEMBER)
            .setShareSessionEpoch(1);
    request.topics().add(topic);
    return request;
  }
}
