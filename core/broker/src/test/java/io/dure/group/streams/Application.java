package io.dure.group.streams;

import io.dure.group.member.PartitionSet;
import io.dure.group.streams.TaskAssignor.Candidate;
import io.dure.group.streams.TaskKey.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;
import org.apache.kafka.coordinator.group.streams.assignor.AssignmentConfigsImpl;
import org.apache.kafka.coordinator.group.streams.assignor.GroupSpecImpl;
import org.apache.kafka.coordinator.group.streams.assignor.MemberMetadataAndStateImpl;
import org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor;

/** The tasks and processes of a streams application, as input for Dure's or Kafka's assignor. */
final class Application {
  static final String ZONE = "zone";

  final List<Task> stateful = new ArrayList<>();
  final List<Task> stateless = new ArrayList<>();
  final Map<String, Candidate> members = new TreeMap<>();
  final int standbys;
  List<String> tagNames = List.of(ZONE);
  private final Map<String, Integer> widths = new TreeMap<>();
  private final Set<String> withState = new HashSet<>();
  private int nextProcess;

  Application(int standbys) {
    this.standbys = standbys;
  }

  /** Returns an application without processes. */
  static Application random(Random random) {
    var application = new Application(random.nextInt(3));
    for (int left = random.nextInt(1, 5); left > 0; left--) {
      application.addSubtopology(random.nextInt(1, 17), random.nextInt(3) > 0);
    }
    return application;
  }

  Application addSubtopology(int partitions, boolean hasState) {
    String id = String.valueOf(widths.size());
    widths.put(id, partitions);
    if (hasState) {
      withState.add(id);
    }
    IntStream.range(0, partitions)
        .forEach(it -> (hasState ? stateful : stateless).add(new Task(id, it)));
    return this;
  }

  String start(int threads, Map<String, String> tags) {
    // The order of the IDs differs from the order of the starts, as that of UUIDs does.
    String process = Integer.toHexString(++nextProcess * 0x9e3779b9);
    for (int i = 0; i < threads; i++) {
      String id = process + "-" + i;
      members.put(id, new Candidate(id, process, tags, PartitionSet.none(), Map.of()));
    }
    return process;
  }

  void kill(String process) {
    members.values().removeIf(it -> it.processId().equals(process));
  }

  /** Replaces every member with one that has no tasks, and reports the state of its process. */
  void restart(Random random) {
    var offsets = new HashMap<String, Map<Task, Long>>();
    for (Candidate member : members.values()) {
      Map<Task, Long> its = offsets.computeIfAbsent(member.processId(), _ -> new HashMap<>());
      member
          .before()
          .forEach((key, partition) -> {
            if (withState.contains(key.subtopology())) {
              its.put(new Task(key.subtopology(), partition), key.role() == Role.ACTIVE ? 9L : 8L);
            }
          });
    }
    List<Candidate> former = List.copyOf(members.values());
    members.clear();
    for (Candidate it : former) {
      String id = Long.toHexString(random.nextLong());
      Map<Task, Long> its = offsets.getOrDefault(it.processId(), Map.of());
      members.put(id, new Candidate(id, it.processId(), it.tags(), PartitionSet.none(), its));
    }
  }

  List<String> processes() {
    return members.values().stream().map(Candidate::processId).distinct().toList();
  }

  Map<String, PartitionSet<TaskKey>> current() {
    var all = new TreeMap<String, PartitionSet<TaskKey>>();
    members.forEach((id, member) -> all.put(id, member.before()));
    return all;
  }

  void adopt(Map<String, PartitionSet<TaskKey>> targets) {
    members.replaceAll((id, it) ->
        new Candidate(
            id,
            it.processId(),
            it.tags(),
            targets.getOrDefault(id, PartitionSet.none()),
            Map.of()));
  }

  Map<String, PartitionSet<TaskKey>> assign() {
    return TaskAssignor.assign(
        List.copyOf(members.values()), stateful, stateless, standbys, tagNames);
  }

