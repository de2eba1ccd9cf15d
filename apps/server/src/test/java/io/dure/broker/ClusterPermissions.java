package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.MetadataRecord;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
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

  private static final Map<ResourcePermission, WireError> ALTER =
      Map.of(
          ResourcePermission.onCluster(AclOperation.ALTER), WireError.CLUSTER_AUTHORIZATION_FAILED);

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
        altering(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 1, "", reassignment()),
        PermissionsRule.of(ApiKeys.ELECT_LEADERS, 2, "", ClusterPermissions::election, ALTER),
        altering(
            ApiKeys.ELECT_LEADERS,
            2,
            "unclean election",
            new ElectLeadersRequestData().setElectionType(UNCLEAN).setTopicPartitions(null)),
        PermissionsRule.of(
            ApiKeys.UNREGISTER_BROKER, 0, "", ClusterPermissions::unregistration, ALTER),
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

  private static ApiMessage reassignment() {
    var partition = new ReassignablePartition().setReplicas(List.of(2));
    return new AlterPartitionReassignmentsRequestData()
        .setTopics(
            List.of(new ReassignableTopic().setName(TOPIC).setPartitions(List.of(partition))));
  }

  private static ApiMessage election(AuthorizationFixture fixture) {
    var partition = new PartitionId(fixture.topic, 1);
    fixture.cluster.write(
        new MetadataRecord.LeaderAppointed(partition, 6, NodeId.of(3), new Incarnation(3)),
        new MetadataRecord.InSyncChanged(
            partition, 6, Set.of(NodeId.of(1), NodeId.of(2), NodeId.of(3))));
    // The handover completes while the broker waits for it.
    var handover =
        new MetadataRecord.LeaderAppointed(partition, 7, NodeId.of(2), new Incarnation(2));
    fixture.cluster.loop.schedule(20, () -> fixture.cluster.write(handover));
    var request = new ElectLeadersRequestData();
    request.topicPartitions().add(new TopicPartitions().setTopic(TOPIC).setPartitions(List.of(1)));
    return request;
  }

  private static ApiMessage unregistration(AuthorizationFixture fixture) {
    fixture.cluster.register(4);
    fixture.cluster.fence(4);
    return new UnregisterBrokerRequestData().setBrokerId(4);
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
