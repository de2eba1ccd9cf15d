package io.dure.group.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.dure.base.TopicId;
import io.dure.group.PartitionSets;
import io.dure.group.member.PartitionSet;
import io.dure.sim.SimRng;
import java.lang.management.ManagementFactory;
import java.util.AbstractList;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the uniform and range assignors. */
class AssignorTest {
  private final Assignor uniform = new UniformAssignor();
  private final Assignor range = new RangeAssignor();
  private final Map<TopicId, Assignor.Topic> topics = new LinkedHashMap<>();
  private long reads;

  private TopicId topic(String name, int partitions) {
    return topic(name, Collections.nCopies(partitions, Set.of()));
  }

  private TopicId topic(String name, List<Set<String>> racks) {
    var id = new TopicId(new UUID(1, topics.size() + 1));
    topics.put(id, new Assignor.Topic(id, name, racks));
    return id;
  }

  private static Assignor.MemberSpec member(String id, Set<TopicId> topics) {
    return member(id, topics, PartitionSet.none());
  }

  private static Assignor.MemberSpec member(
      String id, Set<TopicId> topics, PartitionSet<TopicId> before) {
    return new Assignor.MemberSpec(id, Optional.empty(), Optional.empty(), topics, before);
  }

  private static List<Assignor.MemberSpec> withAssignment(
      List<Assignor.MemberSpec> members, Map<String, PartitionSet<TopicId>> assignment) {
    return members.stream()
        .map(r ->
            new Assignor.MemberSpec(
                r.memberId(),
                r.instanceId(),
                r.rack(),
                r.topics(),
                assignment.getOrDefault(r.memberId(), PartitionSet.none())))
        .toList();
  }

  private static List<Integer> sizes(Map<String, PartitionSet<TopicId>> assignment) {
    return assignment.values().stream().map(PartitionSet::size).sorted().toList();
  }

  private void assertComplete(
      List<Assignor.MemberSpec> members, Map<String, PartitionSet<TopicId>> assignment) {
    PartitionSet<TopicId> all = PartitionSet.none();
    for (Assignor.MemberSpec r : members) {
      PartitionSet<TopicId> its = assignment.getOrDefault(r.memberId(), PartitionSet.none());
      assertThat(r.topics()).containsAll(its.keys());
      assertThat(all.overlaps(its)).as("partition assigned twice").isFalse();
      all = all.plus(its);
    }
    for (Assignor.Topic t : topics.values()) {
      boolean read = members.stream().anyMatch(r -> r.topics().contains(t.id()));
      assertThat(all.partitionsOf(t.id())).hasSize(read ? t.partitions() : 0);
    }
  }

  @Test
  void uniformAssignsEvenly() {
    Set<TopicId> both = Set.of(topic("a", 5), topic("b", 6));
    List<Assignor.MemberSpec> members =
        List.of(member("x", both), member("y", both), member("z", both));
    Map<String, PartitionSet<TopicId>> assignment = uniform.assign(members, topics);
    assertComplete(members, assignment);
    assertThat(sizes(assignment)).containsExactly(3, 4, 4);
  }

  @Test
  void uniformMovesPartitionsOnlyToNewMember() {
    Set<TopicId> one = Set.of(topic("a", 12));
    List<Assignor.MemberSpec> members =
        List.of(member("x", one), member("y", one), member("z", one));
    Map<String, PartitionSet<TopicId>> before = uniform.assign(members, topics);
    var more = new ArrayList<>(withAssignment(members, before));
    more.add(member("w", one));
    Map<String, PartitionSet<TopicId>> after = uniform.assign(more, topics);
    assertThat(sizes(after)).containsExactly(3, 3, 3, 3);
    before.forEach((member, had) ->
        assertThat(had.containsAll(after.getOrDefault(member, PartitionSet.none())))
            .as(member + " receives no new partitions")
            .isTrue());
  }

  @Test
  void uniformIsStableWithoutChanges() {
    Set<TopicId> both = Set.of(topic("a", 7), topic("b", 4));
    List<Assignor.MemberSpec> members =
        List.of(member("x", both), member("y", both), member("z", both));
    Map<String, PartitionSet<TopicId>> assignment = uniform.assign(members, topics);
    assertThat(uniform.assign(withAssignment(members, assignment), topics)).isEqualTo(assignment);
  }

  @Test
  void uniformPrefersMembersInSameRack() {
    TopicId id = topic("a", List.of(Set.of("r1"), Set.of("r2"), Set.of("r1"), Set.of("r2")));
    List<Assignor.MemberSpec> members =
        List.of(
            new Assignor.MemberSpec(
                "x", Optional.empty(), Optional.of("r2"), Set.of(id), PartitionSet.none()),
            new Assignor.MemberSpec(
                "y", Optional.empty(), Optional.of("r1"), Set.of(id), PartitionSet.none()));
    Map<String, PartitionSet<TopicId>> assignment = uniform.assign(members, topics);
    assertThat(assignment).containsEntry("x", PartitionSets.of(id, 1, 3));
    assertThat(assignment).containsEntry("y", PartitionSets.of(id, 0, 2));
  }

