package io.dure.share.api;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.group.DeliveryStateField;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.metadata.TopicImage;
import io.dure.rpc.QueueReport.Partition;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareRequest.OfferedState;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;

/**
 * DescribeShareGroupOffsets (API key 90): returns the start offset and the lag of share-partitions.
 * Any broker serves it. As in Kafka, an unknown group, topic or partition has no offsets and is not
 * an error. A mirror also requests the {@link DeliveryStateField}.
 */
public final class DescribeShareGroupOffsetsHandler
    implements Handler<
        DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> {
  /** The time after which the remaining groups of a request receive a retriable error. */
  private static final long TIMEOUT_MS = 10_000;

  /** One group reaches this only if the request repeats its partitions. */
  private static final long MAX_STATE_BYTES = 2L * DeliveryState.MAX_BYTES;

  private static final long UNKNOWN = -1;

  private final Cluster cluster;
  private final QueueReports reports;

  public DescribeShareGroupOffsetsHandler(Cluster cluster, QueueReports reports) {
    this.cluster = cluster;
    this.reports = reports;
  }

  @Override
  public void handle(
      DescribeShareGroupOffsetsRequestData request,
      RequestContext context,
      Reply<DescribeShareGroupOffsetsResponseData> reply) {
    // A repeated group is described once, so that a small request cannot cause a huge response.
    Map<String, DescribeShareGroupOffsetsRequestGroup> groups = new LinkedHashMap<>();
    request.groups().forEach(group -> groups.putIfAbsent(group.groupId(), group));
    boolean withStates = DeliveryStateField.isRequested(request);
    new Pending(groups.values().iterator(), withStates, context, reply).next();
  }

  /** Describes one group at a time, which bounds the number of requests to other nodes. */
  private final class Pending {
    private final Iterator<DescribeShareGroupOffsetsRequestGroup> groups;
    private final boolean withStates;
    private final RequestContext context;
    private final Reply<DescribeShareGroupOffsetsResponseData> reply;
    private final DescribeShareGroupOffsetsResponseData response =
        new DescribeShareGroupOffsetsResponseData();
    private final long deadlineMs = cluster.nowMs() + TIMEOUT_MS;
    private long stateBytes;

    Pending(
        Iterator<DescribeShareGroupOffsetsRequestGroup> groups,
        boolean withStates,
        RequestContext context,
        Reply<DescribeShareGroupOffsetsResponseData> reply) {
      this.groups = groups;
      this.withStates = withStates;
      this.context = context;
      this.reply = reply;
    }

    void next() {
      if (!groups.hasNext() || stateBytes >= DeliveryState.MAX_BYTES) {
        reply.send(response);
        return;
      }
      DescribeShareGroupOffsetsRequestGroup group = groups.next();
      Optional<Denial> denial =
          QueueReports.disabled(cluster.image())
              .or(() ->
                  Denial.of(
                      context.access(),
                      AclOperation.DESCRIBE,
                      ResourceType.GROUP,
                      group.groupId()));
      if (denial.isPresent()) {
        fail(group, denial.get());
      } else if (cluster.nowMs() > deadlineMs) {
        fail(
            group,
            new Denial(WireError.COORDINATOR_NOT_AVAILABLE, "The request timed out. Try again."));
      } else {
        reports.build(
            group.groupId(),
            topicsOf(group, context.access()),
            false,
            context.loop(),
            report -> addStates(group, describe(group, report.partitions())),
            error -> fail(group, error));
      }
    }

    private DescribeShareGroupOffsetsResponseGroup describe(
        DescribeShareGroupOffsetsRequestGroup group, List<Partition> partitions) {
      return new DescribeShareGroupOffsetsResponseGroup()
          .setGroupId(group.groupId())
          .setTopics(topics(group, partitions, context.access()));
    }

    private void addStates(
        DescribeShareGroupOffsetsRequestGroup group,
        DescribeShareGroupOffsetsResponseGroup described) {
      if (!withStates) {
        add(described);
        return;
      }
      reports.export(
          group.groupId(),
          context.loop(),
          exported -> {
            Set<PartitionId> cut = Set.copyOf(exported.cut());
            described.topics().forEach(it -> addStates(it, exported.states(), cut));
            add(described);
          },
          error -> fail(group, error));
    }

    /** A partition that the client may not describe has no start offset. */
    private void addStates(
        DescribeShareGroupOffsetsResponseTopic topic,
        Map<PartitionId, DeliveryState> states,
        Set<PartitionId> cut) {
      for (DescribeShareGroupOffsetsResponsePartition partition : topic.partitions()) {
        if (partition.startOffset() >= 0 && stateBytes < MAX_STATE_BYTES) {
          var id = new PartitionId(Ids.topic(topic.topicId()), partition.partitionIndex());
          Optional.ofNullable(states.get(id))
              .ifPresent(it -> {
                DeliveryStateField.put(partition, new OfferedState(it, !cut.contains(id)));
                stateBytes += it.sizeBytes();
              });
        }
      }
    }

    private void fail(DescribeShareGroupOffsetsRequestGroup group, Denial denial) {
      if (denial.error() == WireError.GROUP_ID_NOT_FOUND) {
        add(describe(group, List.of()));
        return;
      }
      add(
          new DescribeShareGroupOffsetsResponseGroup()
              .setGroupId(group.groupId())
              .setErrorCode(denial.error().code())
              .setErrorMessage(denial.text()));
    }

    private void add(DescribeShareGroupOffsetsResponseGroup group) {
      response.groups().add(group);
      context.loop().execute(this::next);
    }
  }

  private static Predicate<String> topicsOf(
      DescribeShareGroupOffsetsRequestGroup group, Access access) {
    if (group.topics() == null) {
      return topic -> access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    }
    return group.topics().stream()
            .map(DescribeShareGroupOffsetsRequestTopic::topicName)
            .collect(Collectors.toSet())
        ::contains;
  }

  private List<DescribeShareGroupOffsetsResponseTopic> topics(
      DescribeShareGroupOffsetsRequestGroup group, List<Partition> partitions, Access access) {
    Map<String, Map<Integer, Partition>> known = new TreeMap<>();
    for (Partition each : partitions) {
      known.computeIfAbsent(each.topic(), _ -> new TreeMap<>()).put(each.index(), each);
    }
    List<DescribeShareGroupOffsetsResponseTopic> topics = new ArrayList<>();
    if (group.topics() == null) {
      known.forEach((name, byIndex) -> topics.add(topic(name, byIndex.keySet(), byIndex)));
      return topics;
    }
    List<DescribeShareGroupOffsetsResponseTopic> denied = new ArrayList<>();
    for (DescribeShareGroupOffsetsRequestTopic each : group.topics()) {
      String name = each.topicName();
      Denial.of(access, AclOperation.DESCRIBE, ResourceType.TOPIC, name)
          .ifPresentOrElse(
              denial -> denied.add(denied(each, denial)),
              () -> topics.add(topic(name, each.partitions(), known.getOrDefault(name, Map.of()))));
    }
    topics.addAll(denied);
    return topics;
  }

  private DescribeShareGroupOffsetsResponseTopic topic(
      String name, Collection<Integer> indexes, Map<Integer, Partition> known) {
    var topic = new DescribeShareGroupOffsetsResponseTopic().setTopicName(name);
    Optional<TopicId> id = cluster.image().topic(name).map(TopicImage::id);
    id.ifPresent(it -> topic.setTopicId(Ids.wire(it)));
    for (int index : indexes) {
      DescribeShareGroupOffsetsResponsePartition partition = withoutOffset(index);
      Partition state = known.get(index);
      if (id.isPresent() && state != null && state.status().isPresent() && !isUnused(state)) {
        partition
            .setStartOffset(state.status().get().summary().start())
            .setLag(state.lag().orElse(UNKNOWN));
        cluster
            .leaderForClients(new PartitionId(id.get(), index))
            .ifPresent(it -> partition.setLeaderEpoch(it.epoch()));
        if (state.logEnd().isEmpty()) {
          partition
              .setErrorCode(WireError.LEADER_NOT_AVAILABLE.code())
              .setErrorMessage("The partition's leader is not available. Try again shortly.");
        }
      }
      topic.partitions().add(partition);
    }
    return topic;
  }

  /**
   * Kafka reports no offset while consumers wait for a partition's first record, but it reports a
   * reset to 0.
   */
  private static boolean isUnused(Partition partition) {
    return partition.logEnd().equals(Optional.of(0L))
        && partition.status().filter(it -> it.choseStart() && it.summary().end() == 0).isPresent();
  }

  private static DescribeShareGroupOffsetsResponseTopic denied(
      DescribeShareGroupOffsetsRequestTopic topic, Denial denial) {
    return new DescribeShareGroupOffsetsResponseTopic()
        .setTopicName(topic.topicName())
        .setPartitions(
            topic.partitions().stream()
                .map(index ->
                    withoutOffset(index)
                        .setErrorCode(denial.error().code())
                        .setErrorMessage(denial.text()))
                .toList());
  }

  private static DescribeShareGroupOffsetsResponsePartition withoutOffset(int index) {
    return new DescribeShareGroupOffsetsResponsePartition()
        .setPartitionIndex(index)
        .setStartOffset(UNKNOWN);
  }
}
