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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Assigns tasks evenly and, within that limit, to members that have their state. Tasks with state
 * are balanced first, so that they do not gather on a few members. A standby is in another process
 * than the task's other copies, and in one that shares as few client tags with them as possible.
 *
 * <p>Members differ by at most one task, and processes get shares in proportion to their threads.
 * Within these quotas, a task goes to its previous owner, to the process of a standby, to the
 * process that reports the highest offset for it, or to the least loaded process. The offsets that
 * members report are not stored.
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

  /** Bounds the time. The standbys of random groups settle in fewer rounds. */
  private static final int MAX_ROUNDS = 8;

  /** The offset of a member that has the task now. */
  private static final long CURRENT = Long.MAX_VALUE;

  /** A member with state for a task. */
  private record Warm(Worker worker, long offset) {}

  /** A standby, and the load that its member has if the standbys before it move away. */
  private record Standby(Task task, Worker worker, int level) {}

  private static final Comparator<Warm> WARMEST =
      Comparator.comparingLong(Warm::offset)
          .reversed()
          .thenComparing(it -> it.worker.instance, TaskLoads.LEAST_LOADED)
          .thenComparing(it -> it.worker.candidate.memberId());

  private final TaskLoads loads;
  private final Map<Task, Worker> formerOwners = new HashMap<>();
  private final Map<Task, List<Warm>> warm = new HashMap<>();

  /** The members that have a task, starting with that of its active copy. */
  private final Map<Task, List<Worker>> copies = new HashMap<>();

  private TaskAssignor(TaskLoads loads) {
    this.loads = loads;
    for (Worker worker : loads.workers) {
      worker.candidate.offsets().forEach((task, offset) -> addWarm(task, new Warm(worker, offset)));
      PartitionSet<TaskKey> before = worker.candidate.before();
      before.forEach((key, partition) -> {
        var task = new Task(key.subtopology(), partition);
        addWarm(task, new Warm(worker, CURRENT));
        if (key.role() == Role.ACTIVE) {
          formerOwners.put(task, worker);
        }
      });
    }
  }

  private void addWarm(Task task, Warm member) {
    warm.computeIfAbsent(task, _ -> new ArrayList<>(2)).add(member);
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
    loads.limitTo(stateful.size());
    assignor.assignActive(stateful);
    loads.limitTo(stateful.size() + stateless.size());
    assignor.assignActive(stateless);
    assignor.assignStandbys(stateful, Math.min(standbys + 1, loads.instances.size()));
    assignor.copies.forEach((task, workers) -> {
      for (int i = 0; i < workers.size(); i++) {
        var key = new TaskKey(task.subtopology(), i == 0 ? Role.ACTIVE : Role.STANDBY);
        workers.get(i).tasks.add(key, task.partition());
      }
    });
    var targets = new TreeMap<String, PartitionSet<TaskKey>>();
    loads.workers.forEach(it -> targets.put(it.candidate.memberId(), it.tasks.build()));
    return targets;
  }

  private void assignActive(List<Task> tasks) {
    // A member with too many tasks keeps some of each subtopology, and gives up those first for
    // which a less loaded process has state.
    List<Task> ordered = tasks.stream().sorted(Comparator.comparingInt(Task::partition)).toList();
    for (boolean canMove : List.of(false, true)) {
      for (Task task : ordered) {
        Worker owner = formerOwners.get(task);
        if (owner != null && loads.allows(owner) && canMove == isWarmOnIdlerProcess(task, owner)) {
          give(owner, task);
        }
      }
    }
    for (Task task : tasks) {
      warmFor(task)
          .filter(it -> !copies.containsKey(task) && loads.withRoomNear(it.worker).isPresent())
          .min(WARMEST)
          .ifPresent(it -> give(loads.withRoomNear(it.worker).orElseThrow(), task));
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

  private boolean isWarmOnIdlerProcess(Task task, Worker owner) {
    return warmFor(task)
        .anyMatch(it -> it.worker.instance.formerShare() + 1 < owner.instance.formerShare());
  }

  /**
   * Puts the standbys where their state is, and then moves them while that is an improvement. A
   * quota cannot express the limits that tags and the other copies impose.
   */
  private void assignStandbys(List<Task> tasks, int wanted) {
    for (Task task : tasks) {
      List<Worker> taken = copiesOf(task);
      Comparator<Warm> byTags = Comparator.comparingInt(it -> it.worker.instance.sharedTags(taken));
      for (int copy = 1; copy < wanted; copy++) {
        warmFor(task)
            .filter(it -> !it.worker.instance.isAmong(taken))
            .min(byTags.thenComparing(WARMEST))
            .map(it -> it.offset == CURRENT ? it.worker : it.worker.instance.leastLoaded())
            .ifPresent(it -> give(it, task));
      }
    }
    // This order spreads the standbys of a process, so that all others can take over its tasks.
    var ordered = new ArrayList<>(tasks);
    ordered.sort(Comparator.comparing(it -> copiesOf(it).getFirst().candidate.processId()));
    for (Task task : ordered) {
      while (copiesOf(task).size() < wanted) {
        give(loads.farthestFrom(copiesOf(task)), task);
      }
    }
    boolean hasMoved = true;
    for (int round = 0; hasMoved && round < MAX_ROUNDS; round++) {
      hasMoved = false;
      for (Standby standby : byLevel(tasks)) {
        hasMoved |= move(standby.task, standby.worker);
      }
    }
  }

  /** Returns the standbys in the order in which they should move: from the top, and cold first. */
  private List<Standby> byLevel(List<Task> tasks) {
    var all = new ArrayList<Standby>();
    var counts = new HashMap<Worker, Integer>();
    for (boolean hasState : List.of(false, true)) {
      for (Task task : tasks) {
        for (Worker worker : copiesOf(task).subList(1, copiesOf(task).size())) {
          if (hasState == warmFor(task).anyMatch(it -> it.worker.instance == worker.instance)) {
            all.add(new Standby(task, worker, worker.load - counts.merge(worker, 1, Integer::sum)));
          }
        }
      }
    }
    return all.stream().sorted(Comparator.comparingInt(Standby::level).reversed()).toList();
  }

  /** Moves a standby to a better member, preferably one with its state. Returns whether it did. */
  private boolean move(Task task, Worker from) {
    List<Worker> others = copiesOf(task);
    others.remove(from);
    Worker farthest = loads.farthestFrom(others);
    int fewest = farthest.instance.sharedTags(others);
    boolean sharesMore = from.instance.sharedTags(others) > fewest;
    var candidates = new ArrayList<>(List.of(from.instance));
    warmFor(task).sorted(WARMEST).forEach(it -> candidates.add(it.worker.instance));
    candidates.add(farthest.instance);
    for (Instance each : candidates) {
      if ((sharesMore || each.leastLoaded().canRelieve(from))
          && !each.isAmong(others)
          && each.sharedTags(others) == fewest) {
        give(each.leastLoaded(), task);
        loads.addLoad(from, -1);
        return true;
      }
    }
    others.add(from);
    return false;
  }

  private Stream<Warm> warmFor(Task task) {
    return warm.getOrDefault(task, List.of()).stream();
  }

  private List<Worker> copiesOf(Task task) {
    return copies.computeIfAbsent(task, _ -> new ArrayList<>(2));
  }

  /** Gives the next copy of a task to the member. The first is the active one. */
  private void give(Worker worker, Task task) {
    loads.addLoad(worker, 1);
    copiesOf(task).add(worker);
  }
}
