package io.dure.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Test requests for the APIs of streams groups. */
final class StreamsRequestCases {
  private static final String MEMBER = "member";
  private static final byte MISSING_INTERNAL_TOPICS = 3;

  private StreamsRequestCases() {}

  static void addTo(Map<ApiKeys, List<RequestCase>> all) {
    all.put(ApiKeys.STREAMS_GROUP_HEARTBEAT, heartbeat());
    all.put(ApiKeys.STREAMS_GROUP_DESCRIBE, describe());
    all.put(
        ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
        List.of(
            RequestCase.of(
                    "no plugin",
                    (_, fixture) ->
                        new StreamsGroupTopologyDescriptionUpdateRequestData()
                            .setGroupId(fixture.uniqueName("group"))
                            .setMemberId(MEMBER))
                .expectError(Errors.UNSUPPORTED_VERSION)));
  }

  private static List<RequestCase> heartbeat() {
    return List.of(
        RequestCase.of("empty request", (_, _) -> new StreamsGroupHeartbeatRequestData())
            .expectError(Errors.INVALID_REQUEST),
        RequestCase.of("join", (_, fixture) -> join(fixture))
            .checkResponse(
                StreamsGroupHeartbeatResponseData.class,
                (_, response) ->
                    assertThat(response.status())
                        .anyMatch(it -> it.statusCode() == MISSING_INTERNAL_TOPICS)));
  }

  private static List<RequestCase> describe() {
    return List.of(
        RequestCase.of(
                "unknown group",
                (_, fixture) ->
                    new StreamsGroupDescribeRequestData()
                        .setGroupIds(List.of(fixture.uniqueName("group"))))
            .expectError(Errors.GROUP_ID_NOT_FOUND),
        RequestCase.of(
                "one member",
                (version, fixture) -> {
                  StreamsGroupHeartbeatRequestData join = join(fixture);
                  fixture.send(ApiKeys.STREAMS_GROUP_HEARTBEAT, join);
                  return new StreamsGroupDescribeRequestData()
                      .setGroupIds(List.of(join.groupId()))
                      .setIncludeAuthorizedOperations(true)
                      .setIncludeTopologyDescription(version >= 1);
                })
            .checkResponse(
                StreamsGroupDescribeResponseData.class,
                (_, response) ->
                    assertThat(response.groups().getFirst().members())
                        .extracting(it -> it.memberId() + " in " + it.rackId())
                        .containsExactly(MEMBER + " in rack")));
  }

  /** Returns a join with all fields, whose changelog does not exist. */
  private static StreamsGroupHeartbeatRequestData join(ConformanceFixture fixture) {
    var changelog =
        new TopicInfo()
            .setName(fixture.uniqueName("changelog"))
            .setTopicConfigs(List.of(new KeyValue().setKey("cleanup.policy").setValue("compact")));
    var subtopology =
        new Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(List.of(fixture.topic(1).name()))
            .setStateChangelogTopics(List.of(changelog))
            .setCopartitionGroups(
                List.of(new CopartitionGroup().setSourceTopics(List.of((short) 0))));
    List<TaskOffset> offsets = List.of(new TaskOffset().setSubtopologyId("0").setOffset(5));
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(fixture.uniqueName("group"))
        .setMemberId(MEMBER)
        .setInstanceId("instance")
        .setRackId("rack")
        .setProcessId("process")
        .setRebalanceTimeoutMs(60_000)
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of())
        .setUserEndpoint(new Endpoint().setHost("localhost").setPort(8080))
        .setClientTags(List.of(new KeyValue().setKey("zone").setValue("a")))
        .setTaskOffsets(offsets)
        .setTaskEndOffsets(offsets)
        .setTopology(new Topology().setSubtopologies(List.of(subtopology)));
  }
}
