package io.dure.server;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.DeletedTopicAdmin;
import io.dure.console.node.GroupAdmin;
import io.dure.console.node.QueueAdmin;
import io.dure.console.node.SecurityClient;
import io.dure.console.node.TopicAdmin;
import io.dure.doctor.MoveTexts;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.BalanceReport.Move;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;

/**
 * The console's cluster client. It sends Kafka requests, which this broker or another one handles
 * like those of any other client. Calls block. Thread-safe.
 */
final class InProcessClusterClient implements ClusterClient {
  static final long READ_TIMEOUT_MS = 2_000;
  static final int CHANGE_TIMEOUT_MS = 10_000;
  static final byte TOPIC = 2;
  private static final byte GROUP = 32;

  private final NodeId self;
  private final Supplier<Optional<NodeClient>> nodes;
  private final Supplier<ClusterImage> image;
  private final SecurityClient security;
  private final DeletedTopicAdmin deletedTopicAdmin;
  private final QueueAdmin queueAdmin;

  InProcessClusterClient(
      NodeId self,
      Supplier<Optional<NodeClient>> nodes,
      Supplier<ClusterImage> image,
      SecurityClient security,
      DeletedTopicAdmin deletedTopicAdmin,
      QueueAdmin queueAdmin) {
    this.queueAdmin = queueAdmin;
    this.deletedTopicAdmin = deletedTopicAdmin;
    this.self = self;
    this.nodes = nodes;
    this.image = image;
    this.security = security;
  }

  @Override
  public DeletedTopicAdmin deletedTopicAdmin() {
    return deletedTopicAdmin;
  }

  @Override
  public QueueAdmin queueAdmin() {
    return queueAdmin;
  }

  @Override
  public SecurityClient security() {
    return security;
  }

  @Override
  public List<Group> groups(List<NodeId> among) {
    List<Group> groups = new ArrayList<>();
    for (NodeId node : among) {
      Optional<ListGroupsResponseData> response =
          nodes
              .get()
              .flatMap(client ->
                  client.send(
                      node, ApiKeys.LIST_GROUPS, 5, new ListGroupsRequestData(), READ_TIMEOUT_MS));
      response.ifPresent(listed ->
          listed
              .groups()
              .forEach(group ->
                  groups.add(
                      new Group(
                          group.groupId(),
                          type(group.groupType()),
                          group.groupState(),
                          group.protocolType(),
                          node))));
    }
    return groups;
  }

  private static String type(String listed) {
    String type = listed.toLowerCase(Locale.ROOT);
    return type.equals("consumer") || type.equals("share") ? type : "classic";
  }

  @Override
  public List<Member> members(Group group) {
    return switch (group.type()) {
      case "consumer" -> consumerMembers(group);
      case "share" -> shareMembers(group);
      default -> classicMembers(group);
    };
  }

