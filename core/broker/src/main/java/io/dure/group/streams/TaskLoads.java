package io.dure.group.streams;

import io.dure.group.member.PartitionSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The members and processes of a group, ordered by the tasks that the assignor has given them. */
final class TaskLoads {
  /** Limits zones times tags, because all of them are compared for each standby. */
  private static final int MAX_TAG_VALUES = 64;

  static final Comparator<Instance> LEAST_LOADED =
      (a, b) -> {
        int order = Long.compare((long) a.load * b.threads, (long) b.load * a.threads);
        return order != 0 ? order : a.id.compareTo(b.id);
      };

  /** A member. */
  static final class Worker {
    final TaskAssignor.Candidate candidate;
    final Instance instance;
    final PartitionSet.Builder<TaskKey> tasks = new PartitionSet.Builder<>();
    int load;

    private Worker(TaskAssignor.Candidate candidate, Instance instance) {
      this.candidate = candidate;
      this.instance = instance;
    }

    /**
     * Returns whether taking a task of the other member evens out the members or, without making
     * them less even, their processes. That lowers the sum of their squared loads per thread.
     */
    boolean canRelieve(Worker other) {
      Instance from = other.instance;
      return load + 1 == other.load
          ? (2L * instance.load + 1) * from.threads < (2L * from.load - 1) * instance.threads
          : load < other.load;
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

    boolean isAmong(List<Worker> others) {
      for (Worker other : others) {
        if (other.instance == this) {
          return true;
        }
      }
      return false;
    }

    int sharedTags(List<Worker> others) {
      int shared = 0;
      for (Worker other : others) {
        for (int i = 0; i < zone.size(); i++) {
          shared += zone.get(i).equals(other.instance.zone.get(i)) ? 1 : 0;
        }
      }
      return shared;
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
      if (instances.values().stream().map(it -> it.tags.get(name)).distinct().count() > 1
          && instances.values().stream().map(refined).distinct().mapToInt(List::size).sum()
              <= MAX_TAG_VALUES) {
        instances.values().forEach(it -> it.zone = refined.apply(it));
      }
    }
    instances.values().forEach(it -> zoneOf(it).add(it));
  }

  private Set<Instance> zoneOf(Instance instance) {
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

  /** Returns the member if it is below the quota's base, or else one of its process with room. */
  Optional<Worker> withRoomNear(Worker worker) {
    Worker least = worker.instance.leastLoaded();
    boolean stays = worker.load < base || worker.load == least.load;
    return Optional.of(stays ? worker : least).filter(this::allows);
  }

  /** Adds 1 or -1 to the member's load. The quota is valid only until a task is taken away. */
  void addLoad(Worker worker, int tasks) {
    Instance instance = worker.instance;
    if (worker.load == base) {
      roundingsLeft -= instance.extras >= shareOf(instance) ? 1 : 0;
      extrasLeft--;
      instance.extras++;
    }
    Set<Instance> zone = zoneOf(instance);
    zone.remove(instance);
    instance.workers.remove(worker);
    worker.load += tasks;
    instance.load += tasks;
    instance.workers.add(worker);
    zone.add(instance);
  }

  /** Returns the least loaded member of the other processes that share the fewest tags. */
  Worker farthestFrom(List<Worker> taken) {
    Instance best = null;
    int fewest = Integer.MAX_VALUE;
    for (TreeSet<Instance> zone : zones.values()) {
      Instance next = zone.first();
      while (next != null && next.isAmong(taken)) {
        next = zone.higher(next);
      }
      int shared = next == null ? Integer.MAX_VALUE : next.sharedTags(taken);
      boolean isIdler = next != null && best != null && LEAST_LOADED.compare(next, best) < 0;
      if (shared < fewest || (shared == fewest && isIdler)) {
        best = next;
        fewest = shared;
      }
    }
    return Objects.requireNonNull(best).leastLoaded();
  }
}
