package io.dure.operations;

import io.dure.admin.LagDiagnosis;
import io.dure.model.LagPoint;
import io.dure.operations.GroupLag.Lag;
import io.dure.operations.GroupLag.Uncommitted;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.GroupReader.Member;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The members of a group, and its partitions in the topics that a user may describe.
 *
 * @param lags sorted by topic and partition
 * @param owners the member to which each partition is assigned
 * @param hidden the number of partitions with an offset in the topics that the user may not
 *     describe
 * @param isShuttingDown whether a request to shut down applies to members of a streams group
 */
public record GroupProgress(
    List<Lag> lags,
    List<Uncommitted> uncommitted,
    List<Member> members,
    Map<TopicPartition, Member> owners,
    long hidden,
    boolean isShuttingDown) {
  /**
   * @param selected the topics of interest
   * @param describable the topics that the user may describe
   */
  public static GroupProgress of(
      Group group, GroupLag lag, Predicate<String> selected, Predicate<String> describable) {
    Predicate<String> visible = selected.and(describable);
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
        owners,
        lag.of(group).stream().map(Lag::topic).filter(selected.and(describable.negate())).count(),
        lag.streams(group).filter(it -> !it.shutdowns().isEmpty()).isPresent());
  }

  public List<String> topics() {
    return Stream.concat(
            lags.stream().map(Lag::topic), uncommitted.stream().map(Uncommitted::topic))
        .distinct()
        .toList();
  }

  /** Returns the total lag of the partitions whose lag is known. */
  public long records() {
    return lags.stream().mapToLong(Lag::records).filter(records -> records > 0).sum();
  }

  /**
   * Returns the number of partitions whose lag is unknown. A partition that has never had a record
   * has no lag.
   */
  public long unmeasured() {
    return hidden
        + lags.stream().filter(each -> each.records() < 0).count()
        + uncommitted.stream().filter(each -> each.end() != 0).count();
  }

  /** Returns the number of partitions whose time lag is unknown. */
  public long untimed() {
    return unmeasured() + lags.stream().filter(it -> it.records() > 0 && it.seconds() < 0).count();
  }

  /** Returns the number of records that were deleted before the group consumed them. */
  public long deleted() {
    return lags.stream().mapToLong(Lag::deleted).sum();
  }

  /** Adds what the monitor has observed over time. */
  public LagDiagnosis.Facts facts(Group group, LagMonitor monitor, long nowMs) {
    var trend = new ArrayList<>(monitor.history().of(group.id(), Set.copyOf(topics())::contains));
    if (!trend.isEmpty() && lags.stream().allMatch(each -> each.records() >= 0)) {
      trend.add(new LagPoint(nowMs, records()));
    }
    var partitions =
        lags.stream()
            .map(it ->
                new LagDiagnosis.Lag(
                    it.topic(),
                    it.partition(),
                    it.records(),
                    owners.containsKey(new TopicPartition(it.topic(), it.partition())),
                    monitor.waitingMs(
                        group.id(), new Committed(it.topic(), it.partition(), it.committed())),
                    (long) (it.seconds() * 1_000)));
    return new LagDiagnosis.Facts(
        group.state(),
        !members.isEmpty(),
        isShuttingDown,
        partitions.toList(),
        unmeasured(),
        trend);
  }
}
