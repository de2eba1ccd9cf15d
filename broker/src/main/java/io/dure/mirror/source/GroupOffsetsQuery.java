package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.broker.request.CompletionCounter;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;

/** One read of the committed offsets of a source's groups. Confined to the home event loop. */
final class GroupOffsetsQuery {
  /** Small, because one group can have offsets for thousands of partitions. */
  private static final int GROUPS_PER_REQUEST = 20;

  private static final int FIRST_BATCH_VERSION = 8;
  private static final int MAX_RESULT_BYTES = 64 << 20;
  private static final int OFFSET_BYTES = 120;
  private static final String PERMISSION = "DESCRIBE on the group";

  private final SourceRequests requests;
  private final SourceCoordinators coordinators;
  private final Map<String, SourceResult<Source.GroupOffsets>> results = new LinkedHashMap<>();
  private long resultBytes;

  GroupOffsetsQuery(SourceRequests requests, SourceCoordinators coordinators) {
    this.requests = requests;
    this.coordinators = coordinators;
  }

  void run(
      Collection<String> groups, Consumer<Map<String, SourceResult<Source.GroupOffsets>>> done) {
    coordinators.find(
        groups,
        found -> {
          var byCoordinator = new LinkedHashMap<Endpoint, List<String>>();
          found.forEach((group, coordinator) -> {
            results.put(group, SourceErrors.omitted());
            coordinator.handle(
                it -> byCoordinator.computeIfAbsent(it, _ -> new ArrayList<>()).add(group),
                reason -> fail(group, reason));
          });
          var parts = new CompletionCounter(() -> done.accept(results));
          byCoordinator.forEach((coordinator, its) ->
              Batches.send(
                  its,
                  GROUPS_PER_REQUEST,
                  (batch, sent) -> requests.ask(coordinator, query(batch), sent),
                  this::fail,
                  parts));
          parts.close();
        });
  }

  private void fail(String group, String reason) {
    coordinators.forget(group);
    results.put(group, new SourceResult.Failed<>(reason));
  }

  /** Version 7 is the first with RequireStable, and version 10 omits the names of topics. */
  private SourceRequests.Query<Integer> query(List<String> batch) {
    return new SourceRequests.Query<>(
        ApiKeys.OFFSET_FETCH, 7, 9, version -> request(batch, version), it -> read(batch, it));
  }

  private static OffsetFetchRequestData request(List<String> batch, int version) {
    var request = new OffsetFetchRequestData().setRequireStable(true);
    if (version < FIRST_BATCH_VERSION) {
      return request.setGroupId(batch.getFirst()).setTopics(null);
    }
    for (String group : batch) {
      request
          .groups()
          .add(
              new OffsetFetchRequestData.OffsetFetchRequestGroup()
                  .setGroupId(group)
                  .setTopics(null));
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
        SourceResult<Source.GroupOffsets> offsets = offsets(group);
        offsets.handle(
            _ -> results.put(group.groupId(), offsets), reason -> fail(group.groupId(), reason));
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
      resultBytes += topic.name().length();
      for (OffsetFetchResponsePartitions partition : topic.partitions()) {
        boolean unstable = partition.errorCode() == WireError.UNSTABLE_OFFSET_COMMIT.code();
        if (partition.errorCode() != WireError.NONE.code() && !unstable) {
          return SourceErrors.failure(partition.errorCode(), PERMISSION + " and its topics");
        }
        if (partition.partitionIndex() < 0) {
          return SourceErrors.invalid("a negative partition number");
        }
        String metadata = Objects.requireNonNullElse(partition.metadata(), "");
        resultBytes += (long) OFFSET_BYTES + metadata.length();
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
