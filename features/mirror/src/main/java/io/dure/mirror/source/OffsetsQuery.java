package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceResult;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** One lookup of offsets at the leaders of a source. Confined to the home event loop. */
final class OffsetsQuery {
  private static final int PARTITIONS_PER_REQUEST = 2_000;
  private static final long LATEST = -1;
  private static final long EARLIEST = -2;
  private static final String NO_LEADER = "the partition has no leader on the source";
  private static final String NO_TOPIC = "the source has deleted the topic, or denies access to it";

  private final SourceRequests requests;
  private final SourceMetadata metadata;
  private final Source.Boundary boundary;
  private final Map<SourcePartition, SourceResult<Long>> results = new LinkedHashMap<>();

  OffsetsQuery(SourceRequests requests, SourceMetadata metadata, Source.Boundary boundary) {
    this.requests = requests;
    this.metadata = metadata;
    this.boundary = boundary;
  }

  void run(
      Collection<SourcePartition> partitions,
      Consumer<Map<SourcePartition, SourceResult<Long>>> done) {
    partitions.forEach(
        it -> fail(it, metadata.topics().containsKey(it.topic()) ? NO_LEADER : NO_TOPIC));
    var byLeader = metadata.byLeader(results.keySet());
    byLeader.values().forEach(led -> led.forEach(it -> results.put(it, SourceErrors.omitted())));
    Async.all(byLeader.entrySet(), it -> ask(it.getKey(), it.getValue()))
        .whenDone(_ -> requests.home().execute(() -> done.accept(results)));
  }

  private Async<Unit> ask(Endpoint leader, List<SourcePartition> partitions) {
    return SourceRequests.inBatches(
        partitions,
        PARTITIONS_PER_REQUEST,
        batch -> requests.ask(leader, query(batch)),
        this::fail);
  }

  private void fail(SourcePartition partition, String reason) {
    results.put(partition, new SourceResult.Failed<>(reason));
  }

  private SourceRequests.Query<Integer> query(List<SourcePartition> batch) {
    var topics = new LinkedHashMap<String, ListOffsetsTopic>();
    for (SourcePartition partition : batch) {
      topics
          .computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(
              new ListOffsetsPartition()
                  .setPartitionIndex(partition.index())
                  .setCurrentLeaderEpoch(metadata.leader(partition).orElseThrow().epoch())
                  .setTimestamp(boundary == Source.Boundary.LOG_START ? EARLIEST : LATEST));
    }
    var request =
        new ListOffsetsRequestData()
            .setReplicaId(-1)
            .setIsolationLevel((byte) (boundary == Source.Boundary.LAST_STABLE ? 1 : 0))
            .setTimeoutMs(requests.timeoutMs())
            .setTopics(List.copyOf(topics.values()));
    // From version 5, a new leader reports an error instead of a high watermark that is too low.
    return new SourceRequests.Query<>(
        ApiKeys.LIST_OFFSETS,
        5,
        11,
        _ -> request,
        it -> read(batch, (ListOffsetsResponseData) it.body()));
  }

  private SourceResult<Integer> read(
      List<SourcePartition> batch, ListOffsetsResponseData response) {
    var unanswered = new HashSet<>(batch);
    for (var topic : response.topics()) {
      for (var answer : topic.partitions()) {
        var partition = new SourcePartition(topic.name(), answer.partitionIndex());
        if (unanswered.remove(partition)) {
          results.put(partition, offset(answer));
        }
      }
    }
    return new SourceResult.Ok<>(batch.size());
  }

  private static SourceResult<Long> offset(
      ListOffsetsResponseData.ListOffsetsPartitionResponse answer) {
    if (answer.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(answer.errorCode(), "READ on the topic");
    }
    return answer.offset() < 0
        ? SourceErrors.invalid("a negative offset")
        : new SourceResult.Ok<>(answer.offset());
  }
}
