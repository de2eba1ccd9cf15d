package io.dure.broker.audit;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;

/**
 * Describes changes of groups and their offsets; see {@link Changes}. An entry for a part of a
 * group has the first 300 characters of the group's ID, which one request could otherwise repeat in
 * thousands of entries.
 */
public final class GroupChanges {
  private GroupChanges() {}

  public static void deleted(
      Entries entries, DeleteGroupsRequestData request, DeleteGroupsResponseData response) {
    for (var group : response.results()) {
      entries.add(group.errorCode(), "deleted group %s", group.groupId());
    }
  }

  public static void offsetsDeleted(
      Entries entries, OffsetDeleteRequestData request, OffsetDeleteResponseData response) {
    String format = "deleted the offset of group %.300s for %s-%d";
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        short error = response.errorCode() == 0 ? each.errorCode() : response.errorCode();
        entries.add(error, format, request.groupId(), topic.name(), each.partitionIndex());
      }
    }
  }

  public static void shareOffsetsDeleted(
      Entries entries,
      DeleteShareGroupOffsetsRequestData request,
      DeleteShareGroupOffsetsResponseData response) {
    String format = "deleted the offsets of share group %.300s for topic %s";
    for (var topic : response.responses()) {
      entries.add(topic.errorCode(), format, request.groupId(), topic.topicName());
    }
  }

  /** Adds one entry for each topic. The response lists topics and partitions in request order. */
  public static void shareOffsetsReset(
      Entries entries,
      AlterShareGroupOffsetsRequestData request,
      AlterShareGroupOffsetsResponseData response) {
    String format = "set the offsets of share group %.300s for topic %s to %s";
    var requested = request.topics().iterator();
    for (var topic : response.responses()) {
      var partitions = requested.next().partitions().iterator();
      Map<Short, Map<Integer, Long>> byError = new TreeMap<>();
      for (var each : topic.partitions()) {
        byError
            .computeIfAbsent(each.errorCode(), _ -> new TreeMap<>())
            .put(each.partitionIndex(), partitions.next().startOffset());
      }
      byError.forEach(
          (error, set) -> entries.add(error, format, request.groupId(), topic.topicName(), set));
    }
  }
}
