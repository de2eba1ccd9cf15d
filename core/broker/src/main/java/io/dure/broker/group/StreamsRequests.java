package io.dure.broker.group;

import io.dure.base.Endpoint;
import io.dure.broker.request.RequestContext;
import io.dure.codec.FieldWriter;
import io.dure.controller.state.TopicNames;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.MemberRejection;
import io.dure.group.member.Sender;
import io.dure.group.streams.StreamsHeartbeat;
import io.dure.group.streams.StreamsResponse.Rejected;
import io.dure.group.streams.Task;
import io.dure.group.streams.TaskKey;
import io.dure.group.streams.TaskKey.Role;
import io.dure.group.streams.Topology;
import io.dure.metadata.TopicOwner;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.jspecify.annotations.Nullable;

/** Converts and validates StreamsGroupHeartbeat requests. The messages are Kafka's. */
final class StreamsRequests {
  private StreamsRequests() {}

  /** Returns the rejection of names that cannot be topics of an application. */
  static Optional<Rejected> invalidTopics(Set<String> names) {
    List<String> internal = names.stream().filter(TopicOwner::isInternal).toList();
    List<String> invalid = names.stream().filter(it -> !TopicNames.isValid(it)).toList();
    if (internal.isEmpty() && invalid.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Rejected(
            WireError.STREAMS_INVALID_TOPOLOGY,
            internal.isEmpty()
                ? "Topic names " + String.join(",", invalid) + " are not valid topic names."
                : "Use of Kafka internal topics "
                    + String.join(",", internal)
                    + " in a Kafka Streams topology is prohibited."));
  }

  /** Returns the rejection of a request that is invalid regardless of the group. */
  static Optional<Rejected> malformed(StreamsGroupHeartbeatRequestData request) {
    Optional<String> problem =
        request.memberId().isBlank()
            ? Optional.of("MemberId can't be empty.")
            : MemberRejection.blankId(
                request.groupId(),
                Optional.ofNullable(request.instanceId()),
                Optional.ofNullable(request.rackId()));
    return problem
        .or(() -> request.memberEpoch() == Sender.JOIN ? problemOfJoin(request) : problem(request))
        .map(it -> new Rejected(WireError.INVALID_REQUEST, it));
  }

  private static Optional<String> problemOfJoin(StreamsGroupHeartbeatRequestData request) {
    if (!FieldWriter.fits(request.groupId()) || !FieldWriter.fits(request.memberId())) {
      return Optional.of("String fields can't be longer than " + Short.MAX_VALUE + " bytes.");
    }
    if (request.rebalanceTimeoutMs() == -1) {
      return Optional.of("RebalanceTimeoutMs must be provided in first request.");
    }
    return unlessEmpty("Active", request.activeTasks())
        .or(() -> unlessEmpty("Standby", request.standbyTasks()))
        .or(() -> unlessEmpty("Warmup", request.warmupTasks()))
        .or(() ->
            request.topology() == null
                ? Optional.of("Topology must be non-null when (re-)joining.")
                : request.topology().subtopologies().stream()
                    .filter(it -> !it.sourceTopicRegex().isEmpty())
                    .findAny()
                    .map(_ -> "Regular expressions for source topics are not supported yet."));
  }

  private static Optional<String> unlessEmpty(String role, @Nullable List<TaskIds> tasks) {
    return tasks != null && tasks.isEmpty()
        ? Optional.empty()
        : Optional.of(role + "Tasks must be empty when (re-)joining.");
  }

  private static Optional<String> problem(StreamsGroupHeartbeatRequestData request) {
    int epoch = request.memberEpoch();
    if (epoch == MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH && request.instanceId() == null) {
      return Optional.of("InstanceId can't be null.");
    }
    if (epoch < MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH) {
      return Optional.of("MemberEpoch is " + epoch + ", but must be greater than or equal to -2.");
    }
    boolean hasTasks = request.activeTasks() != null;
    if (hasTasks != (request.standbyTasks() != null)
        || hasTasks != (request.warmupTasks() != null)) {
      return Optional.of("If one task-type is non-null, all must be non-null.");
    }
    return Optional.ofNullable(request.topology())
        .map(_ -> "Topology can only be provided when (re-)joining.");
  }

  static StreamsHeartbeat heartbeat(
      StreamsGroupHeartbeatRequestData request, RequestContext context, String connection) {
    return new StreamsHeartbeat(
        request.groupId(),
        request.memberId(),
        request.memberEpoch(),
        connection,
        Optional.ofNullable(request.instanceId()),
        Optional.ofNullable(request.rackId()),
        context.clientId(),
        "/" + context.clientHost(),
        request.rebalanceTimeoutMs(),
        Optional.ofNullable(request.topology())
            .map(it ->
                new Topology(
                    it.epoch(),
                    it.subtopologies().stream().map(StreamsRequests::subtopology).toList())),
        Optional.ofNullable(request.activeTasks()).map(_ -> tasks(request)),
        Optional.ofNullable(request.processId()),
        Optional.ofNullable(request.userEndpoint()).map(it -> new Endpoint(it.host(), it.port())),
        Optional.ofNullable(request.clientTags()).map(StreamsRequests::entries),
        Optional.ofNullable(request.taskOffsets()).map(StreamsRequests::offsets),
        Optional.ofNullable(request.taskEndOffsets()).map(StreamsRequests::offsets),
        request.endpointInformationEpoch(),
        request.shutdownApplication());
  }

  private static Topology.Subtopology subtopology(Subtopology wire) {
    return new Topology.Subtopology(
        wire.subtopologyId(),
        List.copyOf(wire.sourceTopics()),
        wire.stateChangelogTopics().stream().map(StreamsRequests::topic).toList(),
        List.copyOf(wire.repartitionSinkTopics()),
        wire.repartitionSourceTopics().stream().map(StreamsRequests::topic).toList(),
        wire.copartitionGroups().stream()
            .map(it ->
                new Topology.Copartitioning(
                    List.copyOf(it.sourceTopics()), List.copyOf(it.repartitionSourceTopics())))
            .toList());
  }

  private static Topology.InternalTopic topic(TopicInfo wire) {
    return new Topology.InternalTopic(
        wire.name(), wire.partitions(), wire.replicationFactor(), entries(wire.topicConfigs()));
  }

  private static Map<String, String> entries(List<KeyValue> wire) {
    var entries = new TreeMap<String, String>();
    wire.forEach(it -> entries.put(it.key(), it.value()));
    return entries;
  }

  /** Returns the reported tasks. A warm-up task is never assigned, and counts as a standby. */
  private static Map<TaskKey, List<Integer>> tasks(StreamsGroupHeartbeatRequestData request) {
    var all = new TreeMap<TaskKey, List<Integer>>();
    BiConsumer<TaskIds, Role> add =
        (ids, role) ->
            all.computeIfAbsent(new TaskKey(ids.subtopologyId(), role), _ -> new ArrayList<>())
                .addAll(ids.partitions());
    request.activeTasks().forEach(it -> add.accept(it, Role.ACTIVE));
    Stream.of(request.standbyTasks(), request.warmupTasks())
        .filter(Objects::nonNull)
        .flatMap(List::stream)
        .forEach(it -> add.accept(it, Role.STANDBY));
    return all;
  }

  private static Map<Task, Long> offsets(List<TaskOffset> wire) {
    var offsets = new TreeMap<Task, Long>();
    wire.forEach(it -> offsets.put(new Task(it.subtopologyId(), it.partition()), it.offset()));
    return offsets;
  }
}
