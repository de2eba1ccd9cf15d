package io.dure.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.BrokerParts;
import io.dure.broker.ControllerRequestHandler;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakeRng;
import io.dure.broker.topic.MetadataHandler;
import io.dure.broker.topic.TopicCreation;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicSettings;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataHandlerTest {
  /** The authorized operations that Apache Kafka returns without an authorizer. */
  private static final int ALL_CLUSTER_OPERATIONS = 8096;

  private static final int ALL_TOPIC_OPERATIONS = 3576;

  private final FakeCluster cluster = new FakeCluster();
  private final List<Runnable> background = new ArrayList<>();
  private BrokerSettings settings = BrokerParts.SETTINGS;

  private FakeReply<MetadataResponseData> send(MetadataRequestData request, int version) {
    var reply = new FakeReply<MetadataResponseData>(ApiKeys.METADATA, version);
    var creation = new TopicCreation(cluster, settings, new FakeRng(), cluster.audit);
    new MetadataHandler(cluster, creation, settings, background::add)
        .handle(request, cluster.request(version), reply);
    cluster.loop.turn();
    return reply;
  }

  private static MetadataRequestData named(String... names) {
    List<MetadataRequestTopic> topics = new ArrayList<>();
    for (String name : names) {
      topics.add(new MetadataRequestTopic().setName(name));
    }
    return new MetadataRequestData().setTopics(topics).setAllowAutoTopicCreation(false);
  }

  private static MetadataResponseTopic only(MetadataResponseData response) {
    assertThat(response.topics()).hasSize(1);
    return response.topics().iterator().next();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13})
  void returnsBrokersLeadersAndReplicasInEveryVersion(int version) {
    TopicId id = cluster.topic("t", 2);

    MetadataResponseData response = send(named("t"), version).get();

    assertThat(response.brokers()).hasSize(3);
    assertThat(response.brokers().find(3).port()).isEqualTo(9093);
    assertThat(response.controllerId()).isEqualTo(2);
    MetadataResponseTopic topic = only(response);
    assertThat(topic.topicId()).isEqualTo(Ids.wire(id));
    MetadataResponsePartition second = topic.partitions().get(1);
    assertThat(second.leaderId()).isEqualTo(2);
    assertThat(second.leaderEpoch()).isEqualTo(5);
    assertThat(second.replicaNodes()).containsExactly(2, 3, 1);
    assertThat(second.isrNodes()).containsExactly(2, 3, 1);
  }

  @Test
  void emptyTopicListMeansAllTopicsOnlyInVersionZero() {
    cluster.topic("a", 1);
    cluster.topic("b", 1);

    assertThat(send(named(), 0).get().topics()).hasSize(2);
    assertThat(send(named(), 1).get().topics()).isEmpty();
    assertThat(send(new MetadataRequestData().setTopics(null), 1).get().topics()).hasSize(2);
  }

  @Test
  void largeResponseIsBuiltOffTheEventLoop() {
    cluster.topic("small", 1);
    TopicId large = cluster.topic("large", 5_001);
    var byId = new MetadataRequestTopic().setName(null).setTopicId(Ids.wire(large));

    for (MetadataRequestData request :
        List.of(named("large"), named().setTopics(List.of(byId)), named().setTopics(null))) {
      FakeReply<MetadataResponseData> reply = send(request, 13);
      assertThat(reply.isOpen()).isTrue();
      background.removeLast().run();
      assertThat(reply.get().topics().find("large").partitions()).hasSize(5_001);
    }
    assertThat(only(send(named("small"), 13).get()).partitions()).hasSize(1);
  }

  @Test
  void leaderlessPartitionReturnsLeaderNotAvailable() {
    TopicId id = cluster.topic("t", 1);
    cluster.fence(1);
    cluster.write(new MetadataRecord.LeaderLost(new PartitionId(id, 0), 5));

    MetadataResponseData response = send(named("t"), 13).get();

    MetadataResponsePartition partition = only(response).partitions().getFirst();
    assertThat(partition.errorCode()).isEqualTo(WireError.LEADER_NOT_AVAILABLE.code());
    assertThat(partition.leaderId()).isEqualTo(-1);
    assertThat(partition.offlineReplicas()).containsExactly(1);
    assertThat(partition.isrNodes()).containsExactly(2, 3);
    assertThat(response.brokers()).hasSize(2);
  }

  @Test
  void fencedLeaderIsNotNamedBeforeItsSuccessorIsElected() {
    cluster.topic("t", 1);
    cluster.fence(1);

    MetadataResponseData response = send(named("t"), 13).get();

    MetadataResponsePartition partition = only(response).partitions().getFirst();
    assertThat(response.brokers().find(1)).isNull();
    assertThat(partition.errorCode()).isEqualTo(WireError.LEADER_NOT_AVAILABLE.code());
    assertThat(partition.leaderId()).isEqualTo(-1);
  }

  @Test
  void leaderWithoutTheListenerIsNotNamed() {
    cluster.topic("t", 1);
    cluster.withoutListener.add(new NodeId(1));

    MetadataResponsePartition partition = only(send(named("t"), 6).get()).partitions().getFirst();
    MetadataResponsePartition older = only(send(named("t"), 5).get()).partitions().getFirst();

    assertThat(partition.errorCode()).isEqualTo(WireError.LISTENER_NOT_FOUND.code());
    assertThat(partition.leaderId()).isEqualTo(-1);
    assertThat(older.errorCode()).isEqualTo(WireError.LEADER_NOT_AVAILABLE.code());
  }

  @Test
  void controllerIsOneOfTheListedBrokers() {
    cluster.fence(2);

    assertThat(send(named(), 5).get().controllerId()).isEqualTo(1);
  }

  @Test
  void responseWaitsForTheSuccessorOfALeaderThatHasJustExited() {
    TopicId id = cluster.topic("t", 2);
    cluster.topic("elsewhere", 1);
    cluster.lostAtMs.put(new NodeId(2), cluster.nowMs());

    assertThat(send(named("elsewhere"), 13).isOpen()).isFalse();
    FakeReply<MetadataResponseData> reply = send(named("t"), 13);
    cluster.fence(2);
    cluster.loop.advance(50);
    assertThat(reply.isOpen()).isTrue();
    cluster.write(
        new MetadataRecord.LeaderAppointed(
            new PartitionId(id, 1), 6, new NodeId(3), new Incarnation(3)));
    cluster.loop.advance(5);

    assertThat(only(reply.get()).partitions().getLast().leaderId()).isEqualTo(3);
  }

  @Test
  void waitForASuccessorIsCountedFromTheExit() {
    cluster.topic("t", 2);
    cluster.lostAtMs.put(new NodeId(2), cluster.nowMs());
    cluster.loop.advance(250);

    FakeReply<MetadataResponseData> reply = send(named("t"), 13);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(55);
    assertThat(reply.isOpen()).isFalse();
    assertThat(send(named("t"), 13).isOpen()).isFalse();
  }

  @Test
  void partitionThatCannotHaveASuccessorCausesNoWait() {
    cluster.topic("t", 2);
    cluster.fence(3);
    cluster.lostAtMs.put(new NodeId(2), cluster.nowMs());

    assertThat(send(named("t"), 13).isOpen()).isFalse();
  }

  @Test
  void versionZeroReturnsOnlyLiveReplicas() {
    cluster.topic("t", 1);
    cluster.fence(3);

    MetadataResponsePartition partition = only(send(named("t"), 0).get()).partitions().getFirst();

    assertThat(partition.replicaNodes()).containsExactly(1, 2);
    assertThat(partition.errorCode()).isEqualTo(WireError.REPLICA_NOT_AVAILABLE.code());
  }

  @Test
  void unknownAndInvalidTopicNamesReturnDifferentErrors() {
    MetadataResponseData response = send(named("nobody", "no/slash"), 13).get();

    assertThat(response.topics().find("nobody").errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(response.topics().find("no/slash").errorCode())
        .isEqualTo(WireError.INVALID_TOPIC_EXCEPTION.code());
  }

  @Test
  void staleMetadataReturnsLeaderNotAvailableForUnknownTopic() {
    cluster.topic("t", 1);
    var byId = new MetadataRequestTopic().setName(null).setTopicId(new Uuid(9, 9));
    MetadataRequestData request = named("t", "perhaps", "no/slash");
    request.topics().add(byId);
    cluster.current = false;

    MetadataResponseData response = send(request, 13).get();

    assertThat(response.topics().find("t").errorCode()).isZero();
    assertThat(response.topics().find("perhaps").errorCode())
        .isEqualTo(WireError.LEADER_NOT_AVAILABLE.code());
    assertThat(response.topics().find("no/slash").errorCode())
        .isEqualTo(WireError.INVALID_TOPIC_EXCEPTION.code());
    assertThat(response.topics())
        .anyMatch(t -> t.name() == null && t.errorCode() == WireError.LEADER_NOT_AVAILABLE.code());
  }

  @Test
  void lookupByTopicIdRequiresVersion12() {
    TopicId id = cluster.topic("t", 1);
    var byId = new MetadataRequestTopic().setName(null).setTopicId(Ids.wire(id));
    var unknown = new MetadataRequestTopic().setName(null).setTopicId(new Uuid(9, 9));

    MetadataResponseData response =
        send(new MetadataRequestData().setTopics(List.of(byId, unknown)), 12).get();

    assertThat(response.topics().find("t").errorCode()).isZero();
    assertThat(response.topics())
        .anyMatch(t -> t.name() == null && t.errorCode() == WireError.UNKNOWN_TOPIC_ID.code());
    assertThat(only(send(new MetadataRequestData().setTopics(List.of(byId)), 10).get()).errorCode())
        .isEqualTo(WireError.INVALID_REQUEST.code());
  }

  @Test
  void autoCreatedTopicIsReturnedOnceItHasLeaders() {
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, answer) -> {
              var wanted = ((Command.CreateTopics) command).topics().getFirst();
              assertThat(wanted.partitions()).isEqualTo(-1);
              assertThat(wanted.replicationFactor()).isEqualTo(-1);
              TopicId id = cluster.topic(wanted.name(), 1);
              answer.accept(
                  Optional.of(
                      new CommandResult.TopicsCreated(
                          List.of(
                              new CommandResult.TopicCreation(
                                  wanted.name(),
                                  CommandResult.Result.DONE,
                                  id,
                                  1,
                                  3,
                                  TopicSettings.of(Map.of()))))));
            },
            new FakeRng());

    MetadataResponseData response = send(named("new").setAllowAutoTopicCreation(true), 8).get();

    assertThat(only(response).errorCode()).isZero();
    assertThat(only(response).partitions()).hasSize(1);
  }

  @Test
  void autoCreationWaitsForTopicCreatedByAnotherBroker() {
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, response) ->
                response.accept(
                    Optional.of(
                        new CommandResult.TopicsCreated(
                            ((Command.CreateTopics) command)
                                .topics().stream().map(MetadataHandlerTest::rejected).toList()))),
            new FakeRng());

    var reply = send(named("new").setAllowAutoTopicCreation(true), 8);
    cluster.loop.advance(100);
    assertThat(reply.isOpen()).isTrue();
    cluster.topic("new", 1);
    cluster.loop.advance(10);

    assertThat(only(reply.get()).errorCode()).isZero();

    assertThat(only(send(named("bad").setAllowAutoTopicCreation(true), 8).get()).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  /**
   * Rejects every creation: the topic "new" already exists, and any other topic violates the
   * policy.
   */
  private static CommandResult.TopicCreation rejected(Command.NewTopic topic) {
    WireError error =
        topic.name().equals("new") ? WireError.TOPIC_ALREADY_EXISTS : WireError.POLICY_VIOLATION;
    return new CommandResult.TopicCreation(
        topic.name(),
        new CommandResult.Result(error, Optional.empty()),
        TopicId.ZERO,
        -1,
        -1,
        TopicSettings.of(Map.of()));
  }

  @Test
  void topicIsNeitherCreatedNorAuditedWhileMetadataIsNotCurrent() {
    cluster.current = false;

    var reply = send(named("perhaps").setAllowAutoTopicCreation(true), 8);
    cluster.loop.advance(60_000);

    assertThat(only(reply.get()).errorCode()).isEqualTo(WireError.LEADER_NOT_AVAILABLE.code());
    assertThat(cluster.sentToController).isEmpty();
    assertThat(cluster.audited).isEmpty();
  }

  @Test
  void topicIsNotCreatedWhenAutoCreationIsDisabled() {
    settings =
        new BrokerSettings(
            false,
            OptionalInt.empty(),
            true,
            Map.of(),
            1 << 20,
            false,
            1,
            1,
            1,
            BrokerSettings.Backup.NONE);

    MetadataResponseData response = send(named("new").setAllowAutoTopicCreation(true), 8).get();

    assertThat(only(response).errorCode()).isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(cluster.sentToController).isEmpty();
  }

  @Test
  void autoCreationUsesThePartitionCountOfThisBrokerIfItHasOne() {
    List<Integer> requested = new ArrayList<>();
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, _) ->
                requested.add(((Command.CreateTopics) command).topics().getFirst().partitions()),
            new FakeRng());

    send(named("first").setAllowAutoTopicCreation(true), 8);
    settings =
        new BrokerSettings(
            true,
            OptionalInt.of(6),
            true,
            Map.of(),
            1 << 20,
            false,
            1,
            1,
            1,
            BrokerSettings.Backup.NONE);
    send(named("second").setAllowAutoTopicCreation(true), 8);

    assertThat(requested).containsExactly(-1, 6);
  }

  @Test
  void autoCreationWaitTimesOut() {
    cluster.controllerRequests = new ControllerRequestHandler((_, _) -> {}, new FakeRng());

    var reply = send(named("new").setAllowAutoTopicCreation(true), 8);

    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(MetadataHandler.CREATION_WAIT_MS);
    assertThat(only(reply.get()).errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @Test
  void authorizedOperationsAreReturnedOnlyOnRequest() {
    cluster.topic("t", 1);

    MetadataResponseData asked =
        send(
                named("t")
                    .setIncludeClusterAuthorizedOperations(true)
                    .setIncludeTopicAuthorizedOperations(true),
                8)
            .get();

    assertThat(asked.clusterAuthorizedOperations()).isEqualTo(ALL_CLUSTER_OPERATIONS);
    assertThat(only(asked).topicAuthorizedOperations()).isEqualTo(ALL_TOPIC_OPERATIONS);
    assertThat(send(named("t"), 8).get().clusterAuthorizedOperations())
        .isEqualTo(Integer.MIN_VALUE);
  }

  @Test
  void unknownControllerIsReportedAsMinusOne() {
    cluster.controller = Optional.empty();

    assertThat(send(named(), 5).get().controllerId()).isEqualTo(-1);
  }

  @Test
  void clusterIdUsesKafkaFormat() {
    assertThat(send(named(), 5).get().clusterId())
        .isEqualTo(Ids.wire(new UUID(7, 7)).toString())
        .hasSize(22);
    assertThat(cluster.self()).isEqualTo(new NodeId(1));
  }
}
