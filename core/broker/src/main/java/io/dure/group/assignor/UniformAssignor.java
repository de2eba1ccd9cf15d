package io.dure.group.assignor;

import io.dure.base.TopicId;
import io.dure.group.member.PartitionSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;

/**
 * Assigns the same number of partitions to every member while moving as few as possible. Among
 * equally suitable members, a member in one of the partition's racks is preferred, but no partition
 * is moved because of racks.
 *
 * <p>If all members subscribe to the same topics, their assignments differ by at most one
 * partition, and only the necessary moves are made. Otherwise, no subscriber of a topic has two
 * partitions fewer than another subscriber that owns a partition of that topic.
 */
public final class UniformAssignor implements Assignor {

  /** A member and the partitions assigned to it so far. */
  private static final class MemberState {
    final MemberSpec member;
    final TreeMap<TopicId, List<Integer>> partitionsByTopic =
        new TreeMap<>(Comparator.comparing(TopicId::value));
    int size;
    int quota;

    MemberState(MemberSpec member) {
      this.member = member;
    }

    void take(TopicId topic, int partition) {
      partitionsByTopic.computeIfAbsent(topic, _ -> new ArrayList<>()).add(partition);
      size++;
    }

    int give(TopicId topic) {
      size--;
      List<Integer> ofTopic = Objects.requireNonNull(partitionsByTopic.get(topic));
      int given = ofTopic.removeLast();
      if (ofTopic.isEmpty()) {
        partitionsByTopic.remove(topic);
      }
      return given;
    }

    boolean hasRoom() {
      return size < quota;
    }

    boolean isInRack(Set<String> racks) {
      return member.rack().isPresent() && racks.contains(member.rack().get());
    }

    PartitionSet<TopicId> done() {
      var draft = new PartitionSet.Builder<TopicId>();
      partitionsByTopic.forEach(
          (topic, partitions) -> partitions.forEach(p -> draft.add(topic, p)));
      return draft.build();
    }
  }

  private record Unassigned(Topic topic, int partition) {
    Set<String> racks() {
      return topic.racks().get(partition);
    }
  }

  @Override
  public Map<String, PartitionSet<TopicId>> assign(
      List<MemberSpec> subscribers, Map<TopicId, Topic> topics) {
    var states = new ArrayList<MemberState>();
    subscribers.stream()
        .sorted(Comparator.comparing(MemberSpec::memberId))
        .forEach(r -> states.add(new MemberState(r)));
    boolean alike =
        subscribers.stream().allMatch(r -> r.topics().equals(subscribers.getFirst().topics()));
    if (alike) {
      assignHomogeneous(states, topics);
    } else {
      assignHeterogeneous(states, topics);
    }
    var result = new HashMap<String, PartitionSet<TopicId>>();
    states.forEach(h -> result.put(h.member.memberId(), h.done()));
    return result;
  }

  // ---- all members subscribe to the same topics

  private static void assignHomogeneous(List<MemberState> states, Map<TopicId, Topic> topics) {
    if (states.isEmpty()) {
      return;
    }
    int all = 0;
    var assigned = new HashMap<TopicId, boolean[]>();
    for (TopicId id : states.getFirst().member.topics()) {
      Topic topic = topics.get(id);
      if (topic != null) {
        all += topic.partitions();
        assigned.put(id, new boolean[topic.partitions()]);
      }
    }
    setQuotas(states, all, assigned);
    states.forEach(state -> keepUpToQuota(state, topics, assigned));
    assignRemaining(states, rest(topics, assigned));
  }

  /**
   * Sets the number of partitions for each member. The remainder of an even split goes to the
   * members that previously had the most partitions.
   */
  private static void setQuotas(
      List<MemberState> states, int all, Map<TopicId, boolean[]> assigned) {
    int floor = all / states.size();
    int more = all % states.size();
    var had = new HashMap<MemberState, Integer>();
    for (MemberState state : states) {
      int[] count = {0};
      state.member.before().forEach((topic, p) -> count[0] += exists(assigned, topic, p) ? 1 : 0);
      had.put(state, count[0]);
    }
    var byHad = new ArrayList<>(states);
    byHad.sort(Comparator.comparingInt((MemberState h) -> had.getOrDefault(h, 0)).reversed());
    for (int i = 0; i < byHad.size(); i++) {
      byHad.get(i).quota = floor + (i < more ? 1 : 0);
    }
  }

  /** Returns the value for a topic that is known to be in the map. */
  private static <T> T of(Map<TopicId, T> all, TopicId topic) {
    return Objects.requireNonNull(all.get(topic));
  }

  private static boolean exists(Map<TopicId, boolean[]> assigned, TopicId topic, int partition) {
    boolean[] ofTopic = assigned.get(topic);
    return ofTopic != null && partition < ofTopic.length;
  }

  /** Keeps the member's previous partitions up to its quota, preferring those in its rack. */
  private static void keepUpToQuota(
      MemberState state, Map<TopicId, Topic> topics, Map<TopicId, boolean[]> assigned) {
    for (boolean near : new boolean[] {true, false}) {
      state
          .member
          .before()
          .forEach((topic, p) -> {
            if (state.hasRoom()
                && exists(assigned, topic, p)
                && !of(assigned, topic)[p]
                && state.isInRack(of(topics, topic).racks().get(p)) == near) {
              of(assigned, topic)[p] = true;
              state.take(topic, p);
            }
          });
    }
  }

