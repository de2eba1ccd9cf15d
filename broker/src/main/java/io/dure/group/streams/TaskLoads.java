package io.dure.group.streams;

import io.dure.group.member.PartitionSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The members and processes of a group, ordered by the tasks that the assignor has given them. */
final class TaskLoads {
  /** The standbys of each task are chosen among all zones, so their number is limited. */
  private static final int MAX_ZONES = 256;

  static final Comparator<Instance> LEAST_LOADED =
      Comparator.comparingDouble((Instance it) -> (double) it.load / it.threads)
          .thenComparing(it -> it.id);

  /** A member. */
  static final class Worker {
    final TaskAssignor.Candidate candidate;
    final Instance instance;
    final PartitionSet.Builder<TaskKey> tasks = new PartitionSet.Builder<>();
    private int load;

    private Worker(TaskAssignor.Candidate candidate, Instance instance) {
      this.candidate = candidate;
      this.instance = instance;
    }
  }

  /** A process. */
  static final class Instance {
    private final String id;
    private final Map<String, String> tags;
    private final TreeSet<Worker> workers =
        new TreeSet<>(
            Comparator.comparingInt((Worker it) -> it.load)
                .thenComparing(it -> it.candidate.memberId()));
    private List<String> zone = List.of();
    private int threads;
    private int load;
    private int formerLoad;

    /** The number of its members that are above the quota's base. */
    private int extras;

    private Instance(String id, Map<String, String> tags) {
      this.id = id;
      this.tags = tags;
    }

    Worker leastLoaded() {
      return workers.first();
    }

    /** Returns the number of tasks per member in the previous assignment. */
    double formerShare() {
      return (double) formerLoad / threads;
    }
  }

  final List<Worker> workers = new ArrayList<>();
  final Map<String, Instance> instances = new TreeMap<>();

  /** The processes by the values of their tags. */
  private final Map<List<String>, TreeSet<Instance>> zones = new LinkedHashMap<>();

  // The quota: every member gets the base, and some get one more.
  private int base;
  private int extras;
  private int extrasLeft;

  /** The extras that remain for processes whose proportional share is rounded up. */
  private int roundingsLeft;

  TaskLoads(List<TaskAssignor.Candidate> candidates, List<String> tagNames) {
    for (TaskAssignor.Candidate each : candidates) {
      Instance instance =
          instances.computeIfAbsent(each.processId(), id -> new Instance(id, each.tags()));
      var worker = new Worker(each, instance);
      workers.add(worker);
      instance.workers.add(worker);
      instance.threads++;
      instance.formerLoad += each.before().size();
    }
    for (String name : tagNames) {
      Function<Instance, List<String>> refined =
          it -> Stream.concat(it.zone.stream(), Stream.of(it.tags.getOrDefault(name, ""))).toList();
      if (instances.values().stream().map(refined).distinct().count() <= MAX_ZONES) {
        instances.values().forEach(it -> it.zone = refined.apply(it));
      }
    }
    instances.values().forEach(it -> zoneOf(it).add(it));
  }

  private TreeSet<Instance> zoneOf(Instance instance) {
    return zones.computeIfAbsent(instance.zone, _ -> new TreeSet<>(LEAST_LOADED));
  }

  /**
   * Sets the quota for a total number of tasks, including those that are assigned. Members then
   * differ by at most one task, and a process is less than one task from its proportional share.
   */
  void limitTo(long total) {
    base = (int) (total / workers.size());
    extras = (int) (total % workers.size());
    extrasLeft = extras;
    roundingsLeft = extras;
    for (Instance each : instances.values()) {
      each.extras = (int) each.workers.stream().filter(it -> it.load > base).count();
      extrasLeft -= each.extras;
      roundingsLeft -= Math.max(each.extras, shareOf(each));
    }
  }

  private int shareOf(Instance instance) {
    return (int) ((long) extras * instance.threads / workers.size());
  }

  /** Returns whether the quota allows the member another task. */
  boolean allows(Worker worker) {
    if (worker.load != base) {
      return worker.load < base;
    }
    Instance instance = worker.instance;
    boolean isBelowShare =
        (long) instance.extras * workers.size() < (long) extras * instance.threads;
    return extrasLeft > 0
        && isBelowShare
        && (instance.extras < shareOf(instance) || roundingsLeft > 0);
  }

  /** Returns the member if the quota allows it another task, or else another one of its process. */
  Optional<Worker> withRoomNear(Worker worker) {
    return Stream.of(worker, worker.instance.leastLoaded()).filter(this::allows).findFirst();
  }

  void give(Worker worker, Task task, TaskKey.Role role) {
    Instance instance = worker.instance;
    if (worker.load == base) {
      roundingsLeft -= instance.extras >= shareOf(instance) ? 1 : 0;
      extrasLeft--;
      instance.extras++;
    }
    zoneOf(instance).remove(instance);
    instance.workers.remove(worker);
    worker.tasks.add(new TaskKey(task.subtopology(), role), task.partition());
    worker.load++;
    instance.load++;
    instance.workers.add(worker);
    zoneOf(instance).add(instance);
  }

  /** Returns the other process that shares the fewest tags with these, and has the least load. */
  Optional<Instance> farthestFrom(List<Instance> taken) {
    return zones.values().stream()
        .flatMap(zone -> zone.stream().filter(it -> !taken.contains(it)).findFirst().stream())
        .min(
            Comparator.comparingInt((Instance it) -> sharedTags(it, taken))
                .thenComparing(LEAST_LOADED));
  }

  static int sharedTags(Instance instance, List<Instance> others) {
    int shared = 0;
    for (Instance other : others) {
      for (int i = 0; i < instance.zone.size(); i++) {
        shared += instance.zone.get(i).equals(other.zone.get(i)) ? 1 : 0;
      }
    }
    return shared;
  }
}
