package io.dure.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.conformance.ConformanceFixture.Member;
import io.dure.conformance.ConformanceFixture.Topic;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Test requests for classic groups, consumer groups and their offsets. */
final class GroupRequestCases {
  private GroupRequestCases() {}

  static void addTo(Map<ApiKeys, List<RequestCase>> all) {
    all.put(ApiKeys.FIND_COORDINATOR, findCoordinator());
    all.put(ApiKeys.JOIN_GROUP, joinGroup());
    all.put(ApiKeys.SYNC_GROUP, syncGroup());
    all.put(ApiKeys.HEARTBEAT, heartbeat());
    all.put(ApiKeys.LEAVE_GROUP, leaveGroup());
    all.put(ApiKeys.OFFSET_COMMIT, offsetCommit());
    all.put(ApiKeys.OFFSET_FETCH, offsetFetch());
    all.put(ApiKeys.OFFSET_DELETE, offsetDelete());
    all.put(ApiKeys.DESCRIBE_GROUPS, describeGroups());
    all.put(ApiKeys.LIST_GROUPS, listGroups());
    all.put(ApiKeys.DELETE_GROUPS, deleteGroups());
    all.put(ApiKeys.CONSUMER_GROUP_HEARTBEAT, consumerGroupHeartbeat());
    all.put(ApiKeys.CONSUMER_GROUP_DESCRIBE, consumerGroupDescribe());
  }

  private static List<RequestCase> findCoordinator() {
    return List.of(
        RequestCase.of(
                "one group",
                (version, fixture) -> coordinatorOf(version, fixture.uniqueName("group"), (byte) 0))
            .checkResponse(
                FindCoordinatorResponseData.class,
                GroupRequestCases::assertCoordinatorIsOnlyBroker),
        RequestCase.of(
            "several groups",
            (version, fixture) -> {
              String group = fixture.uniqueName("group");
              return version >= 4
                  ? new FindCoordinatorRequestData()
                      .setCoordinatorKeys(List.of(group, fixture.uniqueName("group")))
                  : new FindCoordinatorRequestData().setKey(group);
            }),
        RequestCase.of(
                "transactional ID",
                (version, fixture) ->
                    coordinatorOf(
                        version, fixture.uniqueName("txn"), (byte) (version == 0 ? 0 : 1)))
            .requiring(ApiKeys.END_TXN)
            .checkResponse(
                FindCoordinatorResponseData.class,
                GroupRequestCases::assertCoordinatorIsOnlyBroker));
  }

  static FindCoordinatorRequestData coordinatorOf(int version, String key, byte type) {
    var request = new FindCoordinatorRequestData();
    if (version >= 1) {
      request.setKeyType(type);
    }
    return version >= 4 ? request.setCoordinatorKeys(List.of(key)) : request.setKey(key);
  }

  private static void assertCoordinatorIsOnlyBroker(
      short version, FindCoordinatorResponseData response) {
    int node = version >= 4 ? response.coordinators().getFirst().nodeId() : response.nodeId();
    assertThat(node).isEqualTo(1);
  }

  private static JoinGroupRequestData join(int version, String group, String member) {
    JoinGroupRequestData join = ConformanceFixture.join(group, member, "");
    if (version == 0) {
      join.setRebalanceTimeoutMs(-1);
    }
    return version >= 8 ? join.setReason("to see") : join;
  }

