package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.broker.group.DeliveryStateField;
import io.dure.codec.MalformedData;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareRequest.OfferedState;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One read of the committed offsets of a source's groups, or the start offsets and states of its
 * share groups. Confined to the home event loop.
 */
final class GroupOffsetsQuery {
  /** Small, because one group can have offsets for thousands of partitions. */
  private static final int GROUPS_PER_REQUEST = 20;

  private static final int NAMED_PER_REQUEST = 20_000;
  private static final int FIRST_BATCH_VERSION = 8;
  private static final int MAX_RESULT_BYTES = 64 << 20;
  private static final int OFFSET_BYTES = 120;
  private static final String PERMISSION = "DESCRIBE on the group";

  private record Target(Endpoint coordinator, boolean isShare) {}

  private final SourceRequests requests;
  private final SourceCoordinators coordinators;
  private final Map<String, SourceResult<Source.GroupOffsets>> results = new LinkedHashMap<>();
  private final int groupsPerRequest;
  private final boolean requireStable;
  private final Optional<Long> maxStateBytes;

  /** The named partitions by topic. Without any, all committed offsets are requested. */
  private final Map<String, List<Integer>> indexes = new TreeMap<>();

  private long resultBytes;
  private long stateBytes;

  GroupOffsetsQuery(
      SourceRequests requests,
      SourceCoordinators coordinators,
      Optional<Set<SourcePartition>> named,
      boolean requireStable,
      Optional<Long> maxStateBytes) {
    this.maxStateBytes = maxStateBytes;
    this.requireStable = requireStable;
    this.requests = requests;
    this.coordinators = coordinators;
    named.ifPresent(all ->
        all.forEach(
            it -> indexes.computeIfAbsent(it.topic(), _ -> new ArrayList<>()).add(it.index())));
    this.groupsPerRequest =
        Math.clamp(NAMED_PER_REQUEST / (1 + named.map(Set::size).orElse(0)), 1, GROUPS_PER_REQUEST);
  }

  void run(
      Collection<Source.Group> groups,
      Consumer<Map<String, SourceResult<Source.GroupOffsets>>> done) {
    var isShare = new LinkedHashMap<String, Boolean>();
    groups.forEach(it -> isShare.put(it.id(), it.isShare()));
    coordinators
        .find(isShare.keySet())
        .map(found -> byCoordinator(found, isShare))
        .then(targets -> Async.all(targets.entrySet(), it -> read(it.getKey(), it.getValue())))
        .whenDone(_ -> requests.home().execute(() -> done.accept(results)));
  }

  private Map<Target, List<String>> byCoordinator(
      Map<String, SourceResult<Endpoint>> found, Map<String, Boolean> isShare) {
    var targets = new LinkedHashMap<Target, List<String>>();
    found.forEach((group, coordinator) -> {
      results.put(group, SourceErrors.omitted());
      coordinator
          .map(it -> new Target(it, isShare.getOrDefault(group, false)))
          .handle(
              it -> targets.computeIfAbsent(it, _ -> new ArrayList<>()).add(group),
              reason -> fail(group, reason));
    });
    return targets;
  }

  private Async<Unit> read(Target target, List<String> groups) {
    return SourceRequests.inBatches(
        groups,
        groupsPerRequest,
        batch ->
            requests.ask(target.coordinator(), target.isShare() ? shareQuery(batch) : query(batch)),
        this::fail);
  }

  private void fail(String group, String reason) {
    coordinators.forget(group);
    results.put(group, new SourceResult.Failed<>(reason));
  }

  private void add(String group, SourceResult<Source.GroupOffsets> offsets) {
    offsets.handle(_ -> results.put(group, offsets), reason -> fail(group, reason));
  }

  private SourceRequests.Query<Integer> shareQuery(List<String> batch) {
    var request = new DescribeShareGroupOffsetsRequestData();
    if (maxStateBytes.isPresent()) {
      DeliveryStateField.request(request);
    }
    batch.forEach(id ->
        request
            .groups()
            .add(new DescribeShareGroupOffsetsRequestGroup().setGroupId(id).setTopics(null)));
    return new SourceRequests.Query<>(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        0,
        1,
        _ -> request,
        response -> {
          var unanswered = new HashSet<>(batch);
          for (var group : ((DescribeShareGroupOffsetsResponseData) response.body()).groups()) {
            if (unanswered.remove(group.groupId())) {
              add(group.groupId(), startOffsets(group));
            }
          }
          // A response with states may end before the last group.
          long covered = batch.stream().takeWhile(it -> !unanswered.contains(it)).count();
          return new SourceResult.Ok<>((int) Math.max(1, covered));
        });
  }

  private SourceResult<Source.GroupOffsets> startOffsets(
      DescribeShareGroupOffsetsResponseGroup group) {
    if (group.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(group.errorCode(), PERMISSION);
    }
    var starts = new LinkedHashMap<SourcePartition, CopiedOffset>();
    var lags = new LinkedHashMap<SourcePartition, Long>();
    var states = new LinkedHashMap<SourcePartition, OfferedState>();
    for (var topic : group.topics()) {
      resultBytes += topic.topicName().length() + 2L * OFFSET_BYTES * topic.partitions().size();
      if (resultBytes > MAX_RESULT_BYTES) {
        return SourceErrors.tooMuch("group offsets");
      }
      for (var partition : topic.partitions()) {
        if (partition.errorCode() != WireError.NONE.code()) {
          return SourceErrors.failure(partition.errorCode(), PERMISSION + " and its topics");
        }
        if (partition.partitionIndex() < 0 || !MetadataQuery.isTopicName(topic.topicName())) {
          return SourceErrors.invalid("an invalid partition");
        }
        var id = new SourcePartition(topic.topicName(), partition.partitionIndex());
        starts.put(id, new CopiedOffset(Math.max(-1, partition.startOffset()), ""));
        if (partition.startOffset() >= 0) {
          lags.put(id, Math.max(-1, partition.lag()));
          try {
            maxStateBytes
                .flatMap(max -> DeliveryStateField.of(partition).map(it -> limited(it, max)))
                .ifPresent(it -> states.put(id, it));
          } catch (MalformedData _) {
            return SourceErrors.invalid("an invalid delivery state");
          }
        }
      }
    }
    return new SourceResult.Ok<>(new Source.GroupOffsets(starts, Set.of(), lags, states));
  }

