package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.group.ConsumerGroupDescribeHandler;
import io.dure.broker.group.ConsumerGroupHeartbeatHandler;
import io.dure.broker.group.DeleteGroupsHandler;
import io.dure.broker.group.DescribeGroupsHandler;
import io.dure.broker.group.FindCoordinatorHandler;
import io.dure.broker.group.GroupShards;
import io.dure.broker.group.HeartbeatHandler;
import io.dure.broker.group.JoinGroupHandler;
import io.dure.broker.group.LeaveGroupHandler;
import io.dure.broker.group.ListGroupsHandler;
import io.dure.broker.group.OffsetCommitHandler;
import io.dure.broker.group.OffsetDeleteHandler;
import io.dure.broker.group.OffsetFetchHandler;
import io.dure.broker.group.SyncGroupHandler;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.topic.TopicCreation;
import io.dure.config.Feature;
import io.dure.group.GroupSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.Apis;
import io.dure.wire.ClientSoftware;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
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
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the group APIs in every advertised version. */
class GroupHandlersTest {
  private static final ClientSoftware JAVA = new ClientSoftware("apache-kafka-java", "4.4.0");
  private static final String GROUP = "g";
  private final FakeCluster cluster = new FakeCluster();
  private final FakeLoop loop = cluster.loop;
  private final GroupShards groups =
      new GroupShards(cluster, GroupSettings.DEFAULTS, MemoryBudgets.ofHeap(1L << 30), clock());
  private final FindCoordinatorHandler find =
      new FindCoordinatorHandler(
          cluster, new TopicCreation(cluster, BrokerParts.SETTINGS, new FakeRng(), cluster.audit));
  private final JoinGroupHandler join = new JoinGroupHandler(groups, new FakeRng());
  private TopicId read = TopicId.ZERO;
  private PartitionId partition = PartitionId.METADATA;

  private Clock clock() {
    return new Clock() {
      @Override
      public long nowMs() {
        return loop.nowMs();
      }

      @Override
      public long wallMs() {
        return 1_700_000_000_000L + loop.nowMs();
      }
    };
  }

  @BeforeEach
  void setUp() {
    partition = new PartitionId(cluster.topic(InternalTopics.OFFSETS, 1), 0);
    read = cluster.topic("t", 2);
    groups.opened(partition, 5, new FakeOffsetsLog(loop));
  }

  private <Q extends ApiMessage, R extends ApiMessage> FakeReply<R> start(
      ApiKeys api, Handler<Q, R> handler, Q request, int version) {
    var reply = new FakeReply<R>(api, version);
    handler.handle(request, cluster.request(version), reply);
    loop.turn();
    return reply;
  }

  private <Q extends ApiMessage, R extends ApiMessage> R send(
      ApiKeys api, Handler<Q, R> handler, Q request, int version) {
    return start(api, handler, request, version).get();
  }

  private void advance(long ms) {
    for (long passed = 0; passed < ms; passed += 50) {
      loop.advance(50);
      groups.tick(partition, loop.nowMs());
      loop.turn();
    }
  }

  static IntStream of(ApiKeys api) {
    Apis.Range range = Apis.range(api).orElseThrow();
    return IntStream.rangeClosed(range.min(), range.max());
  }

  static IntStream find() {
    return of(ApiKeys.FIND_COORDINATOR);
  }

  static IntStream join() {
    return of(ApiKeys.JOIN_GROUP);
  }

  static IntStream sync() {
    return of(ApiKeys.SYNC_GROUP);
  }

  static IntStream heartbeat() {
    return of(ApiKeys.HEARTBEAT);
  }

  static IntStream leave() {
    return of(ApiKeys.LEAVE_GROUP);
  }

  static IntStream commit() {
    return of(ApiKeys.OFFSET_COMMIT);
  }

  static IntStream fetch() {
    return of(ApiKeys.OFFSET_FETCH);
  }

  static IntStream describe() {
    return of(ApiKeys.DESCRIBE_GROUPS);
  }