  @Test
  void rangeCoPartitionsTopicsOfEqualSize() {
    TopicId a = topic("a", 5);
    TopicId b = topic("b", 5);
    List<Assignor.MemberSpec> members =
        List.of(member("y", Set.of(a, b)), member("x", Set.of(a, b)));
    Map<String, PartitionSet<TopicId>> assignment = range.assign(members, topics);
    assertComplete(members, assignment);
    PartitionSet<TopicId> x = assignment.getOrDefault("x", PartitionSet.none());
    assertThat(x.partitionsOf(a)).containsExactly(0, 1, 2).isEqualTo(x.partitionsOf(b));
  }

  @Test
  void randomSubscriptionsAreAssignedCompletelyAndFairly() {
    for (long seed = 0; seed < 300; seed++) {
      var rng = new SimRng(seed);
      topics.clear();
      var ids = new ArrayList<TopicId>();
      for (int t = 0; t < 1 + rng.below(6); t++) {
        ids.add(topic("t" + t, 1 + rng.below(12)));
      }
      List<Assignor.MemberSpec> members = new ArrayList<>();
      Map<String, PartitionSet<TopicId>> assignment = new HashMap<>();
      for (int round = 0; round < 6; round++) {
        members = new ArrayList<>(withAssignment(members, assignment));
        if (!members.isEmpty() && rng.chance(400)) {
          members.remove(rng.below(members.size()));
        }
        var reads = new TreeSet<Integer>();
        for (int t = 0; t < ids.size(); t++) {
          if (rng.chance(500)) {
            reads.add(t);
          }
        }
        var its = new LinkedHashSet<TopicId>();
        reads.forEach(t -> its.add(ids.get(t)));
        members.add(member("m" + seed + "-" + round, its));
        assignment = uniform.assign(members, topics);
        assertComplete(members, assignment);
        assertFair(members, assignment);
        assertComplete(members, range.assign(members, topics));
      }
    }
  }

  private void assertFair(
      List<Assignor.MemberSpec> members, Map<String, PartitionSet<TopicId>> assignment) {
    for (Assignor.Topic topic : topics.values()) {
      List<Assignor.MemberSpec> its =
          members.stream().filter(r -> r.topics().contains(topic.id())).toList();
      for (Assignor.MemberSpec owner : its) {
        PartitionSet<TopicId> has = assignment.getOrDefault(owner.memberId(), PartitionSet.none());
        for (Assignor.MemberSpec other : its) {
          int otherSize = assignment.getOrDefault(other.memberId(), PartitionSet.none()).size();
          assertThat(has.partitionsOf(topic.id()).isEmpty() || has.size() - otherSize < 2)
              .as(
                  "%s has %d partitions and %s has %d",
                  owner.memberId(), has.size(), other.memberId(), otherSize)
              .isTrue();
        }
      }
    }
  }

  /**
   * Assignment runs on the event loop, so its work must not grow with the product of members and
   * partitions, which is ten million here.
   */
  @Test
  void assigningTenThousandPartitionsToThousandMembersIsFast() {
    List<TopicId> ids = new ArrayList<>();
    for (int t = 0; t < 10; t++) {
      ids.add(topic("t" + t, new CountedRacks(1_000)));
    }
    Set<TopicId> all = new CountedSubscription(ids);
    List<Assignor.MemberSpec> members = new ArrayList<>();
    List<Assignor.MemberSpec> mixed = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      members.add(member("m" + i, all));
      List<TopicId> two = List.of(ids.get(i % 10), ids.get((i + 1 + i % 7) % 10));
      mixed.add(member("m" + i, new CountedSubscription(two)));
    }

    for (List<Assignor.MemberSpec> group : List.of(members, mixed)) {
      Map<String, PartitionSet<TopicId>> assignment = assignWithLinearWork(group);
      for (int left = 0; left < 3; left++) {
        assignment = assignWithLinearWork(withAssignment(group, assignment).subList(left, 1_000));
      }
    }
  }

  /** Counts the reads of the input and the allocated bytes, neither of which depends on time. */
  private Map<String, PartitionSet<TopicId>> assignWithLinearWork(
      List<Assignor.MemberSpec> members) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    reads = 0;
    long bytesBefore = threads.getCurrentThreadAllocatedBytes();
    Map<String, PartitionSet<TopicId>> assignment = uniform.assign(members, topics);
    long bytes = threads.getCurrentThreadAllocatedBytes() - bytesBefore;

    assertThat(assignment).hasSameSizeAs(members);
    assertThat(reads).as("reads of subscriptions and racks").isBetween(1_000L, 100_000L);
    assertThat(bytes).as("allocated bytes").isLessThan(10_000_000);
    return assignment;
  }

  private final class CountedRacks extends AbstractList<Set<String>> {
    private final int partitions;

    CountedRacks(int partitions) {
      this.partitions = partitions;
    }

    @Override
    public Set<String> get(int partition) {
      reads++;
      return Set.of();
    }

    @Override
    public int size() {
      return partitions;
    }
  }

  private final class CountedSubscription extends AbstractSet<TopicId> {
    private final List<TopicId> subscribed;

    CountedSubscription(List<TopicId> subscribed) {
      this.subscribed = subscribed;
    }

    @Override
    public Iterator<TopicId> iterator() {
      reads++;
      return subscribed.iterator();
    }

    @Override
    public int size() {
      reads++;
      return subscribed.size();
    }
  }
}
