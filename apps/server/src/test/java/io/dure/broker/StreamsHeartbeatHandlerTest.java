package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.quota.QuotaKind;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.Access;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** Tests what the handler adds to the coordinator: internal topics and connection loss. */
class StreamsHeartbeatHandlerTest {
  private static final String CHANGELOG = "the-changelog";
  private static final byte MISSING_INTERNAL_TOPICS = 3;
  private static final int RETRY_MS = 3_000;

  private final AuthorizationFixture fixture = new AuthorizationFixture(true);
  private final TopicInfo changelog = new TopicInfo().setName(CHANGELOG);

  StreamsHeartbeatHandlerTest() {
    RealController.attach(fixture.cluster);
  }

  private static ResourcePermission onChangelog(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.TOPIC, CHANGELOG);
  }

  /** Returns the permissions to join, and the given ones. */
  private static Access member(ResourcePermission... more) {
    Set<ResourcePermission> all = new HashSet<>(List.of(more));
    all.add(GroupPermissions.group(AclOperation.READ));
    all.add(GroupPermissions.topic(AclOperation.DESCRIBE));
    all.add(onChangelog(AclOperation.DESCRIBE));
    return FakeAccess.of(all);
  }

  private StreamsGroupHeartbeatRequestData joinOf(String memberId) {
    StreamsGroupHeartbeatRequestData join = StreamsPermissions.join().setMemberId(memberId);
    join.topology().subtopologies().getFirst().setStateChangelogTopics(List.of(changelog));
    return join;
  }

  private StreamsGroupHeartbeatResponseData send(
      StreamsGroupHeartbeatRequestData request, Access access) {
    return fixture.call(ApiKeys.STREAMS_GROUP_HEARTBEAT, 1, request, access);
  }

  /** Joins, and returns the detail of the status that reports missing internal topics. */
  private Optional<String> join(String memberId, Access access) {
    StreamsGroupHeartbeatResponseData response = send(joinOf(memberId), access);
    assertThat(response.errorCode()).isZero();
    return response.status().stream()
        .filter(it -> it.statusCode() == MISSING_INTERNAL_TOPICS)
        .map(it -> it.statusDetail())
        .findFirst();
  }

  private Optional<TopicImage> created() {
    return fixture.cluster.image().topic(CHANGELOG);
  }

  private DescribedGroup describe(Access access) {
    StreamsGroupDescribeResponseData response =
        fixture.call(
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            1,
            new StreamsGroupDescribeRequestData().setGroupIds(List.of(GROUP)),
            access);
    return response.groups().getFirst();
  }

  @Test
  void topicIsCreatedWithItsSettingsAndAudited() {
    changelog
        .setReplicationFactor((short) 1)
        .setTopicConfigs(List.of(new KeyValue().setKey("cleanup.policy").setValue("compact")));

    assertThat(join("a", member(onChangelog(AclOperation.CREATE))))
        .contains("Internal topics are missing: " + CHANGELOG);

    TopicImage topic = created().orElseThrow();
    assertThat(topic.partitions()).hasSize(2).allMatch(it -> it.replicas().size() == 1);
    assertThat(topic.configs()).containsEntry("cleanup.policy", "compact");
    assertThat(fixture.audited)
        .singleElement()
        .asString()
        .startsWith("User:ann")
        .contains(CHANGELOG);
    assertThat(join("a", member())).isEmpty();
  }

  @Test
  void createOnTheClusterSufficesAndReplicationFactorHasItsDefault() {
    join("a", member(ResourcePermission.onCluster(AclOperation.CREATE)));

    assertThat(created().orElseThrow().partitions()).allMatch(it -> it.replicas().size() == 3);
  }

  @Test
  void memberWithoutCreateIsToldSoAndDoesNotDelayAnotherMember() {
    assertThat(join("a", member()).orElseThrow())
        .endsWith("Unauthorized to CREATE on topics " + CHANGELOG + ".");
    assertThat(created()).isEmpty();
    assertThat(fixture.audited).isEmpty();

    join("b", member(onChangelog(AclOperation.CREATE)));

    assertThat(created()).isPresent();
  }

  @Test
  void joinAndDescriptionRequireDescribeOnInternalTopics() {
    Access access =
        FakeAccess.of(
            GroupPermissions.group(AclOperation.READ),
            GroupPermissions.group(AclOperation.DESCRIBE),
            GroupPermissions.topic(AclOperation.DESCRIBE),
            ResourcePermission.onCluster(AclOperation.CREATE));
    short denied = WireError.TOPIC_AUTHORIZATION_FAILED.code();

    assertThat(send(joinOf("a"), access).errorCode()).isEqualTo(denied);
    assertThat(created()).isEmpty();
    join("a", Access.ALL);
    assertThat(describe(access).errorCode()).isEqualTo(denied);
    assertThat(describe(access).toString()).doesNotContain(CHANGELOG, TOPIC);
  }

  @Test
  void groupIsNeitherJoinedNorDescribedWithoutPermissionOnIt() {
    Access access =
        FakeAccess.of(
            GroupPermissions.topic(AclOperation.DESCRIBE), onChangelog(AclOperation.DESCRIBE));
    short denied = WireError.GROUP_AUTHORIZATION_FAILED.code();
    join("a", Access.ALL);

    assertThat(send(joinOf("b"), access).errorCode()).isEqualTo(denied);
    assertThat(describe(access).errorCode()).isEqualTo(denied);
  }

  @Test
  void creationWaitsForTheQuotaOfTheMember() {
    fixture.cluster.limit(QuotaKind.PARTITIONS, 1);
    var large = new CreateTopicsRequestData().setTimeoutMs(1_000);
    large
        .topics()
        .add(
            new CreatableTopic()
                .setName("large")
                .setNumPartitions(20)
                .setReplicationFactor((short) 1));
    fixture.call(ApiKeys.CREATE_TOPICS, 7, large);

    join("a", Access.ALL);

    assertThat(join("a", Access.ALL).orElseThrow()).contains("Creation failed", "quota");
    assertThat(created()).isEmpty();
    fixture.advance(20_000);
    join("a", Access.ALL);
    assertThat(created()).isPresent();
  }

  @Test
  void manyMembersCauseOneAttemptInEachInterval() {
    int[] attempts = {0};
    fixture.cluster.controllerRequests =
        new ControllerRequestHandler((_, _) -> attempts[0]++, new FakeRng());

    for (int i = 0; i < 20; i++) {
      assertThat(join("member-" + i, Access.ALL)).isPresent();
    }

    assertThat(attempts[0]).isEqualTo(1);
    fixture.advance(RETRY_MS);
    join("member-0", Access.ALL);
    join("member-1", Access.ALL);
    assertThat(attempts[0]).isEqualTo(2);
  }

  @Test
  void failedCreationIsReportedToAllMembersUntilItSucceeds() {
    changelog.setReplicationFactor((short) 4);
    join("a", Access.ALL);

    assertThat(join("b", Access.ALL).orElseThrow())
        .contains("Creation failed: " + CHANGELOG)
        .containsIgnoringCase("replication factor");
    assertThat(fixture.audited).isEmpty();

    fixture.cluster.register(4);
    RealController.attach(fixture.cluster);
    fixture.advance(RETRY_MS);
    join("a", Access.ALL);
    assertThat(join("b", Access.ALL)).isEmpty();
  }

  @Test
  void disconnectedMemberKeepsItsSessionUntilItsGroupIsDeleted() {
    join("a", Access.ALL);

    closeConnectionOf("a");
    fixture.advance(20_000);

    assertThat(members()).containsExactly("a");
    assertThat(deleteGroup()).isZero();
  }

  @Test
  void memberThatReconnectsKeepsItsSession() {
    int epoch = send(joinOf("a"), Access.ALL).memberEpoch();

    closeConnectionOf("a");
    var heartbeat =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId("a")
            .setMemberEpoch(epoch);
    assertThat(send(heartbeat, Access.ALL).errorCode()).isZero();
    fixture.advance(30_000);

    assertThat(deleteGroup()).isEqualTo(WireError.NON_EMPTY_GROUP.code());
  }

  private short deleteGroup() {
    DeleteGroupsResponseData response =
        fixture.call(
            ApiKeys.DELETE_GROUPS,
            2,
            new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP)),
            Access.ALL);
    return response.results().find(GROUP).errorCode();
  }

  private void closeConnectionOf(String memberId) {
    Optional.ofNullable(fixture.cluster.onClose.get(GROUP + "/" + memberId)).orElseThrow().run();
    fixture.cluster.loop.turn();
  }

  private List<String> members() {
    return describe(Access.ALL).members().stream().map(it -> it.memberId()).toList();
  }
}