  static IntStream list() {
    return of(ApiKeys.LIST_GROUPS);
  }

  static IntStream delete() {
    return of(ApiKeys.DELETE_GROUPS);
  }

  private static JoinGroupRequestData joinRequest(String memberId) {
    var request =
        new JoinGroupRequestData()
            .setGroupId(GROUP)
            .setMemberId(memberId)
            .setSessionTimeoutMs(10_000)
            .setRebalanceTimeoutMs(10_000)
            .setProtocolType("consumer");
    request
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[] {1}));
    return request;
  }

  /** Joins a group as its only member and obtains the assignment. */
  private JoinGroupResponseData joinAndSync() {
    var joining = start(ApiKeys.JOIN_GROUP, join, joinRequest(""), 3);
    advance(350);
    JoinGroupResponseData joined = joining.get();
    assertThat(joined.errorCode()).isZero();
    send(ApiKeys.SYNC_GROUP, new SyncGroupHandler(groups), syncRequest(joined), 5);
    return joined;
  }

  private static SyncGroupRequestData syncRequest(JoinGroupResponseData joined) {
    return new SyncGroupRequestData()
        .setGroupId(GROUP)
        .setMemberId(joined.memberId())
        .setGenerationId(joined.generationId())
        .setProtocolType("consumer")
        .setProtocolName("range")
        .setAssignments(
            List.of(
                new SyncGroupRequestAssignment()
                    .setMemberId(joined.memberId())
                    .setAssignment(new byte[] {7})));
  }

  private OffsetCommitResponseData commit(
      int version, String memberId, int generation, int partitionIndex) {
    var topic =
        new OffsetCommitRequestTopic()
            .setName(version < 10 ? "t" : "")
            .setTopicId(version < 10 ? Ids.wire(TopicId.ZERO) : Ids.wire(read))
            .setPartitions(
                List.of(
                    new OffsetCommitRequestPartition()
                        .setPartitionIndex(partitionIndex)
                        .setCommittedOffset(11)
                        .setCommittedLeaderEpoch(version >= 6 ? 4 : -1)
                        .setCommittedMetadata(null)));
    var request =
        new OffsetCommitRequestData()
            .setGroupId(GROUP)
            .setMemberId(memberId)
            .setGenerationIdOrMemberEpoch(generation)
            .setTopics(List.of(topic));
    return send(ApiKeys.OFFSET_COMMIT, new OffsetCommitHandler(cluster, groups), request, version);
  }

  private static short error(OffsetCommitResponseData response) {
    return response.topics().getFirst().partitions().getFirst().errorCode();
  }

  @ParameterizedTest
  @MethodSource("find")
  void findCoordinatorReturnsLeaderOfOffsetsPartition(int version) {
    var request = new FindCoordinatorRequestData();
    if (version < 4) {
      request.setKey(GROUP);
    } else {
      request.setCoordinatorKeys(List.of(GROUP, "other"));
    }

    FindCoordinatorResponseData response = send(ApiKeys.FIND_COORDINATOR, find, request, version);

    if (version < 4) {
      assertThat(response.errorCode()).isZero();
      assertThat(response.nodeId()).isEqualTo(1);
      assertThat(response.port()).isEqualTo(9091);
    } else {
      assertThat(response.coordinators()).hasSize(2).allMatch(c -> c.host().equals("host1"));
    }
  }

  @Test
  void shareCoordinatorLookupIsRejectedWithMessage() {
    var request =
        new FindCoordinatorRequestData().setKeyType((byte) 2).setCoordinatorKeys(List.of("g"));

    FindCoordinatorResponseData response = send(ApiKeys.FIND_COORDINATOR, find, request, 6);

    var rejected = response.coordinators().getFirst();
    assertThat(rejected.errorCode()).isEqualTo(WireError.INVALID_REQUEST.code());
    assertThat(rejected.errorMessage()).contains("request key type 0 with the group ID");
  }

  @Test
  void missingOffsetsTopicReturnsCoordinatorNotAvailable() {
    var fresh = new FakeCluster();
    var handler =
        new FindCoordinatorHandler(
            fresh, new TopicCreation(fresh, BrokerParts.SETTINGS, new FakeRng(), fresh.audit));
    var reply = new FakeReply<FindCoordinatorResponseData>(ApiKeys.FIND_COORDINATOR, 3);
    handler.handle(new FindCoordinatorRequestData().setKey(GROUP), fresh.request(3), reply);
    fresh.loop.advance(2_000);

    assertThat(fresh.sentToController).isNotEmpty();
    assertThat(reply.get().errorCode()).isEqualTo(WireError.COORDINATOR_NOT_AVAILABLE.code());
  }

  @ParameterizedTest
  @MethodSource("join")
  void memberJoinsInEveryVersion(int version) {
    String memberId = "";
    if (version >= 4) {
      JoinGroupResponseData told = send(ApiKeys.JOIN_GROUP, join, joinRequest(""), version);
      assertThat(told.errorCode()).isEqualTo(WireError.MEMBER_ID_REQUIRED.code());
      memberId = told.memberId();
    }
    var joining = start(ApiKeys.JOIN_GROUP, join, joinRequest(memberId), version);
    assertThat(joining.isOpen()).isTrue();
    advance(350);

    JoinGroupResponseData joined = joining.get();
    assertThat(joined.errorCode()).isZero();
    assertThat(joined.leader()).isEqualTo(joined.memberId()).startsWith("test-");
    assertThat(joined.protocolName()).isEqualTo("range");
    assertThat(joined.members()).hasSize(1);
  }

  @ParameterizedTest
  @MethodSource("join")
  void joinWithUnknownMemberIdIsRejectedInEveryVersion(int version) {
    var request = joinRequest("stranger");

    assertThat(send(ApiKeys.JOIN_GROUP, join, request, version).errorCode())
        .isEqualTo(WireError.UNKNOWN_MEMBER_ID.code());
  }

  @ParameterizedTest
  @MethodSource("sync")
  void syncGroupReturnsAssignmentInEveryVersion(int version) {
    JoinGroupResponseData joined = joinAndSync();

    SyncGroupResponseData synced =
        send(ApiKeys.SYNC_GROUP, new SyncGroupHandler(groups), syncRequest(joined), version);

    assertThat(synced.errorCode()).isZero();
    assertThat(synced.assignment()).containsExactly(7);
    var stranger = syncRequest(joined).setMemberId("stranger");
    assertThat(
            send(ApiKeys.SYNC_GROUP, new SyncGroupHandler(groups), stranger, version).errorCode())
        .isEqualTo(WireError.UNKNOWN_MEMBER_ID.code());
  }

  @ParameterizedTest
  @MethodSource("heartbeat")
  void heartbeatSucceedsInEveryVersion(int version) {
    var request =
        new HeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId(joinAndSync().memberId())
            .setGenerationId(1);

    assertThat(send(ApiKeys.HEARTBEAT, new HeartbeatHandler(groups), request, version).errorCode())
        .isZero();
  }

  @ParameterizedTest
  @MethodSource("leave")
  void membersLeaveInEveryVersion(int version) {
    String id = joinAndSync().memberId();
    var request = new LeaveGroupRequestData().setGroupId(GROUP);
    if (version < 3) {
      request.setMemberId(id);
    } else {
      request.setMembers(
          List.of(
              new MemberIdentity().setMemberId(id), new MemberIdentity().setMemberId("stranger")));
    }

    LeaveGroupResponseData left =
        send(ApiKeys.LEAVE_GROUP, new LeaveGroupHandler(groups), request, version);

    assertThat(left.errorCode()).isZero();
    if (version >= 3) {
      assertThat(left.members().get(0).errorCode()).isZero();
      assertThat(left.members().get(1).errorCode()).isEqualTo(WireError.UNKNOWN_MEMBER_ID.code());
    } else {
      assertThat(
              send(ApiKeys.LEAVE_GROUP, new LeaveGroupHandler(groups), request, version)
                  .errorCode())
          .isEqualTo(WireError.UNKNOWN_MEMBER_ID.code());
    }
  }

  @ParameterizedTest
  @MethodSource("commit")
  void offsetsAreCommittedInEveryVersion(int version) {
    assertThat(error(commit(version, "", -1, 1))).isZero();
    assertThat(error(commit(version, "", -1, 2)))
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(error(commit(version, "m", 3, 1))).isEqualTo(WireError.UNKNOWN_MEMBER_ID.code());
  }

  @ParameterizedTest
  @MethodSource("fetch")
  void committedOffsetsAreFetchedInEveryVersion(int version) {
    commit(10, "", -1, 1);

    OffsetFetchResponseData response = fetchBoth(version);

    if (version < 8) {
      var partitions = response.topics().getFirst().partitions();
      assertThat(partitions.get(0).committedOffset()).isEqualTo(-1);
      assertThat(partitions.get(1).committedOffset()).isEqualTo(11);
      assertThat(partitions.get(1).committedLeaderEpoch()).isEqualTo(4);
      assertThat(partitions.get(1).metadata()).isEmpty();
    } else {
      assertThat(response.groups()).hasSize(2);
      var partitions = response.groups().getFirst().topics().getFirst().partitions();
      assertThat(partitions.get(1).committedOffset()).isEqualTo(11);
      assertThat(
              response.groups().getLast().topics().getFirst().partitions().get(1).committedOffset())
          .isEqualTo(-1);
    }
  }

  private OffsetFetchResponseData fetchBoth(int version) {
    var request = new OffsetFetchRequestData();
    if (version < 8) {
      request
          .setGroupId(GROUP)
          .setTopics(
              List.of(
                  new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(0, 1))));
    } else {
      request.setGroups(List.of(fetchGroup(GROUP, version), fetchGroup("other", version)));
    }
    return send(ApiKeys.OFFSET_FETCH, new OffsetFetchHandler(cluster, groups), request, version);
  }

  private OffsetFetchRequestGroup fetchGroup(String group, int version) {
    return new OffsetFetchRequestGroup()
        .setGroupId(group)
        .setTopics(
            List.of(
                new OffsetFetchRequestTopics()
                    .setName(version < 10 ? "t" : "")
                    .setTopicId(version < 10 ? Ids.wire(TopicId.ZERO) : Ids.wire(read))
                    .setPartitionIndexes(List.of(0, 1))));
  }

  @ParameterizedTest
  @MethodSource("fetch")
  void allGroupOffsetsAreFetchedInEveryVersion(int version) {
    if (version == 1) {
      return; // this version cannot request all offsets
    }
    commit(10, "", -1, 1);
    var request = new OffsetFetchRequestData();
    if (version < 8) {
      request.setGroupId(GROUP).setTopics(null);
    } else {
      request.setGroups(List.of(new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(null)));
    }

    OffsetFetchResponseData response =
        send(ApiKeys.OFFSET_FETCH, new OffsetFetchHandler(cluster, groups), request, version);

    if (version < 8) {
      assertThat(response.topics().getFirst().partitions()).hasSize(1);
    } else {
      var topic = response.groups().getFirst().topics().getFirst();
      assertThat(topic.partitions()).hasSize(1);
      assertThat(topic.topicId()).isEqualTo(Ids.wire(read));
    }
  }

  @ParameterizedTest
  @MethodSource("fetch")
  void resignedCoordinatorReturnsNotCoordinatorInEveryVersion(int version) {
    groups.resigned(partition, 5);

    OffsetFetchResponseData response = fetchBoth(version);

    short moved = WireError.NOT_COORDINATOR.code();
    if (version == 1) {
      assertThat(response.topics().getFirst().partitions()).allMatch(p -> p.errorCode() == moved);
    } else if (version < 8) {
      assertThat(response.errorCode()).isEqualTo(moved);
    } else {
      assertThat(response.groups()).allMatch(g -> g.errorCode() == moved);
    }
  }

  @Test
  void unknownTopicIdIsRejectedInCommitAndFetch() {
    read = TopicId.METADATA;

    assertThat(error(commit(10, "", -1, 0))).isEqualTo(WireError.UNKNOWN_TOPIC_ID.code());
    assertThat(fetchBoth(10).groups().getFirst().topics().getFirst().partitions())
        .hasSize(2)
        .allMatch(p -> p.errorCode() == WireError.UNKNOWN_TOPIC_ID.code());
  }

  @Test
  void offsetsAreDeleted() {
    commit(10, "", -1, 1);
    var topics = new OffsetDeleteRequestTopicCollection();
    for (String name : List.of("t", "no-such")) {
      topics.add(
          new OffsetDeleteRequestTopic()
              .setName(name)
              .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(1))));
    }
    var request = new OffsetDeleteRequestData().setGroupId(GROUP).setTopics(topics);

    var response =
        send(ApiKeys.OFFSET_DELETE, new OffsetDeleteHandler(cluster, groups), request, 0);

    assertThat(response.topics().find("t").partitions().find(1).errorCode()).isZero();
    assertThat(response.topics().find("no-such").partitions().find(1).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @ParameterizedTest
  @MethodSource("describe")
  void groupsAreDescribedInEveryVersion(int version) {
    joinAndSync();
    var request =
        new DescribeGroupsRequestData()
            .setGroups(List.of(GROUP, "none"))
            .setIncludeAuthorizedOperations(version >= 3);

    List<DescribedGroup> described =
        send(ApiKeys.DESCRIBE_GROUPS, new DescribeGroupsHandler(groups), request, version).groups();

    assertThat(described.get(0).groupState()).isEqualTo("Stable");
    assertThat(described.get(0).members().getFirst().clientHost()).isEqualTo("/127.0.0.1");
    assertThat(described.get(0).members().getFirst().memberAssignment()).containsExactly(7);
    assertThat(described.get(1).groupState()).isEqualTo("Dead");
    assertThat(described.get(1).errorCode())
        .isEqualTo(version < 6 ? 0 : WireError.GROUP_ID_NOT_FOUND.code());
  }

  @ParameterizedTest
  @MethodSource("list")
  void groupsAreListedInEveryVersion(int version) {
    joinAndSync();

    ListGroupsResponseData response =
        send(
            ApiKeys.LIST_GROUPS,
            new ListGroupsHandler(groups),
            new ListGroupsRequestData(),
            version);

    assertThat(response.groups()).hasSize(1);
    assertThat(response.groups().getFirst().protocolType()).isEqualTo("consumer");
  }

  private FakeReply<ListGroupsResponseData> beginListing() {
    var reply = new FakeReply<ListGroupsResponseData>(ApiKeys.LIST_GROUPS, 5);
    new ListGroupsHandler(groups).handle(new ListGroupsRequestData(), cluster.request(5), reply);
    loop.turn();
    return reply;
  }

  @Test
  void listingWaitsForACoordinatorThatIsMovingHere() {
    groups.resigned(partition, 5);
    FakeReply<ListGroupsResponseData> reply = beginListing();
    assertThat(reply.isOpen()).isTrue();

    groups.opened(partition, 6, new FakeOffsetsLog(loop));
    commit(8, "", -1, 0);
    loop.advance(100);

    assertThat(reply.get().groups()).hasSize(1);
  }

  private ListGroupsResponseData finishListing(FakeReply<ListGroupsResponseData> reply) {
    for (int ms = 0; ms < 1_100 && reply.isOpen(); ms += 10) {
      loop.advance(10);
    }
    return reply.get();
  }

  private void assertListingIsIncomplete() {
    assertThat(finishListing(beginListing()).errorCode())
        .isEqualTo(WireError.COORDINATOR_LOAD_IN_PROGRESS.code());
  }

  private void assertListed(FakeReply<ListGroupsResponseData> reply, String... ids) {
    ListGroupsResponseData response = finishListing(reply);
    assertThat(response.errorCode()).isZero();
    assertThat(response.groups()).extracting(it -> it.groupId()).containsExactly(ids);
  }

  /** Makes broker 2 the leader, and returns its coordinators, which have not loaded yet. */
  private GroupShards moveToOtherBroker() {
    var other =
        new GroupShards(cluster, GroupSettings.DEFAULTS, MemoryBudgets.ofHeap(1L << 30), clock());
    ListGroupsHandler.registerWith(cluster.handlersOf(new NodeId(2)), other);
    appointOtherBroker();
    return other;
  }

  private void appointOtherBroker() {
    cluster.write(
        new MetadataRecord.LeaderAppointed(partition, 7, new NodeId(2), new Incarnation(2)));
  }

  private void loadWithGroup(GroupShards other) {
    other.opened(partition, 7, new FakeOffsetsLog(loop));
    var topic =
        new OffsetCommitRequestData.OffsetCommitRequestTopic()
            .setName("t")
            .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()));
    var commit = new OffsetCommitRequestData().setGroupId(GROUP).setTopics(List.of(topic));
    send(ApiKeys.OFFSET_COMMIT, new OffsetCommitHandler(cluster, other), commit, 8);
  }

  @Test
  void listingIsIncompleteWhileACoordinatorIsMissing() {
    groups.resigned(partition, 5);
    assertListingIsIncomplete();

    cluster.write(new MetadataRecord.LeaderLost(partition, 5));
    loop.advance(60_000);
    assertListingIsIncomplete();
  }

  @Test
  void listingIsIncompleteWithOutdatedMetadata() {
    cluster.current = false;

    assertListingIsIncomplete();
  }

  @Test
  void listingIncludesACoordinatorThatMovesAwayMeanwhile() {
    cluster.software = JAVA;
    groups.resigned(partition, 5);
    FakeReply<ListGroupsResponseData> reply = beginListing();

    loadWithGroup(moveToOtherBroker());

    assertListed(reply, GROUP);
  }

  @Test
  void otherClientsGetAnErrorInsteadOfTheGroupsOfAnotherBroker() {
    groups.resigned(partition, 5);
    FakeReply<ListGroupsResponseData> reply = beginListing();

    loadWithGroup(moveToOtherBroker());

    ListGroupsResponseData response = finishListing(reply);
    assertThat(response.errorCode()).isEqualTo(WireError.COORDINATOR_LOAD_IN_PROGRESS.code());
    assertThat(response.groups()).isEmpty();
    assertListed(beginListing());
  }

  @Test
  void formerCoordinatorListsItsGroupsOnlyBriefly() {
    cluster.software = JAVA;
    groups.resigned(partition, 5);
    loadWithGroup(moveToOtherBroker());
    assertListed(beginListing(), GROUP);

    loop.advance(2_000);
    assertListed(beginListing());
  }

  @Test
  void retriesIncludeACoordinatorThatLoadsSlowlyOnAnotherBroker() {
    cluster.software = JAVA;
    groups.resigned(partition, 5);
    GroupShards other = moveToOtherBroker();
    for (int retry = 0; retry < 5; retry++) {
      assertListingIsIncomplete();
      loop.advance(1_200);
    }

    loadWithGroup(other);

    assertListed(beginListing(), GROUP);
  }

  @Test
  void listingSucceedsAgainIfTheNewCoordinatorLacksTheRequest() {
    cluster.software = JAVA;
    groups.resigned(partition, 5);
    appointOtherBroker();

    assertListingIsIncomplete();
    assertListingIsIncomplete();
    assertListed(beginListing());
  }

  @Test
  void groupsAreListedByStateAndType() {
    joinAndSync();
    var handler = new ListGroupsHandler(groups);

    assertThat(
            send(
                    ApiKeys.LIST_GROUPS,
                    handler,
                    new ListGroupsRequestData().setStatesFilter(List.of("Stable")),
                    5)
                .groups())
        .hasSize(1);
    assertThat(
            send(
                    ApiKeys.LIST_GROUPS,
                    handler,
                    new ListGroupsRequestData().setStatesFilter(List.of("Empty")),
                    5)
                .groups())
        .isEmpty();
    assertThat(
            send(
                    ApiKeys.LIST_GROUPS,
                    handler,
                    new ListGroupsRequestData().setTypesFilter(List.of("Classic")),
                    5)
                .groups())
        .hasSize(1);
    assertThat(
            send(
                    ApiKeys.LIST_GROUPS,
                    handler,
                    new ListGroupsRequestData().setTypesFilter(List.of("share")),
                    5)
                .groups())
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource("delete")
  void groupsAreDeletedInEveryVersion(int version) {
    commit(10, "", -1, 1);
    var request = new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP, "none"));

    var results =
        send(ApiKeys.DELETE_GROUPS, new DeleteGroupsHandler(groups), request, version).results();

    assertThat(results.find(GROUP).errorCode()).isZero();
    assertThat(results.find("none").errorCode()).isEqualTo(WireError.GROUP_ID_NOT_FOUND.code());
  }

  @Test
  void consumerGroupApisAreUnsupportedWhenFeatureIsDisabled() {
    cluster.write(new MetadataRecord.FeatureLevelSet(Feature.GROUP_VERSION.featureName(), 0));

    ConsumerGroupHeartbeatResponseData heard =
        send(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            new ConsumerGroupHeartbeatHandler(cluster, groups, new FakeRng()),
            new ConsumerGroupHeartbeatRequestData().setGroupId(GROUP),
            1);
    ConsumerGroupDescribeResponseData described =
        send(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            new ConsumerGroupDescribeHandler(cluster, groups),
            new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP)),
            1);

    assertThat(heard.errorCode()).isEqualTo(WireError.UNSUPPORTED_VERSION.code());
    assertThat(described.groups())
        .allMatch(group -> group.errorCode() == WireError.UNSUPPORTED_VERSION.code())
        .hasSize(1);
  }

  private ConsumerGroupHeartbeatResponseData consumerHeartbeat(
      String member, int epoch, Optional<List<Integer>> owned) {
    var request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId(member)
            .setMemberEpoch(epoch)
            .setRebalanceTimeoutMs(epoch == 0 ? 60_000 : -1)
            .setSubscribedTopicNames(epoch == 0 ? List.of("t") : null);
    owned.ifPresent(partitions ->
        request.setTopicPartitions(
            partitions.isEmpty()
                ? List.of()
                : List.of(
                    new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                        .setTopicId(Ids.wire(read))
                        .setPartitions(partitions))));
    var handler = new ConsumerGroupHeartbeatHandler(cluster, groups, new FakeRng());
    return send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, handler, request, 1);
  }

  /**
   * As in Apache Kafka since KAFKA-20431, because the member still consumes from these partitions.
   */
  @Test
  void describeIncludesPartitionsPendingRevocation() {
    int epoch = consumerHeartbeat("a", 0, Optional.of(List.of())).memberEpoch();
    consumerHeartbeat("a", epoch, Optional.of(List.of(0, 1)));
    consumerHeartbeat("b", 0, Optional.of(List.of()));
    advance(100);
    assertThat(consumerHeartbeat("a", epoch, Optional.empty()).assignment().topicPartitions())
        .singleElement()
        .satisfies(keeps -> assertThat(keeps.partitions()).hasSize(1));

    var member =
        send(
                ApiKeys.CONSUMER_GROUP_DESCRIBE,
                new ConsumerGroupDescribeHandler(cluster, groups),
                new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP)),
                1)
            .groups()
            .getFirst()
            .members()
            .getFirst();
    assertThat(member.memberId()).isEqualTo("a");
    assertThat(member.assignment().topicPartitions().getFirst().partitions()).containsExactly(0, 1);
    assertThat(member.targetAssignment().topicPartitions().getFirst().partitions()).hasSize(1);
  }
}
