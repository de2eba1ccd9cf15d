package io.dure.console.api;

import io.dure.console.node.GroupLag;
import io.dure.console.node.GroupLag.Lag;
import io.dure.console.node.GroupLag.Uncommitted;
import io.dure.console.node.GroupReader.Group;
import io.dure.console.node.GroupReader.Member;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The members of a group, and its partitions in the topics that a user may describe.
 *
 * @param lags sorted by topic and partition
 * @param owners the member to which each partition is assigned
 */
record GroupProgress(
    List<Lag> lags,
    List<Uncommitted> uncommitted,
    List<Member> members,
    Map<TopicPartition, Member> owners) {
  static GroupProgress of(Group group, GroupLag lag, Predicate<String> visible) {
    List<Member> members = lag.members(group);
    Map<TopicPartition, Member> owners = new HashMap<>();
    for (Member member : members) {
      for (var topic : member.partitions().entrySet()) {
        for (int partition : topic.getValue()) {
          owners.put(new TopicPartition(topic.getKey(), partition), member);
        }
      }
    }
    return new GroupProgress(
        lag.of(group).stream()
            .filter(each -> visible.test(each.topic()))
            .sorted(Comparator.comparing(Lag::topic).thenComparingInt(Lag::partition))
            .toList(),
        lag.uncommitted(group).stream().filter(each -> visible.test(each.topic())).toList(),
        members,
        owners);
  }

  List<String> topics() {
    return Stream.concat(
            lags.stream().map(Lag::topic), uncommitted.stream().map(Uncommitted::topic))
        .distinct()
        .toList();
  }

  /** Returns the total lag of the partitions whose lag is known. */
  long records() {
    return lags.stream().mapToLong(Lag::records).filter(records -> records > 0).sum();
  }

  /**
   * Returns the number of partitions whose lag is unknown. A partition that has never had a record
   * has no lag.
   */
  long unmeasured() {
    return lags.stream().filter(each -> each.records() < 0).count()
        + uncommitted.stream().filter(each -> each.end() != 0).count();
  }

  boolean isAssigned(Lag lag) {
    return owners.containsKey(new TopicPartition(lag.topic(), lag.partition()));
  }
}