  Map<String, PartitionSet<TaskKey>> assignAsKafka() {
    var specs = new TreeMap<String, MemberMetadataAndStateImpl>();
    members.forEach((id, it) -> {
      var offsets = new HashMap<String, Map<Integer, Long>>();
      it.offsets()
          .forEach((task, offset) ->
              offsets
                  .computeIfAbsent(task.subtopology(), _ -> new HashMap<>())
                  .put(task.partition(), offset));
      specs.put(
          id,
          new MemberMetadataAndStateImpl(
              Optional.empty(),
              Optional.empty(),
              it.processId(),
              it.tags(),
              inRole(it.before(), Role.ACTIVE),
              inRole(it.before(), Role.STANDBY),
              Map.of(),
              offsets,
              Map.of()));
    });
    var targets = new TreeMap<String, PartitionSet<TaskKey>>();
    new StickyTaskAssignor()
        .assign(
            new GroupSpecImpl(specs, new AssignmentConfigsImpl(standbys, tagNames)),
            new Describer())
        .members()
        .forEach((id, it) ->
            targets.put(
                id,
                tasks(it.activeTasks(), Role.ACTIVE).plus(tasks(it.standbyTasks(), Role.STANDBY))));
    return targets;
  }

  private static Map<String, Set<Integer>> inRole(PartitionSet<TaskKey> tasks, Role role) {
    var all = new HashMap<String, Set<Integer>>();
    tasks.keys().stream()
        .filter(it -> it.role() == role)
        .forEach(it -> all.put(it.subtopology(), new TreeSet<>(tasks.partitionsOf(it))));
    return all;
  }

  private static PartitionSet<TaskKey> tasks(Map<String, Set<Integer>> partitions, Role role) {
    var all = new PartitionSet.Builder<TaskKey>();
    partitions.forEach((id, its) -> its.forEach(it -> all.add(new TaskKey(id, role), it)));
    return all.build();
  }

  private final class Describer implements TopologyDescriber {
    @Override
    public List<String> subtopologies() {
      return List.copyOf(widths.keySet());
    }

    @Override
    public int maxNumInputPartitions(String id) {
      return widths.getOrDefault(id, 0);
    }

    @Override
    public boolean isStateful(String id) {
      return withState.contains(id);
    }
  }

  // ---- measures

  /** The sets of tasks that are balanced. */
  enum Kind {
    STATEFUL((key, hasState) -> hasState && key.role() == Role.ACTIVE),
    ACTIVE((key, _) -> key.role() == Role.ACTIVE),
    ALL((_, _) -> true);

    @SuppressWarnings("ImmutableEnumChecker") // a lambda without state
    private final BiPredicate<TaskKey, Boolean> includes;

    Kind(BiPredicate<TaskKey, Boolean> includes) {
      this.includes = includes;
    }
  }

  int load(Candidate member, Kind kind) {
    return member.before().keys().stream()
        .filter(it -> kind.includes.test(it, withState.contains(it.subtopology())))
        .mapToInt(it -> member.before().partitionsOf(it).size())
        .sum();
  }

  /** Returns the difference between the most and the least loaded member. */
  int memberSpread(Kind kind) {
    var loads = members.values().stream().mapToInt(it -> load(it, kind)).summaryStatistics();
    return loads.getMax() - loads.getMin();
  }

  /** Returns the largest number of tasks by which a process misses its proportional share. */
  double processDeviation(Kind kind) {
    double mean = members.values().stream().mapToInt(it -> load(it, kind)).average().orElse(0);
    var excess = new HashMap<String, Double>();
    members
        .values()
        .forEach(it -> excess.merge(it.processId(), load(it, kind) - mean, Double::sum));
    return excess.values().stream().mapToDouble(Math::abs).max().orElse(0);
  }

  /** Returns the members that have each task in the role. */
  Map<Task, List<Candidate>> holders(Role role) {
    var all = new HashMap<Task, List<Candidate>>();
    for (Candidate member : members.values()) {
      member
          .before()
          .forEach((key, partition) -> {
            if (key.role() == role) {
              all.computeIfAbsent(new Task(key.subtopology(), partition), _ -> new ArrayList<>())
                  .add(member);
            }
          });
    }
    return all;
  }

  /** Returns the pairs of a task and a process that has it in one of the roles. */
  Set<Map.Entry<Task, String>> placements(Role... roles) {
    var all = new HashSet<Map.Entry<Task, String>>();
    for (Role role : roles) {
      holders(role)
          .forEach((task, its) -> its.forEach(it -> all.add(Map.entry(task, it.processId()))));
    }
    return all;
  }

  /** Returns the number of tasks with state that have the role in none of these placements. */
  long coldTasks(Role role, Set<Map.Entry<Task, String>> warm) {
    return placements(role).stream()
        .filter(it -> withState.contains(it.getKey().subtopology()) && !warm.contains(it))
        .count();
  }
}
