package io.dure.operations;

import static io.dure.operations.ClusterClient.READ_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.RESPONSE_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.check;

import io.dure.admin.StreamsDescription;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.QueueReport;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads the state of groups, and cannot change it. The results are shared by all users, so it has
 * the broker's permissions and the pages filter them. It therefore reads nothing of the records
 * themselves. Methods block, and throw {@link Rejected}. Thread-safe.
 */
public final class GroupReader {
  private static final String OFFSETS_TOPIC = "__consumer_offsets";
  private static final int GROUPS_PER_REQUEST = 50;

  /** The number of committed offsets after which the remaining groups are not read. */
  private static final int MAX_OFFSETS = 100_000;

  private final NodeView nodeView;
  private final ClusterClient client;

  public GroupReader(NodeView nodeView, ClusterClient client) {
    this.nodeView = nodeView;
    this.client = client;
  }

  /**
   * @param type {@code classic}, {@code consumer}, {@code share} or {@code streams}
   */
  public record Group(String id, String type, String state, String protocol, NodeId coordinator) {
    public boolean isEmpty() {
      return state.equals("Empty");
    }

    public boolean isShare() {
      return type.equals("share");
    }
  }

  public record Member(
      String id, String client, String host, Map<String, List<Integer>> partitions) {
    public Member {
      partitions = Map.copyOf(partitions);
    }
  }

  /** The members of a group, and the description from which those of a streams group follow. */
  record Described(List<Member> members, Optional<StreamsDescription> streams) {}

  public record Committed(String topic, int partition, long offset) {
    public TopicPartition topicPartition() {
      return new TopicPartition(topic, partition);
    }
  }

  /**
   * @param isComplete false if a broker did not respond, or a coordinator was unavailable
   */
  public record Listing(List<Group> groups, boolean isComplete) {}

  /** Returns the groups of all live brokers. */
  public Listing list() {
    return list(
        nodeView.image().brokers().stream()
            .filter(BrokerImage::live)
            .map(BrokerImage::node)
            .toList());
  }

  /** Returns the groups that {@code nodes} list, each once. */
  public Listing list(List<NodeId> nodes) {
    Map<String, Group> groups = new LinkedHashMap<>();
    boolean isComplete = true;
    for (NodeId node : nodes) {
      try {
        ListGroupsResponseData response =
            client.send(node, new ListGroupsRequestData(), 5, READ_TIMEOUT_MS);
        isComplete &= response.errorCode() == 0;
        Optional<TopicImage> offsets = nodeView.image().topic(OFFSETS_TOPIC);
        for (var it : response.groups()) {
          // A broker also lists the groups that have just moved to another one.
          NodeId coordinator =
              offsets
                  .flatMap(topic -> topic.coordinatorPartition(it.groupId()))
                  .flatMap(PartitionImage::leader)
                  .orElse(node);
          groups.put(
              it.groupId(),
              new Group(
                  it.groupId(),
                  type(it.groupType()),
                  it.groupState(),
                  it.protocolType(),
                  coordinator));
        }
      } catch (Rejected _) {
        isComplete = false;
      }
    }
    return new Listing(List.copyOf(groups.values()), isComplete);
  }

  private static String type(String listed) {
    String type = listed.toLowerCase(Locale.ROOT);
    return Set.of("consumer", "share", "streams").contains(type) ? type : "classic";
  }

  /** Returns the members of a group with their partitions. */
  public List<Member> members(Group group) {
    return describe(group).members();
  }

  Described describe(Group group) {
    return switch (group.type()) {
      case "streams" -> describeStreams(group);
      case "consumer" -> new Described(consumerMembers(group), Optional.empty());
      case "share" -> new Described(shareMembers(group), Optional.empty());
      default -> new Described(classicMembers(group), Optional.empty());
    };
  }

