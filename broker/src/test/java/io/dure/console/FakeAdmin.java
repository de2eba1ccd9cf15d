package io.dure.console;

import io.dure.base.NodeId;
import io.dure.console.node.ClusterClient.Committed;
import io.dure.console.node.ClusterClient.Group;
import io.dure.console.node.GroupAdmin;
import io.dure.console.node.TopicAdmin;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The administrative requests of a {@link FakeNode}. A partition has offsets 10 to 99 by default,
 * and the timestamp of a record is its offset in seconds.
 */
public final class FakeAdmin implements TopicAdmin, GroupAdmin {
  /** The offsets of groups that do not use {@link FakeNode#committed}. */
  public final Map<String, List<Committed>> offsetsByGroup = new ConcurrentHashMap<>();

  /** The end offset of each partition, by topic. A negative value means that it is unavailable. */
  public final Map<String, Long> ends = new ConcurrentHashMap<>();

  /** The number of offset lookups and offset fetches. */
  public final AtomicInteger reads = new AtomicInteger();

  private final FakeNode node;

  FakeAdmin(FakeNode node) {
    this.node = node;
  }

  @Override
  public Map<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions, long timestampMs) {
    reads.incrementAndGet();
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (TopicPartition each : partitions) {
      long end = ends.getOrDefault(each.topic(), 100L);
      long found = Math.max(10, timestampMs / 1_000);
      if (end >= 0) {
        offsets.put(each, timestampMs == LATEST ? end : found < end ? found : -1);
      }
    }
    return offsets;
  }

  @Override
  public void configure(String topic, String key, Optional<String> value) {
    node.operations.add("configure " + topic + " " + key + " " + value.orElse("unset"));
  }

  @Override
  public void addPartitions(String topic, int count) {
    node.operations.add("grow " + topic + " " + count);
  }

  @Override
  public void deleteRecords(Map<TopicPartition, Long> offsets) {
    offsets.forEach((each, offset) ->
        node.operations.add("truncate " + each.topic() + "-" + each.partition() + " " + offset));
  }

  @Override
  public void reassign(TopicPartition partition, List<NodeId> replicas) {
    node.operations.add(
        "reassign " + partition.partition() + " " + replicas.stream().map(NodeId::value).toList());
  }

  @Override
  public Map<String, List<Committed>> committed(NodeId coordinator, List<String> groups) {
    reads.incrementAndGet();
    Map<String, List<Committed>> committed = new HashMap<>();
    groups.forEach(id -> committed.put(id, offsetsByGroup.getOrDefault(id, node.committed)));
    return committed;
  }

  @Override
  public void commit(Group group, Map<TopicPartition, Long> offsets) {
    List<Committed> all = without(group, offsets.keySet());
    offsets.forEach((it, offset) -> all.add(new Committed(it.topic(), it.partition(), offset)));
    offsetsByGroup.put(group.id(), all);
  }

  @Override
  public void deleteOffsets(Group group, Collection<TopicPartition> partitions) {
    offsetsByGroup.put(group.id(), without(group, partitions));
  }

  private List<Committed> without(Group group, Collection<TopicPartition> partitions) {
    List<Committed> remaining = new ArrayList<>(node.committed(group));
    remaining.removeIf(each -> partitions.contains(each.topicPartition()));
    return remaining;
  }

  @Override
  public void delete(Group group) {
    node.operations.add("delete group " + group.id());
  }
}
