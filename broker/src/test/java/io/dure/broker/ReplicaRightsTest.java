package io.dure.broker;

import static io.dure.broker.RightsScene.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.Access;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.Right;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.List;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to replicas and leaders without the right to alter the cluster. */
class ReplicaRightsTest {
  private static final byte UNCLEAN = 1;
  private static final short DENIED = WireError.CLUSTER_AUTHORIZATION_FAILED.code();

  private final RightsScene scene = new RightsScene();

  private ElectLeadersResponseData elect(int version, byte type, Access access) {
    var request = new ElectLeadersRequestData().setElectionType(type);
    request
        .topicPartitions()
        .add(new TopicPartitions().setTopic(TOPIC).setPartitions(List.of(0, 1)));
    return scene.ask(ApiKeys.ELECT_LEADERS, version, request, access);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aForbiddenElectionIsRefusedForEachPartition(int version) {
    ElectLeadersResponseData response = elect(version, (byte) 0, FakeAccess.of());

    assertThat(response.errorCode()).isEqualTo(version == 0 ? WireError.NONE.code() : DENIED);
    assertThat(response.replicaElectionResults().getFirst().partitionResult())
        .extracting(partition -> partition.errorCode())
        .containsExactly(DENIED, DENIED);
  }

  @Test
  void onlyAnAllowedUncleanElectionIsWrittenToTheAuditLog() {
    elect(2, UNCLEAN, FakeAccess.of());
    assertThat(scene.audited).isEmpty();

    elect(2, UNCLEAN, FakeAccess.of(Right.onCluster(AclOperation.ALTER)));
    assertThat(scene.audited).first().asString().startsWith("User:ANONYMOUS, test at 127.0.0.1:");
  }

  @Test
  void aForbiddenReassignmentIsRefusedForEachPartition() {
    var topic = new ReassignableTopic().setName(TOPIC);
    topic.partitions().add(new ReassignablePartition().setPartitionIndex(1).setReplicas(null));
    var request = new AlterPartitionReassignmentsRequestData();
    request.topics().add(topic);

    AlterPartitionReassignmentsResponseData response =
        scene.ask(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 1, request, FakeAccess.of());

    assertThat(response.errorCode()).isEqualTo(DENIED);
    assertThat(response.errorMessage()).contains("you need ALTER on the cluster");
    assertThat(response.responses().getFirst().partitions().getFirst().errorCode())
        .isEqualTo(DENIED);
    assertThat(scene.commands).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void logFoldersAreHidden(int version) {
    DescribeLogDirsResponseData response =
        scene.ask(
            ApiKeys.DESCRIBE_LOG_DIRS,
            version,
            new DescribeLogDirsRequestData().setTopics(null),
            FakeAccess.of(Right.onCluster(AclOperation.ALTER)));

    assertThat(response.results()).isEmpty();
    assertThat(response.errorCode()).isEqualTo(DENIED);
  }
}
