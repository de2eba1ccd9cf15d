package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;

import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The permissions required by broker and replica requests, and the APIs that require no permission.
 */
final class ClusterPermissions {
  private static final byte CONTROLLERS = 2;
  private static final byte UNCLEAN = 1;

  private ClusterPermissions() {}

  static List<PermissionsRule> rules() {
    return List.of(
        PermissionsRule.unrestricted(ApiKeys.API_VERSIONS, "sent before authentication"),
        PermissionsRule.unrestricted(
            ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, "concerns only the client itself"),
        PermissionsRule.unrestricted(ApiKeys.PUSH_TELEMETRY, "concerns only the client itself"),
        PermissionsRule.unrestricted(ApiKeys.DESCRIBE_CLUSTER, "broker addresses"),
        PermissionsRule.of(
                ApiKeys.DESCRIBE_CLUSTER,
                2,
                "with authorized operations",
                _ -> new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true),
                Map.of(ResourcePermission.onCluster(AclOperation.DESCRIBE), WireError.NONE))
            .hiding("clusterAuthorizedOperations=" + (1 << AclOperation.DESCRIBE.code())),
        altering(
            ApiKeys.DESCRIBE_CLUSTER,
            2,
            "controller endpoints",
            new DescribeClusterRequestData().setEndpointType(CONTROLLERS)),
        describing(ApiKeys.DESCRIBE_QUORUM, 2, new DescribeQuorumRequestData()),
        describing(ApiKeys.DESCRIBE_LOG_DIRS, 4, new DescribeLogDirsRequestData().setTopics(null)),
        describing(
            ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, new ListPartitionReassignmentsRequestData()),
        altering(
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            1,
            "",
            new AlterPartitionReassignmentsRequestData()),
        altering(ApiKeys.ELECT_LEADERS, 2, "", new ElectLeadersRequestData()),
        altering(
            ApiKeys.ELECT_LEADERS,
            2,
            "unclean election",
            new ElectLeadersRequestData().setElectionType(UNCLEAN)),
        altering(ApiKeys.UNREGISTER_BROKER, 0, "", new UnregisterBrokerRequestData()),
        altering(ApiKeys.ALTER_REPLICA_LOG_DIRS, 2, "", moveToAnotherDirectory()));
  }

  private static PermissionsRule describing(ApiKeys api, int version, ApiMessage request) {
    return onCluster(AclOperation.DESCRIBE, api, version, "", request);
  }

  private static PermissionsRule altering(
      ApiKeys api, int version, String what, ApiMessage request) {
    return onCluster(AclOperation.ALTER, api, version, what, request);
  }

  private static PermissionsRule onCluster(
      AclOperation operation, ApiKeys api, int version, String what, ApiMessage request) {
    return PermissionsRule.of(
        api,
        version,
        what,
        _ -> request,
        Map.of(ResourcePermission.onCluster(operation), WireError.CLUSTER_AUTHORIZATION_FAILED));
  }

  private static AlterReplicaLogDirsRequestData moveToAnotherDirectory() {
    var topic = new AlterReplicaLogDirTopic().setName(TOPIC).setPartitions(List.of(0));
    var directory = new AlterReplicaLogDir().setPath("/elsewhere");
    directory.topics().add(topic);
    var request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(directory);
    return request;
  }
}
