package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.Ids;
import io.dure.broker.request.ResourcePermission;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.CommandResult.Result;
import io.dure.metadata.Access;
import io.dure.metadata.TopicSettings;
import io.dure.security.AclOperation;
import io.dure.security.Author;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which topics clients can see and modify, depending on their permissions. */
class TopicPermissionsTest {
  private static final String OTHER = "other";
  private static final String MISSING = "missing";
  private static final short NONE = WireError.NONE.code();
  private static final short DENIED = WireError.TOPIC_AUTHORIZATION_FAILED.code();

  private final AuthorizationFixture fixture = new AuthorizationFixture();
  private final TopicId other = fixture.cluster.topic(OTHER, 2);

  @BeforeEach
  void setUp() {
    fixture.cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, done) -> {
              fixture.commands.add(command);
              done.accept(Optional.of(resultOf(command)));
            },
            new FakeRng());
  }

  private CommandResult resultOf(Command command) {
    return switch (command) {
      case Command.CreateTopics create ->
          new CommandResult.TopicsCreated(
              create.topics().stream().map(topic -> created(topic.name())).toList());
      case Command.DeleteTopics delete ->
          new CommandResult.TopicsDeleted(delete.topics().stream().map(this::deleted).toList());
      case Command.CreatePartitions grow ->
          new CommandResult.PartitionsCreated(
              grow.topics().stream()
                  .map(topic -> new CommandResult.TopicGrowth(topic.topic(), Result.DONE))
                  .toList());
      default -> throw new AssertionError(command);
    };
  }

  private CommandResult.TopicCreation created(String name) {
    TopicId id = fixture.cluster.topic(name, 2);
    return new CommandResult.TopicCreation(
        name, Result.DONE, id, 2, 3, TopicSettings.of(Map.of("retention.ms", "5")));
  }

  private CommandResult.TopicDeletion deleted(Command.TopicRef ref) {
    return switch (ref) {
      case Command.TopicRef.ById(TopicId id) ->
          new CommandResult.TopicDeletion(
              fixture.cluster.image().topic(id).map(topic -> topic.name()), id, Result.DONE);
      case Command.TopicRef.ByName(String name) ->
          new CommandResult.TopicDeletion(Optional.of(name), TopicId.ZERO, Result.DONE);
    };
  }

  private static ResourcePermission on(String topic, AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.TOPIC, topic);
  }

  // ---- metadata

  private MetadataResponseData metadata(
      int version, Access access, MetadataRequestTopic... topics) {
    return fixture.call(
        ApiKeys.METADATA,
        version,
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setIncludeTopicAuthorizedOperations(version >= 8)
            .setTopics(List.of(topics)),
        access);
  }

  private static MetadataRequestTopic named(String name) {
    return new MetadataRequestTopic().setName(name);
  }

  private static MetadataRequestTopic withId(Uuid id) {
    return new MetadataRequestTopic().setName(null).setTopicId(id);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8, 13})
  void unauthorizedTopicIsIndistinguishableFromMissingTopic(int version) {
    MetadataResponseData response =
        metadata(
            version,
            FakeAccess.of(on(TOPIC, AclOperation.DESCRIBE)),
            named(TOPIC),
            named(OTHER),
            named(MISSING));

    assertThat(response.topics().find(TOPIC).partitions()).hasSize(2);
    assertThat(response.topics().find(TOPIC).topicAuthorizedOperations())
        .isEqualTo(version >= 8 ? 1 << AclOperation.DESCRIBE.code() : Integer.MIN_VALUE);
    for (String hidden : List.of(OTHER, MISSING)) {
      assertThat(response.topics().find(hidden))
          .isEqualTo(new MetadataResponseTopic().setName(hidden).setErrorCode(DENIED));
    }
  }

  @Test
  void topicIdResolvesToNameOnlyWithDescribePermission() {
    MetadataResponseData response =
        metadata(
            13,
            FakeAccess.of(on(TOPIC, AclOperation.DESCRIBE)),
            withId(Ids.wire(fixture.topic)),
            withId(Ids.wire(other)),
            withId(new Uuid(9, 9)));

    List<MetadataResponseTopic> topics = new ArrayList<>(response.topics());
    assertThat(topics.get(0).name()).isEqualTo(TOPIC);
    assertThat(topics.get(1))
        .isEqualTo(
            new MetadataResponseTopic()
                .setName(null)
                .setTopicId(Ids.wire(other))
                .setErrorCode(DENIED));
    assertThat(topics.get(2).errorCode()).isEqualTo(WireError.UNKNOWN_TOPIC_ID.code());
  }

  @Test
  void allTopicsRequestOmitsUnauthorizedTopicsWithoutLogging() {
    FakeAccess access = FakeAccess.of(on(TOPIC, AclOperation.DESCRIBE));

    MetadataResponseData response =
        fixture.call(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(null), access);

    assertThat(response.topics()).extracting(MetadataResponseTopic::name).containsExactly(TOPIC);
    assertThat(access.denials()).isEmpty();
  }

  private MetadataResponseTopic autoCreate(FakeAccess access) {
    MetadataResponseData response =
        fixture.call(
            ApiKeys.METADATA,
            12,
            new MetadataRequestData().setTopics(List.of(named(MISSING))),
            access);
    return response.topics().find(MISSING);
  }

  @Test
  void autoCreationRequiresDescribeAndCreate() {
    ResourcePermission describe = on(MISSING, AclOperation.DESCRIBE);

    assertThat(autoCreate(FakeAccess.of(describe)).errorCode()).isEqualTo(DENIED);
    assertThat(autoCreate(FakeAccess.of(on(MISSING, AclOperation.CREATE))).errorCode())
        .isEqualTo(DENIED);
    assertThat(fixture.commands).isEmpty();

    assertThat(autoCreate(FakeAccess.of(describe, on(MISSING, AclOperation.CREATE))))
        .satisfies(topic -> assertThat(topic.errorCode()).isEqualTo(NONE));
    assertThat(fixture.commands).hasSize(1);
  }

  @Test
  void clusterCreateIsSufficientAndItsDenialIsNotLogged() {
    ResourcePermission describe = on(MISSING, AclOperation.DESCRIBE);
    ResourcePermission create = on(MISSING, AclOperation.CREATE);
    FakeAccess none = FakeAccess.of(describe);

    autoCreate(none);
    assertThat(none.denials()).containsExactly(create);

    assertThat(
            autoCreate(FakeAccess.of(describe, ResourcePermission.onCluster(AclOperation.CREATE))))
        .satisfies(topic -> assertThat(topic.errorCode()).isEqualTo(NONE));
  }

  /** A producer treats the denial as fatal, even if another broker has just created the topic. */
  @Test
  void unauthorizedAutoCreationWaitsBrieflyForTopic() {
    fixture.cluster.loop.schedule(60, () -> fixture.cluster.topic(MISSING, 1));

    assertThat(autoCreate(FakeAccess.of(on(MISSING, AclOperation.DESCRIBE))).errorCode())
        .isEqualTo(NONE);
  }

  @Test
  void staleMetadataReturnsRetriableErrorInsteadOfDenial() {
    fixture.cluster.current = false;

    assertThat(autoCreate(FakeAccess.of(on(MISSING, AclOperation.DESCRIBE))).errorCode())
        .isEqualTo(WireError.LEADER_NOT_AVAILABLE.code());
  }

  @Test
  void clusterAuthorizedOperationsRequireDescribePermission() {
    var request =
        new MetadataRequestData().setTopics(List.of()).setIncludeClusterAuthorizedOperations(true);

    MetadataResponseData hidden =
        fixture.call(
            ApiKeys.METADATA,
            10,
            request,
            FakeAccess.of(ResourcePermission.onCluster(AclOperation.ALTER)));
    MetadataResponseData told =
        fixture.call(
            ApiKeys.METADATA,
            10,
            request,
            FakeAccess.of(ResourcePermission.onCluster(AclOperation.DESCRIBE)));

    assertThat(hidden.clusterAuthorizedOperations()).isZero();
    assertThat(told.clusterAuthorizedOperations()).isEqualTo(1 << AclOperation.DESCRIBE.code());
  }

  // ---- DescribeTopicPartitions

  private DescribeTopicPartitionsResponseData describe(
      Access access, int partitions, String... names) {
    List<TopicRequest> topics =
        List.of(names).stream().map(name -> new TopicRequest().setName(name)).toList();
    return fixture.call(
        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
        0,
        new DescribeTopicPartitionsRequestData()
            .setTopics(topics)
            .setResponsePartitionLimit(partitions),
        access);
  }

  @Test
  void describeTopicPartitionsDeniesUnauthorizedTopics() {
    DescribeTopicPartitionsResponseData response =
        describe(FakeAccess.of(on(TOPIC, AclOperation.DESCRIBE)), 100, MISSING, OTHER, TOPIC);

    assertThat(response.topics().find(TOPIC).partitions()).hasSize(2);
    for (String hidden : List.of(OTHER, MISSING)) {
      assertThat(response.topics().find(hidden).errorCode()).isEqualTo(DENIED);
      assertThat(response.topics().find(hidden).topicId()).isEqualTo(Uuid.ZERO_UUID);
      assertThat(response.topics().find(hidden).partitions()).isEmpty();
    }
  }

  @Test
  void pageAndCursorOmitUnauthorizedTopics() {
    fixture.cluster.topic("a", 1);
    fixture.cluster.topic("b-hidden", 1);
    FakeAccess access =
        FakeAccess.of(on("a", AclOperation.DESCRIBE), on(TOPIC, AclOperation.DESCRIBE));

    DescribeTopicPartitionsResponseData first = describe(access, 1);

    assertThat(first.topics()).extracting(topic -> topic.name()).containsExactly("a");
    assertThat(first.nextCursor().topicName()).isEqualTo(TOPIC);
    assertThat(access.denials()).isEmpty();
  }

  // ---- create

  private CreateTopicsResponseData create(Access access, String... names) {
    var request = new CreateTopicsRequestData();
    for (String name : names) {
      request
          .topics()
          .add(
              new CreatableTopic()
                  .setName(name)
                  .setNumPartitions(2)
                  .setReplicationFactor((short) 3));
    }
    return fixture.call(ApiKeys.CREATE_TOPICS, 7, request, access);
  }

  @Test
  void createsOnlyAuthorizedTopics() {
    CreateTopicsResponseData response =
        create(
            FakeAccess.of(
                on("mine", AclOperation.CREATE), on("mine", AclOperation.DESCRIBE_CONFIGS)),
            "mine",
            "yours");

    CreatableTopicResult mine = response.topics().find("mine");
    assertThat(mine.errorCode()).isEqualTo(NONE);
    assertThat(mine.configs()).anyMatch(config -> config.name().equals("retention.ms"));
    assertThat(response.topics().find("yours").errorCode()).isEqualTo(DENIED);
    assertThat(fixture.cluster.image().topic("yours")).isEmpty();
  }

  @Test
  void createResponseOmitsConfigsWithoutDescribeConfigs() {
    CreatableTopicResult created =
        create(FakeAccess.of(ResourcePermission.onCluster(AclOperation.CREATE)), "mine")
            .topics()
            .find("mine");

    assertThat(created.errorCode()).isEqualTo(NONE);
    assertThat(created.topicId()).isNotEqualTo(Uuid.ZERO_UUID);
    assertThat(created.topicConfigErrorCode()).isEqualTo(DENIED);
    assertThat(created.configs()).isEmpty();
    assertThat(created.numPartitions()).isEqualTo(-1);
  }

  @Test
  void fullyUnauthorizedCreateIsNotForwarded() {
    CreateTopicsResponseData response = create(FakeAccess.of(), "mine", "yours", "yours");

    assertThat(response.topics().find("mine").errorCode()).isEqualTo(DENIED);
    assertThat(response.topics().find("yours").errorCode())
        .isEqualTo(WireError.INVALID_REQUEST.code());
    assertThat(fixture.cluster.image().topic("yours")).isEmpty();
  }

  // ---- delete

  private List<DeletableTopicResult> delete(Access access, DeleteTopicState... topics) {
    DeleteTopicsResponseData response =
        fixture.call(
            ApiKeys.DELETE_TOPICS,
            6,
            new DeleteTopicsRequestData().setTopics(new ArrayList<>(List.of(topics))),
            access);
    return List.copyOf(response.responses());
  }

  private static DeleteTopicState byName(String name) {
    return new DeleteTopicState().setName(name);
  }

  private static DeleteTopicState byId(TopicId id) {
    return new DeleteTopicState().setName(null).setTopicId(Ids.wire(id));
  }

  private static DeletableTopicResult deletionResult(WireError error, String name, Uuid id) {
    return new DeletableTopicResult()
        .setErrorCode(error.code())
        .setName(name.isEmpty() ? null : name)
        .setTopicId(id);
  }

  private static DeletableTopicResult withoutMessage(DeletableTopicResult result) {
    return result.duplicate().setErrorMessage(null);
  }

  @Test
  void deletesOnlyAuthorizedTopics() {
    FakeAccess access =
        FakeAccess.of(on(TOPIC, AclOperation.DESCRIBE), on(TOPIC, AclOperation.DELETE));

    List<DeletableTopicResult> results = delete(access, byName(OTHER), byName(TOPIC));

    assertThat(results)
        .map(TopicPermissionsTest::withoutMessage)
        .containsExactlyInAnyOrder(
            deletionResult(WireError.NONE, TOPIC, Uuid.ZERO_UUID),
            deletionResult(WireError.TOPIC_AUTHORIZATION_FAILED, OTHER, Uuid.ZERO_UUID));
    assertThat(fixture.commands)
        .containsExactly(new Command.DeleteTopics(List.of(new Command.TopicRef.ByName(TOPIC))));
  }

  @Test
  void deleteWithoutDescribeHidesTopicNameAndExistence() {
    assertThat(delete(FakeAccess.of(), byId(fixture.topic), byName(OTHER), byName(MISSING)))
        .map(TopicPermissionsTest::withoutMessage)
        .containsExactlyInAnyOrder(
            deletionResult(WireError.TOPIC_AUTHORIZATION_FAILED, "", Ids.wire(fixture.topic)),
            deletionResult(WireError.TOPIC_AUTHORIZATION_FAILED, OTHER, Uuid.ZERO_UUID),
            deletionResult(WireError.TOPIC_AUTHORIZATION_FAILED, MISSING, Uuid.ZERO_UUID));

    FakeAccess describing =
        FakeAccess.of(on(TOPIC, AclOperation.DESCRIBE), on(MISSING, AclOperation.DESCRIBE));
    assertThat(delete(describing, byId(fixture.topic), byName(MISSING)))
        .map(TopicPermissionsTest::withoutMessage)
        .containsExactlyInAnyOrder(
            deletionResult(WireError.TOPIC_AUTHORIZATION_FAILED, TOPIC, Ids.wire(fixture.topic)),
            deletionResult(WireError.UNKNOWN_TOPIC_OR_PARTITION, MISSING, Uuid.ZERO_UUID));
    assertThat(fixture.commands).isEmpty();
  }

  @Test
  void deleteByIdWaitsForNewlyCreatedTopic() {
    var id = new TopicId[1];
    fixture.cluster.loop.schedule(60, () -> id[0] = fixture.cluster.topic("new", 1));
    // The fake cluster assigns topic IDs sequentially.
    TopicId next =
        new TopicId(new java.util.UUID(100, other.value().getLeastSignificantBits() + 1));

    List<DeletableTopicResult> results =
        delete(FakeAccess.of(on("new", AclOperation.DELETE)), byId(next));

    assertThat(id[0]).isEqualTo(next);
    assertThat(results).map(DeletableTopicResult::errorCode).containsExactly(NONE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void olderDeleteVersionsAreAuthorizedByTopicNames(int version) {
    DeleteTopicsResponseData response =
        fixture.call(
            ApiKeys.DELETE_TOPICS,
            version,
            new DeleteTopicsRequestData().setTopicNames(List.of(OTHER, TOPIC)),
            FakeAccess.of(on(TOPIC, AclOperation.DESCRIBE), on(TOPIC, AclOperation.DELETE)));

    assertThat(response.responses().find(OTHER).errorCode()).isEqualTo(DENIED);
    assertThat(response.responses().find(TOPIC).errorCode()).isEqualTo(NONE);
    assertThat(fixture.commands)
        .containsExactly(new Command.DeleteTopics(List.of(new Command.TopicRef.ByName(TOPIC))));
  }

  // ---- create partitions

  @Test
  void createPartitionsRequiresAlterPermission() {
    var request = new CreatePartitionsRequestData().setTimeoutMs(1_000);
    for (String topic : List.of(OTHER, TOPIC)) {
      request
          .topics()
          .add(new CreatePartitionsTopic().setName(topic).setCount(2).setAssignments(null));
    }

    CreatePartitionsResponseData response =
        fixture.call(
            ApiKeys.CREATE_PARTITIONS, 3, request, FakeAccess.of(on(TOPIC, AclOperation.ALTER)));

    assertThat(response.results())
        .allSatisfy(result ->
            assertThat(result.errorCode()).isEqualTo(result.name().equals(TOPIC) ? NONE : DENIED))
        .hasSize(2);
    assertThat(fixture.commands)
        .containsExactly(
            new Command.CreatePartitions(
                List.of(new Command.Growth(TOPIC, 2, Optional.empty())),
                false,
                Optional.of(new Author("User:ANONYMOUS", "127.0.0.1"))));
  }
}
