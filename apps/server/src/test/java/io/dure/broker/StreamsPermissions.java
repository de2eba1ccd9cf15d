package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.GroupPermissions.group;
import static io.dure.broker.GroupPermissions.topic;

import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The permissions required by the requests of streams groups. */
final class StreamsPermissions {
  private static final ResourcePermission READ = group(AclOperation.READ);
  private static final ResourcePermission DESCRIBE = group(AclOperation.DESCRIBE);
  private static final ResourcePermission DESCRIBE_TOPIC = topic(AclOperation.DESCRIBE);

  private static final WireError GROUP_DENIED = WireError.GROUP_AUTHORIZATION_FAILED;
  private static final WireError TOPIC_DENIED = WireError.TOPIC_AUTHORIZATION_FAILED;

  private static final String MEMBER = "the-member";

  private StreamsPermissions() {}

  static List<PermissionsRule> rules() {
    return List.of(
        PermissionsRule.of(
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            1,
            "",
            _ -> join(),
            Map.of(READ, GROUP_DENIED, DESCRIBE_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
                ApiKeys.STREAMS_GROUP_DESCRIBE,
                1,
                "",
                fixture -> {
                  fixture.call(ApiKeys.STREAMS_GROUP_HEARTBEAT, 1, join());
                  return new StreamsGroupDescribeRequestData().setGroupIds(List.of(GROUP));
                },
                Map.of(DESCRIBE, GROUP_DENIED, DESCRIBE_TOPIC, TOPIC_DENIED))
            .hiding(MEMBER),
        PermissionsRule.of(
            ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
            0,
            "",
            _ -> new StreamsGroupTopologyDescriptionUpdateRequestData().setGroupId(GROUP),
            Map.of(READ, GROUP_DENIED)));
  }

  /** Returns the join of a member whose topology reads {@link AuthorizationFixture#TOPIC}. */
  static StreamsGroupHeartbeatRequestData join() {
    var subtopology = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(TOPIC));
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(GROUP)
        .setMemberId(MEMBER)
        .setProcessId("the-process")
        .setRebalanceTimeoutMs(60_000)
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of())
        .setTopology(new Topology().setSubtopologies(List.of(subtopology)));
  }
}
