package io.dure.broker.audit;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Describes deletions of groups and offsets, and offset resets. */
final class GroupChanges {
  private GroupChanges() {}

  static void add(Entries entries, ApiMessage request, ApiMessage response) {
    switch (response) {
      case DeleteGroupsResponseData deleted -> {
        for (var group : deleted.results()) {
          entries.add(group.errorCode(), "deleted group " + group.groupId());
        }
      }
      case OffsetDeleteResponseData deleted -> {
        String group = ((OffsetDeleteRequestData) request).groupId();
        for (var topic : deleted.topics()) {
          for (var each : topic.partitions()) {
            entries.add(
                deleted.errorCode() == 0 ? each.errorCode() : deleted.errorCode(),
                "deleted the offset of group %s for %s-%d"
                    .formatted(group, topic.name(), each.partitionIndex()));
          }
        }
      }
      case OffsetCommitResponseData committed ->
          reset(entries, (OffsetCommitRequestData) request, committed);
      case AlterShareGroupOffsetsResponseData altered ->
          reset(entries, (AlterShareGroupOffsetsRequestData) request, altered);
      case DeleteShareGroupOffsetsResponseData deleted -> {
        String group = ((DeleteShareGroupOffsetsRequestData) request).groupId();
        for (var topic : deleted.responses()) {
          entries.add(
              topic.errorCode(),
              "deleted the offsets of share group %s for topic %s"
                  .formatted(group, topic.topicName()));
        }
      }
      default -> {}
    }
  }

  /** Adds one entry for each topic. A request identifies its topics either by name or by ID. */
  private static void reset(
      Entries entries, OffsetCommitRequestData request, OffsetCommitResponseData response) {
    Map<String, Map<Integer, Long>> requested = new HashMap<>();
    for (var topic : request.topics()) {
      Map<Integer, Long> offsets =
          requested.computeIfAbsent(key(topic.name(), topic.topicId()), _ -> new HashMap<>());
      topic.partitions().forEach(it -> offsets.put(it.partitionIndex(), it.committedOffset()));
    }
    for (var topic : response.topics()) {
      String key = key(topic.name(), topic.topicId());
      Map<Integer, Long> offsets = requested.getOrDefault(key, Map.of());
      Map<Short, Map<Integer, Long>> byError = new TreeMap<>();
      for (var each : topic.partitions()) {
        byError
            .computeIfAbsent(each.errorCode(), _ -> new TreeMap<>())
            .put(each.partitionIndex(), offsets.getOrDefault(each.partitionIndex(), -1L));
      }
      String name = topic.name().isEmpty() ? "with ID " + key : topic.name();
      byError.forEach((error, set) ->
          entries.add(
              error,
              "set the offsets of group %s for topic %s to %s"
                  .formatted(request.groupId(), name, set)));
    }
  }

  /** Adds one entry for each topic. The response lists topics and partitions in request order. */
  private static void reset(
      Entries entries,
      AlterShareGroupOffsetsRequestData request,
      AlterShareGroupOffsetsResponseData response) {
    var requested = request.topics().iterator();
    for (var topic : response.responses()) {
      var partitions = requested.next().partitions().iterator();
      Map<Short, Map<Integer, Long>> byError = new TreeMap<>();
      for (var each : topic.partitions()) {
        byError
            .computeIfAbsent(each.errorCode(), _ -> new TreeMap<>())
            .put(each.partitionIndex(), partitions.next().startOffset());
      }
      byError.forEach((error, set) ->
          entries.add(
              error,
              "set the offsets of share group %s for topic %s to %s"
                  .formatted(request.groupId(), topic.topicName(), set)));
    }
  }

  private static String key(String name, Uuid id) {
    return id.equals(Uuid.ZERO_UUID) ? name : id.toString();
  }
}