  private static List<RequestCase> joinGroup() {
    return List.of(
        RequestCase.of(
                "new member", (version, fixture) -> join(version, fixture.uniqueName("group"), ""))
            .expectError(
                version -> version >= 4 ? Set.of(Errors.MEMBER_ID_REQUIRED) : Set.<Errors>of())
            .checkResponse(
                JoinGroupResponseData.class,
                (version, response) -> assertThat(response.memberId()).isNotEmpty()),
        RequestCase.of(
                "assigned member ID",
                (version, fixture) -> {
                  JoinGroupRequestData join = join(9, fixture.uniqueName("group"), "");
                  JoinGroupResponseData told = fixture.send(ApiKeys.JOIN_GROUP, join);
                  return join(version, join.groupId(), told.memberId());
                })
            .checkResponse(
                JoinGroupResponseData.class,
                (version, response) -> {
                  assertThat(response.generationId()).isEqualTo(1);
                  assertThat(response.leader()).isEqualTo(response.memberId());
                  assertThat(response.protocolName()).isEqualTo("range");
                  assertThat(response.protocolType()).isEqualTo(version >= 7 ? "consumer" : null);
                  assertThat(response.members()).hasSize(1);
                }),
        RequestCase.of(
                "static member",
                (version, fixture) ->
                    version >= 5
                        ? join(version, fixture.uniqueName("group"), "").setGroupInstanceId("one")
                        : join(version, fixture.uniqueName("group"), ""))
            .expectError(
                version -> version == 4 ? Set.of(Errors.MEMBER_ID_REQUIRED) : Set.<Errors>of()),
        RequestCase.of(
                "unknown member ID",
                (version, fixture) -> join(version, fixture.uniqueName("group"), "nobody"))
            .expectError(Errors.UNKNOWN_MEMBER_ID),
        RequestCase.of("empty group ID", (version, fixture) -> join(version, "", ""))
            .expectError(Errors.INVALID_GROUP_ID));
  }

  private static SyncGroupRequestData sync(Member member) {
    return new SyncGroupRequestData()
        .setGroupId(member.group())
        .setMemberId(member.id())
        .setGenerationId(member.generation())
        .setAssignments(
            List.of(
                new SyncGroupRequestAssignment()
                    .setMemberId(member.id())
                    .setAssignment(new byte[] {1, 2, 3})));
  }

  private static List<RequestCase> syncGroup() {
    return List.of(
        RequestCase.of(
                "group leader",
                (version, fixture) -> {
                  SyncGroupRequestData sync = sync(fixture.member());
                  return version >= 5
                      ? sync.setProtocolType("consumer").setProtocolName("range")
                      : sync;
                })
            .checkResponse(
                SyncGroupResponseData.class,
                (version, response) ->
                    assertThat(response.assignment()).isEqualTo(new byte[] {1, 2, 3})),
        RequestCase.of(
                "unknown member",
                (version, fixture) -> {
                  SyncGroupRequestData sync = sync(new Member(fixture.member().group(), "who", 1));
                  return version >= 5
                      ? sync.setProtocolType("consumer").setProtocolName("range")
                      : sync;
                })
            .expectError(Errors.UNKNOWN_MEMBER_ID));
  }

  private static HeartbeatRequestData heartbeatRequest(Member member) {
    return new HeartbeatRequestData()
        .setGroupId(member.group())
        .setMemberId(member.id())
        .setGenerationId(member.generation());
  }

  private static List<RequestCase> heartbeat() {
    return List.of(
        RequestCase.of("dynamic member", (version, fixture) -> heartbeatRequest(fixture.member())),
        RequestCase.of(
            "static member",
            (version, fixture) -> {
              HeartbeatRequestData heartbeatRequest =
                  heartbeatRequest(fixture.member(fixture.uniqueName("group"), "one"));
              return version >= 3 ? heartbeatRequest.setGroupInstanceId("one") : heartbeatRequest;
            }),
        RequestCase.of(
                "wrong generation",
                (version, fixture) -> heartbeatRequest(fixture.member()).setGenerationId(4_711))
            .expectError(Errors.ILLEGAL_GENERATION),
        RequestCase.of(
                "unknown member",
                (version, fixture) ->
                    heartbeatRequest(new Member(fixture.uniqueName("group"), "x", 1)))
            .expectError(Errors.UNKNOWN_MEMBER_ID));
  }

  private static List<RequestCase> leaveGroup() {
    return List.of(
        RequestCase.of("known member", (version, fixture) -> leave(version, fixture.member())),
        RequestCase.of(
                "unknown member",
                (version, fixture) ->
                    leave(version, new Member(fixture.member().group(), "who", 1)))
            .expectError(Errors.UNKNOWN_MEMBER_ID));
  }

