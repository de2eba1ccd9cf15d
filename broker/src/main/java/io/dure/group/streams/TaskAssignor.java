package io.dure.group.streams;

import io.dure.group.member.PartitionSet;
import io.dure.group.streams.TaskKey.Role;
import io.dure.group.streams.TaskLoads.Instance;
import io.dure.group.streams.TaskLoads.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;

/**
 * Assigns tasks evenly and, within that limit, to members that have their state. Tasks with state
 * are balanced first, so that they do not gather on a few members. A standby is in another process
 * than the task's other copies, and in one that shares as few client tags with them as possible.
 */
public final class TaskAssignor {
  /**
   * A member of the group.
   *
   * @param before its previous target assignment
   * @param offsets how far the local state of its process has come, by task
   */
  public record Candidate(
      String memberId,
      String processId,
      Map<String, String> tags,
      PartitionSet<TaskKey> before,
      Map<Task, Long> offsets) {}

  private final TaskLoads loads;
  private final Map<Task, Worker> formerOwners = new HashMap<>();

  /** The members with state for a task: its former holders, then those that report the most. */
  private final Map<Task, List<Worker>> warm = new HashMap<>();

  /** The processes that have a task, starting with that of its active copy. */
  private final Map<Task, List<Instance>> copies = new HashMap<>();

  private TaskAssignor(TaskLoads loads) {
    this.loads = loads;
    var reporters = new HashMap<Task, List<Worker>>();
    for (Worker worker : loads.workers) {
      worker
          .candidate
          .before()
          .forEach((key, partition) -> {
            var task = new Task(key.subtopology(), partition);
            List<Worker> all = warm.computeIfAbsent(task, _ -> new ArrayList<>());
            if (key.role() == Role.ACTIVE) {
              formerOwners.put(task, worker);
              all.addFirst(worker);
            } else {
              all.add(worker);
            }
          });
      worker
          .candidate
          .offsets()
          .keySet()
          .forEach(task -> reporters.computeIfAbsent(task, _ -> new ArrayList<>()).add(worker));
    }
    reporters.forEach((task, workers) -> {
      workers.sort(
          Comparator.comparingLong((Worker it) -> it.candidate.offsets().getOrDefault(task, 0L))
              .reversed());
      warm.computeIfAbsent(task, _ -> new ArrayList<>()).addAll(workers);
    });
  }

  /**
   * Returns the tasks of each member.
   *
   * @param standbys the number of standbys for each task with state, if there are enough processes
   * @param tagNames the client tags in which the copies of a task should differ
   */
  public static Map<String, PartitionSet<TaskKey>> assign(
      List<Candidate> members,
      List<Task> stateful,
      List<Task> stateless,
      int standbys,
      List<String> tagNames) {
    if (members.isEmpty()) {
      return Map.of();
    }
    var loads = new TaskLoads(members, tagNames);
    var assignor = new TaskAssignor(loads);
    long total = stateful.size();
    loads.limitTo(total);
    assignor.assignActive(stateful);
    total += stateless.size();
    loads.limitTo(total);
    assignor.assignActive(stateless);
    int possible = Math.min(standbys, loads.instances.size() - 1);
    loads.limitTo(total + (long) possible * stateful.size());
    assignor.assignStandbys(stateful, possible + 1);
    var targets = new TreeMap<String, PartitionSet<TaskKey>>();
    loads.workers.forEach(it -> targets.put(it.candidate.memberId(), it.tasks.build()));
    return targets;
  }

  private void assignActive(List<Task> tasks) {
    // A member with too many tasks keeps some of each subtopology, and gives up those first for
    // which a less loaded process has state.
    for (Task task : sorted(tasks, it -> isWarmOnIdlerProcess(it) ? 1 : 0)) {
      Optional.ofNullable(formerOwners.get(task))
          .filter(loads::allows)
          .ifPresent(it -> give(it, task));
    }
    for (Task task : tasks) {
      if (!copies.containsKey(task)) {
        warmFor(task).stream()
            .flatMap(it -> loads.withRoomNear(it).stream())
            .findFirst()
            .ifPresent(it -> give(it, task));
      }
    }
    var open = new TreeSet<>(TaskLoads.LEAST_LOADED);
    open.addAll(loads.instances.values());
    for (Task task : tasks) {
      while (!copies.containsKey(task)) {
        Instance instance = open.removeFirst();
        if (loads.allows(instance.leastLoaded())) {
          give(instance.leastLoaded(), task);
          open.add(instance);
        }
      }
    }
  }

  private boolean isWarmOnIdlerProcess(Task task) {
    Worker owner = formerOwners.get(task);
    return owner != null
        && warmFor(task).stream()
            .anyMatch(it -> it.instance.formerShare() + 1 < owner.instance.formerShare());
  }

  private void assignStandbys(List<Task> tasks, int wanted) {
    // A process that had few tasks must get many standbys, but none of its own tasks. These
    // therefore go first to the processes that can keep only some of theirs.
    List<Task> ordered = sorted(tasks, it -> copiesOf(it).getFirst().formerShare());
    for (Task task : ordered) {
      List<Instance> taken = copiesOf(task);
      for (Worker worker : warmFor(task)) {
        if (taken.size() < wanted
            && !taken.contains(worker.instance)
            && TaskLoads.sharedTags(worker.instance, taken)
                == TaskLoads.sharedTags(loads.farthestFrom(taken).orElseThrow(), taken)) {
          loads.withRoomNear(worker).ifPresent(it -> give(it, task));
        }
      }
    }
    for (Task task : ordered) {
      while (copiesOf(task).size() < wanted) {
        give(loads.farthestFrom(copiesOf(task)).orElseThrow().leastLoaded(), task);
      }
    }
  }

  private static List<Task> sorted(List<Task> tasks, ToDoubleFunction<Task> rank) {
    var ranks = new HashMap<Task, Double>();
    tasks.forEach(it -> ranks.put(it, rank.applyAsDouble(it)));
    return tasks.stream()
        .sorted(
            Comparator.comparing((Task it) -> ranks.getOrDefault(it, 0.0))
                .thenComparingInt(Task::partition))
        .toList();
  }

  private List<Worker> warmFor(Task task) {
    return warm.getOrDefault(task, List.of());
  }

  private List<Instance> copiesOf(Task task) {
    return copies.computeIfAbsent(task, _ -> new ArrayList<>(2));
  }

  /** Gives the next copy of a task to the member. The first is the active one. */
  private void give(Worker worker, Task task) {
    List<Instance> taken = copiesOf(task);
    loads.give(worker, task, taken.isEmpty() ? Role.ACTIVE : Role.STANDBY);
    taken.add(worker.instance);
  }
}