  private static List<Unassigned> rest(
      Map<TopicId, Topic> topics, Map<TopicId, boolean[]> assigned) {
    var rest = new ArrayList<Unassigned>();
    topics.values().stream()
        .sorted(Comparator.comparing(Topic::name))
        .filter(t -> assigned.containsKey(t.id()))
        .forEach(t -> {
          boolean[] done = of(assigned, t.id());
          for (int p = 0; p < done.length; p++) {
            if (!done[p]) {
              rest.add(new Unassigned(t, p));
            }
          }
        });
    return rest;
  }

  /**
   * Assigns the remaining partitions round-robin: first to members in one of the partition's racks,
   * then to any member below its quota.
   */
  private static void assignRemaining(List<MemberState> states, List<Unassigned> rest) {
    var nearBy = new HashMap<String, ArrayDeque<MemberState>>();
    for (MemberState state : states) {
      if (state.hasRoom()) {
        state
            .member
            .rack()
            .ifPresent(r -> nearBy.computeIfAbsent(r, _ -> new ArrayDeque<>()).add(state));
      }
    }
    var far = new ArrayList<Unassigned>();
    for (Unassigned unassigned : rest) {
      boolean given = false;
      for (String rack : unassigned.racks()) {
        given = given || giveToNext(nearBy.getOrDefault(rack, new ArrayDeque<>()), unassigned);
      }
      if (!given) {
        far.add(unassigned);
      }
    }
    var candidates = new ArrayDeque<>(states);
    far.forEach(unassigned -> giveToNext(candidates, unassigned));
  }

  private static boolean giveToNext(ArrayDeque<MemberState> queue, Unassigned unassigned) {
    while (!queue.isEmpty()) {
      MemberState state = queue.poll();
      if (state.hasRoom()) {
        state.take(unassigned.topic().id(), unassigned.partition());
        queue.add(state);
        return true;
      }
    }
    return false;
  }

  // ---- members subscribe to different topics

  private static void assignHeterogeneous(List<MemberState> states, Map<TopicId, Topic> topics) {
    var subscribersOf = new HashMap<TopicId, List<MemberState>>();
    var assigned = new HashMap<TopicId, boolean[]>();
    for (MemberState state : states) {
      for (TopicId id : state.member.topics()) {
        if (topics.containsKey(id)) {
          subscribersOf.computeIfAbsent(id, _ -> new ArrayList<>()).add(state);
          assigned.computeIfAbsent(id, _ -> new boolean[topics.get(id).partitions()]);
        }
      }
      state.quota = Integer.MAX_VALUE;
    }
    for (MemberState state : states) {
      state
          .member
          .before()
          .forEach((topic, p) -> {
            if (state.member.topics().contains(topic)
                && exists(assigned, topic, p)
                && !of(assigned, topic)[p]) {
              of(assigned, topic)[p] = true;
              state.take(topic, p);
            }
          });
    }
    // Topics with few subscribers are assigned first, because the subscribers of other topics can
    // be balanced against them later.
    List<Topic> order =
        topics.values().stream()
            .filter(t -> subscribersOf.containsKey(t.id()))
            .sorted(
                Comparator.comparingInt((Topic t) -> of(subscribersOf, t.id()).size())
                    .thenComparing(Topic::name))
            .toList();
    for (Topic topic : order) {
      assignToLeastLoaded(topic, of(assigned, topic.id()), of(subscribersOf, topic.id()));
    }
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Topic topic : order) {
        moved |= balance(topic.id(), of(subscribersOf, topic.id()));
      }
    }
  }

  private static void assignToLeastLoaded(
      Topic topic, boolean[] assigned, List<MemberState> subscribers) {
    var leastLoaded = new PriorityQueue<MemberState>(BY_SIZE);
    leastLoaded.addAll(subscribers);
    for (int p = 0; p < assigned.length; p++) {
      if (!assigned[p]) {
        MemberState state = leastLoaded.poll();
        state.take(topic.id(), p);
        leastLoaded.add(state);
      }
    }
  }

  private static final Comparator<MemberState> BY_SIZE =
      Comparator.comparingInt((MemberState h) -> h.size).thenComparing(h -> h.member.memberId());

  /**
   * Moves partitions of one topic from the most loaded to the least loaded members. Each move
   * reduces the sum of the squared partition counts, so the loop terminates.
   */
  private static boolean balance(TopicId topic, List<MemberState> subscribers) {
    var leastLoaded = new PriorityQueue<MemberState>(BY_SIZE);
    var mostLoaded = new PriorityQueue<MemberState>(BY_SIZE.reversed());
    leastLoaded.addAll(subscribers);
    subscribers.stream()
        .filter(h -> h.partitionsByTopic.containsKey(topic))
        .forEach(mostLoaded::add);
    boolean moved = false;
    while (!mostLoaded.isEmpty()) {
      MemberState source = mostLoaded.poll();
      MemberState destination = leastLoaded.peek();
      if (!source.partitionsByTopic.containsKey(topic) || source.size - destination.size < 2) {
        continue;
      }
      leastLoaded.remove(source);
      leastLoaded.remove(destination);
      mostLoaded.remove(destination);
      destination.take(topic, source.give(topic));
      moved = true;
      leastLoaded.add(source);
      leastLoaded.add(destination);
      mostLoaded.add(source);
      mostLoaded.add(destination);
    }
    return moved;
  }
}