  private static LeaveGroupRequestData leave(int version, Member member) {
    var request = new LeaveGroupRequestData().setGroupId(member.group());
    if (version < 3) {
      return request.setMemberId(member.id());
    }
    var identity = new MemberIdentity().setMemberId(member.id());
    return request.setMembers(List.of(version >= 5 ? identity.setReason("to see") : identity));
  }

  static OffsetCommitRequestData commit(
      int version, String group, String member, int generation, Topic topic, long offset) {
    var partition =
        new OffsetCommitRequestPartition()
            .setPartitionIndex(0)
            .setCommittedOffset(offset)
            .setCommittedMetadata("note");
    var committed = new OffsetCommitRequestTopic().setPartitions(List.of(partition));
    if (version >= 10) {
      committed.setTopicId(topic.id());
    } else {
      committed.setName(topic.name());
    }
    return new OffsetCommitRequestData()
        .setGroupId(group)
        .setMemberId(member)
        .setGenerationIdOrMemberEpoch(generation)
        .setTopics(List.of(committed));
  }

  private static List<RequestCase> offsetCommit() {
    return List.of(
        RequestCase.of(
            "empty request",
            (version, fixture) ->
                new OffsetCommitRequestData().setGroupId(fixture.uniqueName("group"))),
        RequestCase.of(
            "without group membership, all optional fields",
            (version, fixture) -> {
              var request =
                  commit(version, fixture.uniqueName("group"), "", -1, fixture.topic(1), 3);
              if (version <= 4) {
                request.setRetentionTimeMs(3_600_000);
              }
              if (version >= 6) {
                request.topics().getFirst().partitions().getFirst().setCommittedLeaderEpoch(0);
              }
              return request;
            }),
        RequestCase.of(
            "known member",
            (version, fixture) -> {
              Member member = fixture.member();
              return commit(
                  version, member.group(), member.id(), member.generation(), fixture.topic(1), 3);
            }),
        RequestCase.of(
                "unknown member",
                (version, fixture) ->
                    commit(version, fixture.member().group(), "who", 1, fixture.topic(1), 3))
            .expectError(Errors.UNKNOWN_MEMBER_ID));
  }

  /**
   * @param topic the topic to fetch, or null for all topics
   */
  static OffsetFetchRequestData fetch(int version, String group, @Nullable Topic topic) {
    if (version < 8) {
      return new OffsetFetchRequestData()
          .setGroupId(group)
          .setTopics(
              topic == null
                  ? null
                  : List.of(
                      new OffsetFetchRequestTopic()
                          .setName(topic.name())
                          .setPartitionIndexes(List.of(0, 1))));
    }
    var requested = new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
    if (topic != null) {
      var topics = new OffsetFetchRequestTopics().setPartitionIndexes(List.of(0, 1));
      requested.setTopics(
          List.of(version >= 10 ? topics.setTopicId(topic.id()) : topics.setName(topic.name())));
    }
    return new OffsetFetchRequestData().setGroups(List.of(requested));
  }

  private static List<RequestCase> offsetFetch() {
    return List.of(
        RequestCase.of(
            "all offsets of an unknown group",
            (version, fixture) ->
                version >= 2
                    ? fetch(version, fixture.uniqueName("group"), null)
                    : fetch(version, fixture.uniqueName("group"), fixture.topic(2))),
        RequestCase.of(
                "partitions with and without a committed offset",
                (version, fixture) -> {
                  String group = fixture.uniqueName("group");
                  Topic topic = fixture.topic(2);
                  short commitVersion = fixture.latest(ApiKeys.OFFSET_COMMIT);
                  fixture.send(
                      ApiKeys.OFFSET_COMMIT, commit(commitVersion, group, "", -1, topic, 7));
                  OffsetFetchRequestData request = fetch(version, group, topic);
                  return version >= 7 ? request.setRequireStable(true) : request;
                })
            .checkResponse(
                OffsetFetchResponseData.class,
                (version, response) -> {
                  List<Long> offsets =
                      version >= 8
                          ? response.groups().getFirst().topics().getFirst().partitions().stream()
                              .map(partition -> partition.committedOffset())
                              .toList()
                          : response.topics().getFirst().partitions().stream()
                              .map(partition -> partition.committedOffset())
                              .toList();
                  assertThat(offsets).containsExactlyInAnyOrder(7L, -1L);
                }));
  }

