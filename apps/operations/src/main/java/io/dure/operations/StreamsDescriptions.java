package io.dure.operations;

import static java.util.stream.Collectors.toMap;

import io.dure.admin.StreamsDescription;
import io.dure.admin.StreamsDescription.Standby;
import io.dure.admin.StreamsDescription.Subtopology;
import io.dure.admin.StreamsDescription.Task;
import io.dure.metadata.ClusterImage;
import io.dure.model.ShutdownRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;

/** Converts the response to StreamsGroupDescribe. */
final class StreamsDescriptions {
  private StreamsDescriptions() {}

  static StreamsDescription of(DescribedGroup group, ClusterImage image) {
    Map<String, Subtopology> subtopologies = new TreeMap<>();
    for (var it : group.topology().subtopologies()) {
      subtopologies.put(
          it.subtopologyId(),
          new Subtopology(
              it.sourceTopics(),
              counts(it.repartitionSourceTopics()),
              counts(it.stateChangelogTopics())));
    }
    Map<String, Integer> existing = new HashMap<>();
    subtopologies.values().stream()
        .flatMap(Subtopology::topics)
        .flatMap(name -> image.topic(name).stream())
        .forEach(topic -> existing.put(topic.name(), topic.partitions().size()));
    var members = group.members().stream().map(StreamsDescriptions::member).toList();
    return new StreamsDescription(group.groupState(), subtopologies, members, existing);
  }

  private static Map<String, Integer> counts(List<TopicInfo> topics) {
    return topics.stream().collect(toMap(TopicInfo::name, TopicInfo::partitions, Math::max));
  }

  private static StreamsDescription.Member member(StreamsGroupDescribeResponseData.Member member) {
    Map<Task, Long> offsets = offsets(member.taskOffsets());
    Map<Task, Long> ends = offsets(member.taskEndOffsets());
    Map<String, String> tags = new HashMap<>();
    member.clientTags().forEach(it -> tags.put(it.key(), it.value()));
    return new StreamsDescription.Member(
        member.memberId(),
        member.clientId(),
        member.clientHost(),
        member.processId(),
        Optional.ofNullable(member.userEndpoint()).map(it -> it.host() + ":" + it.port()),
        tasks(member.assignment().activeTasks()).toList(),
        tasks(member.assignment().standbyTasks()).map(it -> Standby.of(it, offsets, ends)).toList(),
        member.memberEpoch() < 0,
        ShutdownRequest.in(tags));
  }

  private static Stream<Task> tasks(List<TaskIds> tasks) {
    return tasks.stream().flatMap(it -> Task.of(it.subtopologyId(), it.partitions()));
  }

  private static Map<Task, Long> offsets(List<TaskOffset> offsets) {
    return offsets.stream()
        .collect(toMap(it -> new Task(it.subtopologyId(), it.partition()), TaskOffset::offset));
  }
}
