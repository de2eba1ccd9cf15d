package io.dure.broker;

import static io.dure.broker.RightsScene.TOPIC;

import io.dure.broker.request.Right;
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
 * The rights that requests about brokers and replicas need, and the APIs that everybody may use.
 */
final class ClusterRights {
  private static final byte CONTROLLERS = 2;
  private static final byte UNCLEAN = 1;

  private ClusterRights() {}

  static List<RightsRule> rules() {
    return List.of(
        RightsRule.free(ApiKeys.API_VERSIONS, "clients ask it before they log in"),
        RightsRule.free(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, "tells only about the client itself"),
        RightsRule.free(ApiKeys.PUSH_TELEMETRY, "tells only about the client itself"),
        RightsRule.free(ApiKeys.DESCRIBE_CLUSTER, "for the addresses of the brokers"),
        RightsRule.of(
                ApiKeys.DESCRIBE_CLUSTER,
                2,
                "with the operations that are allowed",
                _ -> new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true),
                Map.of(Right.onCluster(AclOperation.DESCRIBE), WireError.NONE))
            .hiding("clusterAuthorizedOperations=" + (1 << AclOperation.DESCRIBE.code())),
        altering(
            ApiKeys.DESCRIBE_CLUSTER,
            2,
            "with the controllers",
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
            "though records may be lost",
            new ElectLeadersRequestData().setElectionType(UNCLEAN)),
        altering(ApiKeys.UNREGISTER_BROKER, 0, "", new UnregisterBrokerRequestData()),
        altering(ApiKeys.ALTER_REPLICA_LOG_DIRS, 2, "", moveToAnotherFolder()));
  }

  private static RightsRule describing(ApiKeys api, int version, ApiMessage request) {
    return onCluster(AclOperation.DESCRIBE, api, version, "", request);
  }

  private static RightsRule altering(ApiKeys api, int version, String what, ApiMessage request) {
    return onCluster(AclOperation.ALTER, api, version, what, request);
  }

  private static RightsRule onCluster(
      AclOperation operation, ApiKeys api, int version, String what, ApiMessage request) {
    return RightsRule.of(
        api,
        version,
        what,
        _ -> request,
        Map.of(Right.onCluster(operation), WireError.CLUSTER_AUTHORIZATION_FAILED));
  }

  private static AlterReplicaLogDirsRequestData moveToAnotherFolder() {
    var topic = new AlterReplicaLogDirTopic().setName(TOPIC).setPartitions(List.of(0));
    var folder = new AlterReplicaLogDir().setPath("/elsewhere");
    folder.topics().add(topic);
    var request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(folder);
    return request;
  }
}