  private List<Member> shareMembers(Group group) {
    var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(group.id()));
    ShareGroupDescribeResponseData response =
        send(group.coordinator(), ApiKeys.SHARE_GROUP_DESCRIBE, 1, request, READ_TIMEOUT_MS);
    var described = response.groups().getFirst();
    check(described.errorCode(), described.errorMessage(), "group " + group.id());
    List<Member> members = new ArrayList<>();
    for (var member : described.members()) {
      Map<String, List<Integer>> partitions = new HashMap<>();
      member
          .assignment()
          .topicPartitions()
          .forEach(it -> partitions.put(it.topicName(), it.partitions()));
      members.add(
          new Member(member.memberId(), member.clientId(), member.clientHost(), partitions));
    }
    return members;
  }

  private List<Member> consumerMembers(Group group) {
    var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group.id()));
    ConsumerGroupDescribeResponseData response =
        send(group.coordinator(), ApiKeys.CONSUMER_GROUP_DESCRIBE, 1, request, READ_TIMEOUT_MS);
    var described = response.groups().getFirst();
    check(described.errorCode(), described.errorMessage(), "group " + group.id());
    List<Member> members = new ArrayList<>();
    described
        .members()
        .forEach(member -> {
          Map<String, List<Integer>> partitions = new HashMap<>();
          member
              .assignment()
              .topicPartitions()
              .forEach(topic -> partitions.put(topic.topicName(), topic.partitions()));
          members.add(
              new Member(member.memberId(), member.clientId(), member.clientHost(), partitions));
        });
    return members;
  }

  private List<Member> classicMembers(Group group) {
    var request = new DescribeGroupsRequestData().setGroups(List.of(group.id()));
    DescribeGroupsResponseData response =
        send(group.coordinator(), ApiKeys.DESCRIBE_GROUPS, 6, request, READ_TIMEOUT_MS);
    var described = response.groups().getFirst();
    check(described.errorCode(), described.errorMessage(), "group " + group.id());
    List<Member> members = new ArrayList<>();
    described
        .members()
        .forEach(member ->
            members.add(
                new Member(
                    member.memberId(),
                    member.clientId(),
                    member.clientHost(),
                    assigned(member.memberAssignment()))));
    return members;
  }

  /** Decodes an assignment of Kafka's consumer protocol. Other protocols use different formats. */
  private static Map<String, List<Integer>> assigned(byte[] assignment) {
    Map<String, List<Integer>> partitions = new HashMap<>();
    if (assignment.length < 2) {
      return partitions;
    }
    ByteBuffer bytes = ByteBuffer.wrap(assignment);
    short version = bytes.getShort();
    if (version >= 0 && version <= ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION) {
      try {
        new ConsumerProtocolAssignment(new ByteBufferAccessor(bytes), version)
            .assignedPartitions()
            .forEach(topic -> partitions.put(topic.topic(), topic.partitions()));
      } catch (RuntimeException e) {
        return Map.of();
      }
    }
    return partitions;
  }

  @Override
  public List<Committed> committed(Group group) {
    return new InProcessGroupAdmin(this).committed(group);
  }

  @Override
  public GroupAdmin groupAdmin() {
    return new InProcessGroupAdmin(this);
  }

  @Override
  public TopicAdmin topicAdmin() {
    return new InProcessTopicAdmin(this, self, image);
  }

  @Override
  public List<Setting> settings(String topic) {
    return settings(TOPIC, Scope.TOPIC, topic);
  }

  @Override
  public List<Setting> groupSettings(String group) {
    return settings(GROUP, Scope.GROUP, group);
  }

  private List<Setting> settings(byte type, Scope scope, String name) {
    var resource =
        new DescribeConfigsResource()
            .setResourceType(type)
            .setResourceName(name)
            .setConfigurationKeys(null);
    DescribeConfigsResponseData response =
        send(
            self,
            ApiKeys.DESCRIBE_CONFIGS,
            4,
            new DescribeConfigsRequestData()
                .setResources(List.of(resource))
                .setIncludeSynonyms(true),
            READ_TIMEOUT_MS);
    var result = response.results().getFirst();
    check(result.errorCode(), result.errorMessage(), name);
    return result.configs().stream().map(config -> setting(scope, config)).toList();
  }

  private static Setting setting(Scope scope, DescribeConfigsResourceResult config) {
    var declared = Settings.find(scope, config.name());
    String description = declared.map(it -> it.text()).orElse("");
    String defaultValue =
        config.synonyms().stream()
            .filter(synonym -> !source(synonym.source()).equals(scope.name()))
            .findFirst()
            .map(DescribeConfigsSynonym::value)
            .or(() -> declared.map(it -> it.defaultValue()))
            .orElse("");
    return new Setting(
        config.name(),
        config.value() == null ? "" : config.value(),
        source(config.configSource()),
        config.configSource() == 5,
        defaultValue,
        description,
        declared.flatMap(it -> it.noEffect()).isEmpty());
  }

  /** Returns the name of a Kafka config source code. */
  private static String source(byte code) {
    return switch (code) {
      case 1 -> "TOPIC";
      case 2 -> "BROKER";
      case 3 -> "CLUSTER";
      case 4 -> "START";
      case 8 -> "GROUP";
      default -> "DEFAULT";
    };
  }

  @Override
  public Optional<Plan> plan() {
    return nodes
        .get()
        .flatMap(client -> client.request(self, new DescribeBalance(), READ_TIMEOUT_MS))
        .map(InProcessClusterClient::plan);
  }

  private static Plan plan(BalanceReport report) {
    return new Plan(
        report.enabled() ? "on" : "paused",
        report.loads().entrySet().stream()
            .map(it ->
                new BrokerLoad(it.getKey(), it.getValue().bytes(), it.getValue().bytesPerSecond()))
            .toList(),
        report.plan().stream().map(InProcessClusterClient::planned).toList());
  }

  private static PlannedMove planned(Move move) {
    return new PlannedMove(
        move.name(),
        Move.text(move.from()),
        Move.text(move.to()),
        move.reasons().stream().map(it -> MoveTexts.ENGLISH.of(it.code(), it.values())).toList(),
        move.reasons().stream().map(it -> MoveTexts.KOREAN.of(it.code(), it.values())).toList());
  }

  @Override
  public int createTopic(String name, int partitions, int replicas, Map<String, String> settings) {
    var topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) replicas);
    settings.forEach((key, value) ->
        topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    var request = new CreateTopicsRequestData().setTimeoutMs(CHANGE_TIMEOUT_MS);
    request.topics().add(topic);
    CreateTopicsResponseData response =
        send(self, ApiKeys.CREATE_TOPICS, 7, request, CHANGE_TIMEOUT_MS + READ_TIMEOUT_MS);
    CreatableTopicResult result = response.topics().iterator().next();
    check(result.errorCode(), result.errorMessage(), name);
    return Math.max(1, result.numPartitions());
  }

  @Override
  public void deleteTopic(String name) {
    var request =
        new DeleteTopicsRequestData()
            .setTopics(List.of(new DeleteTopicState().setName(name)))
            .setTimeoutMs(CHANGE_TIMEOUT_MS);
    DeleteTopicsResponseData response =
        send(self, ApiKeys.DELETE_TOPICS, 6, request, CHANGE_TIMEOUT_MS + READ_TIMEOUT_MS);
    DeletableTopicResult result = response.responses().iterator().next();
    check(result.errorCode(), result.errorMessage(), name);
  }

  @SuppressWarnings("TypeParameterUnusedInFormals") // the response class of the API
  <R extends ApiMessage> R send(
      NodeId node, ApiKeys api, int version, ApiMessage body, long timeoutMs) {
    Optional<R> response =
        nodes.get().flatMap(client -> client.send(node, api, version, body, timeoutMs));
    return response.orElseThrow(() ->
        new Rejected(
            "the request to broker %d timed out; its outcome is unknown".formatted(node.value())));
  }

  static Map<String, List<TopicPartition>> byTopic(Collection<TopicPartition> partitions) {
    return partitions.stream().collect(Collectors.groupingBy(TopicPartition::topic));
  }

  static void check(short code, @Nullable String message, String what) {
    if (code != WireError.NONE.code()) {
      throw new Rejected(what + ": " + WireError.of(code).describe(message));
    }
  }
}
