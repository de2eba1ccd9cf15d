package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.List;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests replica and leader election requests from a client without the required cluster permission.
 */
class ReplicaPermissionsTest {
  private static final byte UNCLEAN = 1;
  private static final short DENIED = WireError.CLUSTER_AUTHORIZATION_FAILED.code();

  private final AuthorizationFixture fixture = new AuthorizationFixture();

  private ElectLeadersResponseData elect(int version, byte type, Access access) {
    var request = new ElectLeadersRequestData().setElectionType(type);
    request
        .topicPartitions()
        .add(new TopicPartitions().setTopic(TOPIC).setPartitions(List.of(0, 1)));
    return fixture.call(ApiKeys.ELECT_LEADERS, version, request, access);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void unauthorizedElectionIsDeniedForEachPartition(int version) {
    ElectLeadersResponseData response = elect(version, (byte) 0, FakeAccess.of());

    assertThat(response.errorCode()).isEqualTo(version == 0 ? WireError.NONE.code() : DENIED);
    assertThat(response.replicaElectionResults().getFirst().partitionResult())
        .extracting(partition -> partition.errorCode())
        .containsExactly(DENIED, DENIED);
  }

  @Test
  void onlyAuthorizedUncleanElectionIsAudited() {
    elect(2, UNCLEAN, FakeAccess.of());
    assertThat(fixture.audited).isEmpty();

    elect(2, UNCLEAN, FakeAccess.of(ResourcePermission.onCluster(AclOperation.ALTER)));
    assertThat(fixture.audited).first().asString().startsWith("User:ANONYMOUS, test at 127.0.0.1:");
  }

  @Test
  void unauthorizedRequestThatKafkaCannotParseClosesConnection() {
    var request =
        new CreateAclsRequestData().setCreations(List.of(new CreateAclsRequestData.AclCreation()));

    FakeReply<?> reply = fixture.send(ApiKeys.CREATE_ACLS, 3, request, FakeAccess.of());

    assertThat(reply.isOpen()).isFalse();
    assertThat(fixture.commands).isEmpty();
  }

  @Test
  void unauthorizedReassignmentIsDeniedForEachPartition() {
    var topic = new ReassignableTopic().setName(TOPIC);
    topic.partitions().add(new ReassignablePartition().setPartitionIndex(1).setReplicas(null));
    var request = new AlterPartitionReassignmentsRequestData();
    request.topics().add(topic);

    AlterPartitionReassignmentsResponseData response =
        fixture.call(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 1, request, FakeAccess.of());

    assertThat(response.errorCode()).isEqualTo(DENIED);
    assertThat(response.errorMessage()).contains("ALTER permission is required on the cluster");
    assertThat(response.responses().getFirst().partitions().getFirst().errorCode())
        .isEqualTo(DENIED);
    assertThat(fixture.commands).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void unauthorizedDescribeLogDirsReturnsNoResults(int version) {
    DescribeLogDirsResponseData response =
        fixture.call(
            ApiKeys.DESCRIBE_LOG_DIRS,
            version,
            new DescribeLogDirsRequestData().setTopics(null),
            FakeAccess.of(ResourcePermission.onCluster(AclOperation.ALTER)));

    assertThat(response.results()).isEmpty();
    assertThat(response.errorCode()).isEqualTo(DENIED);
  }
}
