package io.dure.cli.topic;

import io.dure.cli.client.DescribedGroup;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.PartitionStats;
import io.dure.cli.terminal.TerminalOutput;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * The consumer and streams groups that have committed offsets or assigned partitions in each topic.
 * Omits the groups that the user may not describe or whose coordinator does not respond.
 */
public final class TopicGroups {
  /**
   * @param lag the sum over the partitions with known offsets; empty if there are none
   */
  public record Group(String id, Optional<Long> lag) {}

  /** The lag by topic and group. */
  private final Map<String, SortedMap<String, Optional<Long>>> lags = new HashMap<>();

  public List<Group> of(String topic) {
    return lags.getOrDefault(topic, new TreeMap<>()).entrySet().stream()
        .map(each -> new Group(each.getKey(), each.getValue()))
        .toList();
  }

  public static TopicGroups read(
      Admin admin,
      Collection<GroupListing> listed,
      Map<TopicPartition, PartitionStats> stats,
      int timeoutMs)
      throws InterruptedException {
    var groups = new TopicGroups();
    List<String> ids = DescribedGroup.ids(listed);
    if (ids.isEmpty()) {
      return groups;
    }
    var committed =
        admin.listConsumerGroupOffsets(
            ids.stream()
                .collect(Collectors.toMap(id -> id, _ -> new ListConsumerGroupOffsetsSpec())),
            new ListConsumerGroupOffsetsOptions().timeoutMs(timeoutMs));
    for (DescribedGroup group : DescribedGroup.read(admin, ids, timeoutMs).found().values()) {
      group.members().stream()
          .flatMap(member -> member.partitions().stream())
          .forEach(partition -> groups.add(partition, group.id(), Optional.empty()));
    }
    for (String id : ids) {
      OptionalDetails.await(committed.partitionsToOffsetAndMetadata(id))
          .orElse(Map.of())
          .forEach((partition, offset) -> {
            if (offset != null) {
              Optional<Long> end = stats.getOrDefault(partition, PartitionStats.UNKNOWN).end();
              groups.add(partition, id, end.map(it -> Math.max(0, it - offset.offset())));
            }
          });
    }
    return groups;
  }

  /** Like {@link #read}, but for the share groups that have start offsets. */
  public static TopicGroups readQueues(Admin admin, Collection<GroupListing> listed, int timeoutMs)
      throws InterruptedException {
    var queues = new TopicGroups();
    List<String> ids =
        listed.stream()
            .filter(it -> it.type().equals(Optional.of(GroupType.SHARE)))
            .map(GroupListing::groupId)
            .toList();
    if (ids.isEmpty()) {
      return queues;
    }
    var offsets =
        admin.listShareGroupOffsets(
            ids.stream().collect(Collectors.toMap(id -> id, _ -> new ListShareGroupOffsetsSpec())),
            new ListShareGroupOffsetsOptions().timeoutMs(timeoutMs));
    for (String id : ids) {
      OptionalDetails.await(offsets.partitionsToOffsetInfo(id))
          .orElse(Map.of())
          .forEach((partition, offset) -> {
            if (offset != null) {
              queues.add(partition, id, offset.lag());
            }
          });
    }
    return queues;
  }

  private void add(TopicPartition partition, String group, Optional<Long> lag) {
    lags.computeIfAbsent(partition.topic(), _ -> new TreeMap<>())
        .merge(group, lag, (sum, more) -> more.map(it -> it + sum.orElse(0L)).or(() -> sum));
  }

  /** Lists the groups of all types, with a warning if some may be missing. */
  public static Collection<GroupListing> list(Admin admin, int timeoutMs)
      throws InterruptedException {
    var listed = admin.listGroups(new ListGroupsOptions().timeoutMs(timeoutMs));
    if (OptionalDetails.await(listed.all()).isEmpty()) {
      TerminalOutput.standardError()
          .line("warning: some groups and queues may be missing, because they could not be listed");
    }
    return OptionalDetails.await(listed.valid()).orElse(List.of());
  }
}