  private OfferedState limited(OfferedState offered, long maxBytes) {
    DeliveryState state = offered.state();
    if (state.sizeBytes() <= maxBytes - stateBytes) {
      stateBytes += state.sizeBytes();
      return offered;
    }
    var start = DeliveryState.at(state.start());
    return new OfferedState(new DeliveryState(start.summary(), List.of(), state.topics()), false);
  }

  /** Version 7 is the first with RequireStable, and version 10 omits the names of topics. */
  private SourceRequests.Query<Integer> query(List<String> batch) {
    return new SourceRequests.Query<>(
        ApiKeys.OFFSET_FETCH, 7, 9, version -> request(batch, version), it -> read(batch, it));
  }

  private OffsetFetchRequestData request(List<String> batch, int version) {
    var request = new OffsetFetchRequestData().setRequireStable(requireStable);
    if (version < FIRST_BATCH_VERSION) {
      var topics =
          indexes.entrySet().stream()
              .map(it ->
                  new OffsetFetchRequestTopic()
                      .setName(it.getKey())
                      .setPartitionIndexes(it.getValue()))
              .toList();
      return request.setGroupId(batch.getFirst()).setTopics(topics.isEmpty() ? null : topics);
    }
    var topics =
        indexes.entrySet().stream()
            .map(it ->
                new OffsetFetchRequestTopics()
                    .setName(it.getKey())
                    .setPartitionIndexes(it.getValue()))
            .toList();
    for (String group : batch) {
      request
          .groups()
          .add(
              new OffsetFetchRequestData.OffsetFetchRequestGroup()
                  .setGroupId(group)
                  .setTopics(topics.isEmpty() ? null : topics));
    }
    return request;
  }

  private SourceResult<Integer> read(List<String> batch, SourceLink.Response response) {
    var body = (OffsetFetchResponseData) response.body();
    boolean batched = response.version() >= FIRST_BATCH_VERSION;
    var unanswered = new HashSet<>(batch);
    for (OffsetFetchResponseGroup group :
        batched ? body.groups() : List.of(asGroup(batch.getFirst(), body))) {
      if (unanswered.remove(group.groupId())) {
        add(group.groupId(), offsets(group));
      }
    }
    return new SourceResult.Ok<>(batched ? batch.size() : 1);
  }

  /** Converts a response of version 7 to the form of the later versions. */
  private static OffsetFetchResponseGroup asGroup(String id, OffsetFetchResponseData response) {
    var group = new OffsetFetchResponseGroup().setGroupId(id).setErrorCode(response.errorCode());
    for (var topic : response.topics()) {
      var converted = new OffsetFetchResponseTopics().setName(topic.name());
      for (var partition : topic.partitions()) {
        converted
            .partitions()
            .add(
                new OffsetFetchResponsePartitions()
                    .setPartitionIndex(partition.partitionIndex())
                    .setCommittedOffset(partition.committedOffset())
                    .setMetadata(partition.metadata())
                    .setErrorCode(partition.errorCode()));
      }
      group.topics().add(converted);
    }
    return group;
  }

  private SourceResult<Source.GroupOffsets> offsets(OffsetFetchResponseGroup group) {
    if (group.errorCode() == WireError.GROUP_ID_NOT_FOUND.code()) {
      return new SourceResult.Ok<>(new Source.GroupOffsets(Map.of(), Set.of()));
    }
    if (group.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(group.errorCode(), PERMISSION);
    }
    var offsets = new LinkedHashMap<SourcePartition, CopiedOffset>();
    var pending = new LinkedHashSet<SourcePartition>();
    for (OffsetFetchResponseTopics topic : group.topics()) {
      if (!MetadataQuery.isTopicName(topic.name())) {
        return SourceErrors.invalid("an invalid topic name");
      }
      for (OffsetFetchResponsePartitions partition : topic.partitions()) {
        boolean unstable = partition.errorCode() == WireError.UNSTABLE_OFFSET_COMMIT.code();
        if (partition.errorCode() != WireError.NONE.code() && !unstable) {
          return SourceErrors.failure(partition.errorCode(), PERMISSION + " and its topics");
        }
        if (partition.partitionIndex() < 0) {
          return SourceErrors.invalid("a negative partition number");
        }
        String metadata = Objects.requireNonNullElse(partition.metadata(), "");
        if (unstable || partition.committedOffset() >= 0) {
          resultBytes += (long) OFFSET_BYTES + topic.name().length() + metadata.length();
        }
        if (resultBytes > MAX_RESULT_BYTES) {
          return SourceErrors.tooMuch("group offsets");
        }
        var id = new SourcePartition(topic.name(), partition.partitionIndex());
        if (unstable) {
          pending.add(id);
        } else if (partition.committedOffset() >= 0) {
          offsets.put(
              id,
              new CopiedOffset(partition.committedOffset(), metadata.isEmpty() ? "" : metadata));
        }
      }
    }
    return new SourceResult.Ok<>(new Source.GroupOffsets(offsets, pending));
  }
}
