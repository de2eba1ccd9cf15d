package io.dure.group.streams;

import io.dure.base.Endpoint;
import io.dure.base.HeapSize;
import io.dure.group.consumer.ConsumerSize;
import io.dure.group.member.AssignmentSize;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.group.streams.Topology.Subtopology;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Estimates the heap usage of a streams group.
 *
 * <p>The members take about 1,200 bytes per group and 1,500 per member, 500 for each subtopology of
 * a member, 200 per active or standby task, and the topology.
 */
final class StreamsSize {
  /** The size of a group's tables. */
  static final int GROUP_BYTES = 1_200;

  /** The size of a member with its deadlines and empty assignments. */
  private static final int MEMBER_BYTES = 900;

  /** The size of a subtopology's lists, and of its entries in the layout. */
  private static final int SUBTOPOLOGY_BYTES = 400;

  /** The size of a topic's entries in the layout and in the group's tables. */
  private static final int TOPIC_BYTES = 160;

  private static final int ENTRY_BYTES = 48;

  /** The size of a task with an offset, or with its list of holders. */
  static final int TASK_BYTES = 112;

  private StreamsSize() {}

  static long ofMember(String groupId, String memberId, MemberDetails details) {
    // Several tables are keyed by member ID, and each key comes from a different request or record.
    return MEMBER_BYTES
        + 3 * (ConsumerSize.ofKey(groupId) + HeapSize.of(memberId))
        + Stream.of(
                details.clientId(),
                details.clientHost(),
                details.processId(),
                details.instanceId().orElse(""),
                details.rackId().orElse(""),
                details.endpoint().map(Endpoint::host).orElse(""))
            .mapToLong(HeapSize::of)
            .sum()
        + ofEntries(details.tags())
        + details.shutdown().map(it -> ofEntries(it.toTags())).orElse(0L);
  }

  static long ofEntries(Map<String, String> entries) {
    return entries.entrySet().stream()
        .mapToLong(it -> ENTRY_BYTES + HeapSize.of(it.getKey()) + HeapSize.of(it.getValue()))
        .sum();
  }

  static long ofTopology(Topology topology) {
    long bytes = 0;
    for (Subtopology each : topology.subtopologies()) {
      bytes += SUBTOPOLOGY_BYTES + HeapSize.of(each.id());
      bytes +=
          Stream.concat(each.sources().stream(), each.sinks().stream())
              .mapToLong(it -> TOPIC_BYTES + HeapSize.of(it))
              .sum();
      bytes +=
          Stream.concat(each.changelogs().stream(), each.repartitions().stream())
              .mapToLong(StreamsSize::ofTopic)
              .sum();
      bytes +=
          each.copartitionings().stream()
              .mapToLong(it -> ENTRY_BYTES * (2L + it.sources().size() + it.repartitions().size()))
              .sum();
    }
    return bytes;
  }

  private static long ofTopic(InternalTopic topic) {
    return 2L * TOPIC_BYTES + HeapSize.of(topic.name()) + ofEntries(topic.configs());
  }

  static long ofState(LocalState state) {
    return (long) TASK_BYTES * (state.offsets().size() + state.endOffsets().size());
  }

  /**
   * Returns by how much the next assignment can grow if the group has this many members. It adds
   * the tasks that are not assigned yet, and an entry for each subtopology of each new member.
   */
  static long ofNextAssignment(StreamsGroup group, TopologyLayout layout, long members) {
    long tasks = layout.taskCount();
    if (tasks == 0 || tasks > TopologyLayout.MAX_TASKS) {
      return 0;
    }
    long copies = Math.max(Math.ceilDiv(group.targetTasks(), tasks), 1);
    long roles = Math.min(copies, TaskKey.Role.values().length);
    long assigned = group.targetTasks() == 0 ? 0 : group.targets().size();
    long bytes = ofTasks(0, Math.max(tasks - group.targetTasks(), 0));
    for (int width : layout.tasks().values()) {
      long keys = Math.min(members * roles, width * copies) - assigned * roles;
      bytes += Math.max(keys, 0) * (ofTasks(1, 0) + 3L * width / Byte.SIZE);
    }
    return bytes;
  }

  /** Returns the size of tasks that make up {@code keys} entries in member assignments. */
  static long ofTasks(long keys, long tasks) {
    return AssignmentSize.of(keys, tasks) + tasks * TASK_BYTES;
  }
}
