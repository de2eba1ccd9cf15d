package io.dure.broker.fetch;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;

/**
 * ListOffsets (API key 2): returns the earliest or latest offset of a partition, or the offset of
 * the first record with a given timestamp.
 *
 * <p>The latest offset is the high watermark or, for read_committed consumers, the last stable
 * offset, which also bounds their timestamp searches. Followers do not use this API.
 */
public final class ListOffsetsHandler
    implements Handler<ListOffsetsRequestData, ListOffsetsResponseData> {
  static final long LATEST = -1;
  static final long EARLIEST = -2;
  static final long MAX_TIMESTAMP = -3;
  static final long EARLIEST_LOCAL = -4;
  static final long LATEST_TIERED = -5;
  static final long EARLIEST_PENDING_UPLOAD = -6;

  /** The first API version that supports each special timestamp. */
  private static final Map<Long, Integer> MIN_VERSIONS =
      Map.of(
          LATEST, 0,
          EARLIEST, 0,
          MAX_TIMESTAMP, 7,
          EARLIEST_LOCAL, 8,
          LATEST_TIERED, 9,
          EARLIEST_PENDING_UPLOAD, 11);

  private final Cluster cluster;
  private final Partitions partitions;

  public ListOffsetsHandler(Cluster cluster, Partitions partitions) {
    this.cluster = cluster;
    this.partitions = partitions;
  }

  @Override
  public void handle(
      ListOffsetsRequestData request,
      RequestContext context,
      Reply<ListOffsetsResponseData> reply) {
    ClusterImage image = cluster.image();
    Isolation isolation = FetchHandler.isolation(request.isolationLevel());
    var response = new ListOffsetsResponseData();
    var lane = new ReadLane();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    Set<String> seen = new HashSet<>();
    Set<String> duplicates = new HashSet<>();
    for (ListOffsetsTopic topic : request.topics()) {
      for (ListOffsetsPartition partition : topic.partitions()) {
        String name = topic.name() + "-" + partition.partitionIndex();
        if (!seen.add(name)) {
          duplicates.add(name);
        }
      }
    }
    for (ListOffsetsTopic topic : request.topics()) {
      var of = new ListOffsetsTopicResponse().setName(topic.name());
      response.topics().add(of);
      if (!context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
        topic.partitions().forEach(partition -> of.partitions().add(forbidden(partition)));
        continue;
      }
      Optional<TopicImage> found = image.topic(topic.name());
      for (ListOffsetsPartition partition : topic.partitions()) {
        String name = topic.name() + "-" + partition.partitionIndex();
        if (duplicates.contains(name) && !seen.remove(name)) {
          continue; // a duplicate is reported once
        }
        var into = new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
        of.partitions().add(into);
        if (duplicates.contains(name)) {
          into.setErrorCode(WireError.INVALID_REQUEST.code());
        } else {
          locate(found, partition, isolation, context, lane, into, completionCounter);
        }
      }
    }
    completionCounter.close();
  }

  private static ListOffsetsPartitionResponse forbidden(ListOffsetsPartition requested) {
    return new ListOffsetsPartitionResponse()
        .setPartitionIndex(requested.partitionIndex())
        .setErrorCode(WireError.TOPIC_AUTHORIZATION_FAILED.code());
  }

  private void locate(
      Optional<TopicImage> topic,
      ListOffsetsPartition requested,
      Isolation isolation,
      RequestContext context,
      ReadLane lane,
      ListOffsetsPartitionResponse into,
      CompletionCounter completionCounter) {
    int index = requested.partitionIndex();
    if (topic.isEmpty() || index < 0 || index >= topic.get().partitions().size()) {
      into.setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
      return;
    }
    long timestamp = requested.timestamp();
    if (timestamp < 0
        && MIN_VERSIONS.getOrDefault(timestamp, Integer.MAX_VALUE) > context.version()) {
      into.setErrorCode(WireError.UNSUPPORTED_VERSION.code());
      return;
    }
    completionCounter.open();
    partitions.locate(
        new PartitionId(topic.get().id(), index),
        toLocate(timestamp, isolation),
        requested.currentLeaderEpoch(),
        lane,
        context.loop(),
        outcome -> {
          fill(into, outcome, timestamp, context.version());
          completionCounter.close();
        });
  }

  private static Locate toLocate(long timestamp, Isolation isolation) {
    if (timestamp == LATEST) {
      return new Locate.Latest(isolation);
    }
    if (timestamp == EARLIEST || timestamp == EARLIEST_LOCAL) {
      return timestamp == EARLIEST ? new Locate.Earliest() : new Locate.EarliestLocal();
    }
    if (timestamp == LATEST_TIERED || timestamp == EARLIEST_PENDING_UPLOAD) {
      return new Locate.Uploaded(timestamp == LATEST_TIERED);
    }
    return timestamp == MAX_TIMESTAMP
        ? new Locate.MaxTimestamp(isolation)
        : new Locate.AtTime(timestamp, isolation);
  }

  private static void fill(
      ListOffsetsPartitionResponse into, LocateOutcome outcome, long requested, short version) {
    switch (outcome) {
      case LocateOutcome.Found f -> {
        boolean ofRecord = requested >= 0 || requested == MAX_TIMESTAMP;
        into.setOffset(f.offset()).setTimestamp(ofRecord ? f.timestampMs() : -1);
        if (version >= 4) {
          into.setLeaderEpoch(f.epoch());
        }
      }
      case LocateOutcome.Rejected r -> {
        boolean unknownToClient = r.error() == WireError.OFFSET_NOT_AVAILABLE && version < 5;
        into.setErrorCode((unknownToClient ? WireError.LEADER_NOT_AVAILABLE : r.error()).code());
      }
    }
  }
}