  private static List<RequestCase> offsetDelete() {
    return List.of(
        RequestCase.of(
            "existing group",
            (version, fixture) -> {
              String group = fixture.uniqueName("group");
              Topic topic = fixture.topic(1);
              fixture.send(
                  ApiKeys.OFFSET_COMMIT,
                  commit(fixture.latest(ApiKeys.OFFSET_COMMIT), group, "", -1, topic, 7));
              return deleteOffset(group, topic);
            }),
        RequestCase.of(
                "unknown group",
                (version, fixture) -> deleteOffset(fixture.uniqueName("group"), fixture.topic(1)))
            .expectError(Errors.GROUP_ID_NOT_FOUND));
  }

  private static OffsetDeleteRequestData deleteOffset(String group, Topic topic) {
    var topics = new OffsetDeleteRequestTopicCollection();
    topics.add(
        new OffsetDeleteRequestTopic()
            .setName(topic.name())
            .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(0))));
    return new OffsetDeleteRequestData().setGroupId(group).setTopics(topics);
  }

  private static List<RequestCase> describeGroups() {
    return List.of(
        RequestCase.of("empty request", (version, fixture) -> new DescribeGroupsRequestData()),
        RequestCase.of(
                "stable group",
                (version, fixture) -> {
                  var request =
                      new DescribeGroupsRequestData().setGroups(List.of(fixture.member().group()));
                  return version >= 3 ? request.setIncludeAuthorizedOperations(true) : request;
                })
            .checkResponse(
                DescribeGroupsResponseData.class,
                (version, response) -> {
                  var group = response.groups().getFirst();
                  assertThat(group.groupState()).isEqualTo("Stable");
                  assertThat(group.members()).hasSize(1);
                  assertThat(group.members().getFirst().clientId()).isEqualTo("conformance");
                  assertThat(group.members().getFirst().memberAssignment())
                      .isEqualTo(new byte[] {1, 2, 3});
                }),
        RequestCase.of(
                "unknown group",
                (version, fixture) ->
                    new DescribeGroupsRequestData().setGroups(List.of(fixture.uniqueName("group"))))
            .expectError(
                version -> version >= 6 ? Set.of(Errors.GROUP_ID_NOT_FOUND) : Set.<Errors>of())
            .checkResponse(
                DescribeGroupsResponseData.class,
                (version, response) ->
                    assertThat(response.groups().getFirst().groupState()).isEqualTo("Dead")));
  }

  private static List<RequestCase> listGroups() {
    return List.of(
        RequestCase.of("all groups", (version, fixture) -> new ListGroupsRequestData()),
        RequestCase.of(
                "stable classic groups",
                (version, fixture) -> {
                  fixture.member();
                  var request = new ListGroupsRequestData();
                  if (version >= 4) {
                    request.setStatesFilter(List.of("Stable"));
                  }
                  return version >= 5 ? request.setTypesFilter(List.of("Classic")) : request;
                })
            .checkResponse(
                ListGroupsResponseData.class,
                (version, response) -> {
                  assertThat(response.groups()).isNotEmpty();
                  if (version >= 4) {
                    assertThat(response.groups())
                        .allMatch(group -> group.groupState().equals("Stable"));
                  }
                }));
  }

  private static List<RequestCase> deleteGroups() {
    return List.of(
        RequestCase.of("empty request", (version, fixture) -> new DeleteGroupsRequestData()),
        RequestCase.of(
            "empty group",
            (version, fixture) -> {
              String group = fixture.uniqueName("group");
              fixture.send(
                  ApiKeys.OFFSET_COMMIT,
                  commit(
                      fixture.latest(ApiKeys.OFFSET_COMMIT), group, "", -1, fixture.topic(1), 7));
              return new DeleteGroupsRequestData().setGroupsNames(List.of(group));
            }),
        RequestCase.of(
                "non-empty group and unknown group",
                (version, fixture) ->
                    new DeleteGroupsRequestData()
                        .setGroupsNames(
                            List.of(fixture.member().group(), fixture.uniqueName("group"))))
            .expectError(version -> Set.of(Errors.NON_EMPTY_GROUP, Errors.GROUP_ID_NOT_FOUND)));
  }

  static ConsumerGroupHeartbeatRequestData consumer(
      String group, String member, int epoch, Topic topic) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(member)
        .setMemberEpoch(epoch)
        .setRebalanceTimeoutMs(60_000)
        .setSubscribedTopicNames(List.of(topic.name()))
        .setTopicPartitions(List.of());
  }

  private static List<RequestCase> consumerGroupHeartbeat() {
    return List.of(
        RequestCase.of(
                "new member",
                (version, fixture) ->
                    consumer(
                        fixture.uniqueName("group"),
                        version >= 1 ? Uuid.randomUuid().toString() : "",
                        0,
                        fixture.topic(2)))
            .checkResponse(
                ConsumerGroupHeartbeatResponseData.class,
                (version, response) -> {
                  assertThat(response.memberId()).isNotEmpty();
                  assertThat(response.memberEpoch()).isPositive();
                  assertThat(response.heartbeatIntervalMs()).isPositive();
                  // The first response may have an empty assignment, because partitions can be
                  // assigned in a later heartbeat.
                  assertThat(response.assignment()).isNotNull();
                }),
        RequestCase.of(
            "new member, all optional fields",
            (version, fixture) -> {
              var request =
                  consumer(
                          fixture.uniqueName("group"),
                          version >= 1 ? Uuid.randomUuid().toString() : "",
                          0,
                          fixture.topic(2))
                      .setInstanceId("one")
                      .setRackId("here")
                      .setServerAssignor("range");
              return version >= 1 ? request.setSubscribedTopicRegex("no-such-.*") : request;
            }),
        RequestCase.of(
                "unknown group",
                (version, fixture) ->
                    new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(fixture.uniqueName("group"))
                        .setMemberId("who")
                        .setMemberEpoch(3))
            .expectError(Errors.GROUP_ID_NOT_FOUND),
        RequestCase.of(
                "wrong member epoch",
                (version, fixture) -> {
                  String group = fixture.uniqueName("group");
                  String member = Uuid.randomUuid().toString();
                  fixture.send(
                      ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                      consumer(group, member, 0, fixture.topic(1)));
                  return new ConsumerGroupHeartbeatRequestData()
                      .setGroupId(group)
                      .setMemberId(member)
                      .setMemberEpoch(4_711);
                })
            .expectError(Errors.FENCED_MEMBER_EPOCH));
  }

  private static List<RequestCase> consumerGroupDescribe() {
    return List.of(
        RequestCase.of(
            "empty request", (version, fixture) -> new ConsumerGroupDescribeRequestData()),
        RequestCase.of(
                "group with one member",
                (version, fixture) -> {
                  String group = fixture.uniqueName("group");
                  fixture.send(
                      ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                      consumer(group, Uuid.randomUuid().toString(), 0, fixture.topic(2)));
                  return new ConsumerGroupDescribeRequestData()
                      .setGroupIds(List.of(group))
                      .setIncludeAuthorizedOperations(true);
                })
            .checkResponse(
                ConsumerGroupDescribeResponseData.class,
                (version, response) -> {
                  var group = response.groups().getFirst();
                  assertThat(group.members()).hasSize(1);
                  assertThat(group.assignorName()).isEqualTo("uniform");
                  assertThat(group.members().getFirst().subscribedTopicNames()).hasSize(1);
                }),
        RequestCase.of(
                "unknown group",
                (version, fixture) ->
                    new ConsumerGroupDescribeRequestData()
                        .setGroupIds(List.of(fixture.uniqueName("group"))))
            .expectError(Errors.GROUP_ID_NOT_FOUND));
  }
}