  private Described describeStreams(Group group) {
    var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(group.id()));
    StreamsGroupDescribeResponseData response =
        client.send(group.coordinator(), request, 0, READ_TIMEOUT_MS);
    var described = response.groups().getFirst();
    check(described.errorCode(), described.errorMessage(), "group " + group.id());
    StreamsDescription streams = StreamsDescriptions.of(described, nodeView.image());
    var members =
        streams.members().stream()
            .map(it -> new Member(it.id(), it.client(), it.host(), streams.partitionsOf(it)));
    return new Described(members.toList(), Optional.of(streams));
  }

  private List<Member> shareMembers(Group group) {
    var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(group.id()));
    ShareGroupDescribeResponseData response =
        client.send(group.coordinator(), request, 1, READ_TIMEOUT_MS);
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
        client.send(group.coordinator(), request, 1, READ_TIMEOUT_MS);
    var described = response.groups().getFirst();
    check(described.errorCode(), described.errorMessage(), "group " + group.id());
    List<Member> members = new ArrayList<>();
    for (var member : described.members()) {
      Map<String, List<Integer>> partitions = new HashMap<>();
      member
          .assignment()
          .topicPartitions()
          .forEach(topic -> partitions.put(topic.topicName(), topic.partitions()));
      members.add(
          new Member(member.memberId(), member.clientId(), member.clientHost(), partitions));
    }
    return members;
  }

  private List<Member> classicMembers(Group group) {
    var request = new DescribeGroupsRequestData().setGroups(List.of(group.id()));
    DescribeGroupsResponseData response =
        client.send(group.coordinator(), request, 6, READ_TIMEOUT_MS);
    var described = response.groups().getFirst();
    check(described.errorCode(), described.errorMessage(), "group " + group.id());
    return described.members().stream()
        .map(it ->
            new Member(
                it.memberId(), it.clientId(), it.clientHost(), assigned(it.memberAssignment())))
        .toList();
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

  /**
   * Returns the committed offsets of several groups with one request. Groups that the broker does
   * not coordinate are omitted.
   */
  public Map<String, List<Committed>> committed(NodeId coordinator, List<String> groups) {
    Map<String, List<Committed>> committed = new HashMap<>();
    for (OffsetFetchResponseGroup fetched : fetch(coordinator, groups)) {
      if (fetched.errorCode() == WireError.NONE.code()) {
        committed.put(fetched.groupId(), offsets(fetched));
      }
    }
    return committed;
  }

  /** Returns the committed offsets by group. Omits the groups that cannot be read. */
  public Map<String, List<Committed>> committed(List<Group> groups) {
    Map<NodeId, List<String>> byCoordinator = new TreeMap<>();
    for (Group group : groups) {
      byCoordinator.computeIfAbsent(group.coordinator(), _ -> new ArrayList<>()).add(group.id());
    }
    Map<String, List<Committed>> committed = new TreeMap<>();
    int offsets = 0;
    for (var coordinator : byCoordinator.entrySet()) {
      List<String> ids = coordinator.getValue();
      try {
        for (int i = 0; i < ids.size() && offsets < MAX_OFFSETS; i += GROUPS_PER_REQUEST) {
          List<String> batch = ids.subList(i, Math.min(ids.size(), i + GROUPS_PER_REQUEST));
          var found = committed(coordinator.getKey(), batch);
          committed.putAll(found);
          offsets += found.values().stream().mapToInt(List::size).sum();
        }
      } catch (Rejected _) {
        // The coordinator did not respond, so its remaining groups are omitted.
      }
    }
    return committed;
  }

  public List<Committed> committed(Group group) {
    OffsetFetchResponseGroup fetched = fetch(group.coordinator(), List.of(group.id())).getFirst();
    check(fetched.errorCode(), null, "group " + group.id());
    return offsets(fetched);
  }

  private List<OffsetFetchResponseGroup> fetch(NodeId coordinator, List<String> groups) {
    var request = new OffsetFetchRequestData();
    for (String group : groups) {
      request.groups().add(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null));
    }
    OffsetFetchResponseData response = client.send(coordinator, request, 9, READ_TIMEOUT_MS);
    return response.groups();
  }

  private static List<Committed> offsets(OffsetFetchResponseGroup fetched) {
    List<Committed> committed = new ArrayList<>();
    for (var topic : fetched.topics()) {
      for (var each : topic.partitions()) {
        if (each.committedOffset() >= 0) {
          committed.add(new Committed(topic.name(), each.partitionIndex(), each.committedOffset()));
        }
      }
    }
    return committed;
  }

  /** Returns the delivery state of a share group. */
  public QueueReport queue(String group) {
    return client.send(new DescribeQueue(group), RESPONSE_TIMEOUT_MS);
  }

  /** Like {@link #queue}, with the ages of the oldest waiting records. */
  public QueueReport queueWithAges(String group) {
    return client.send(new DescribeQueue(group, true), RESPONSE_TIMEOUT_MS);
  }
}
