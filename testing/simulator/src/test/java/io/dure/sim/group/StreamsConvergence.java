package io.dure.sim.group;

import io.dure.base.Endpoint;
import io.dure.group.OffsetKey;
import io.dure.group.member.PartitionSet;
import io.dure.group.streams.Endpoints;
import io.dure.group.streams.StreamsResponse;
import io.dure.group.streams.TaskKey;
import io.dure.group.streams.TaskKey.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What must hold in a streams group after a period without faults.
 *
 * @param standbys the group's setting
 * @param spreadsZones whether the group's settings name the tag of the zone
 */
record StreamsConvergence(StreamsWorld world, int standbys, boolean spreadsZones) {
  /** Returns whether the group is stable, and its members are the live threads. */
  boolean seemsStable() {
    List<String> live =
        world.members().stream()
            .filter(it -> !it.isFrozen() && !it.isZombie())
            .map(StreamThread::name)
            .toList();
    return live.size() == world.members().size()
        && world
            .described()
            .filter(it -> it.state().equals("Stable"))
            .filter(
                it -> it.members().stream().map(each -> each.member().id()).toList().equals(live))
            .isPresent();
  }

  void check() {
    Optional<StreamsResponse.Described> group = world.described();
    world.check(
        group.filter(it -> it.state().equals("Stable")).isPresent(),
        () -> "the group is not stable: " + group);
    checkMembers(group.orElseThrow());
    int copies = 0;
    for (Map.Entry<String, Integer> each : world.application().tasks(world.image()).entrySet()) {
      for (int partition = 0; partition < each.getValue(); partition++) {
        copies += checkCopies(each.getKey(), partition);
      }
    }
    world.check(
        copies == world.members().stream().mapToInt(it -> it.running().size()).sum(),
        () -> "a thread runs a task that does not exist: " + group);
    checkEndpoints();
  }

  private void checkMembers(StreamsResponse.Described group) {
    var assigned = new TreeMap<String, PartitionSet<TaskKey>>();
    group
        .members()
        .forEach(it -> assigned.put(it.member().id(), it.member().memberAssignment().assigned()));
    var running = new TreeMap<String, PartitionSet<TaskKey>>();
    world.members().forEach(it -> running.put(it.name(), it.running()));
    world.check(
        running.equals(assigned),
        () -> "the threads do not run their assignments: " + running + " instead of " + assigned);
    List<Integer> loads =
        running.values().stream().map(it -> StreamsWorld.active(it).size()).sorted().toList();
    world.check(loads.getLast() - loads.getFirst() <= 1, () -> "unbalanced active tasks: " + loads);
  }

  /** Checks that a task is active once and has its standbys. Returns the number of its copies. */
  private int checkCopies(String subtopology, int partition) {
    String task = subtopology + "_" + partition;
    List<StreamThread> active = threadsWith(new TaskKey(subtopology, Role.ACTIVE), partition);
    world.check(active.size() == 1, task + " is active in " + active.size() + " threads");
    List<StreamThread> all = new ArrayList<>(active);
    all.addAll(threadsWith(new TaskKey(subtopology, Role.STANDBY), partition));
    long processes = distinct(world.members(), StreamsProcess::id);
    long wanted = StreamsApplication.hasState(subtopology) ? Math.min(standbys + 1, processes) : 1;
    world.check(all.size() == wanted, task + " has " + all.size() + " copies instead of " + wanted);
    long zones = Math.min(wanted, distinct(world.members(), StreamsProcess::zone));
    world.check(
        !spreadsZones || distinct(all, StreamsProcess::zone) == zones,
        task + " is not in " + zones + " zones");
    return all.size();
  }

  private List<StreamThread> threadsWith(TaskKey key, int partition) {
    return world.members().stream().filter(it -> it.running().contains(key, partition)).toList();
  }

  private static long distinct(List<StreamThread> threads, Function<StreamsProcess, String> trait) {
    return threads.stream().map(StreamThread::process).map(trait).distinct().count();
  }

  private void checkEndpoints() {
    var expected = new HashMap<Endpoint, Endpoints.Served>();
    for (StreamThread thread : world.members()) {
      thread
          .process()
          .endpoint()
          .map(it ->
              expected.computeIfAbsent(
                  it, _ -> new Endpoints.Served(new TreeMap<>(), new TreeMap<>())))
          .ifPresent(served -> add(served, thread.running()));
    }
    for (StreamThread thread : world.members()) {
      world.check(
          thread.endpoints().equals(expected),
          () -> thread.name() + " has wrong endpoints:\n" + thread.endpoints() + "\n" + expected);
    }
  }

  private void add(Endpoints.Served served, PartitionSet<TaskKey> tasks) {
    tasks.forEach((key, partition) -> {
      Map<String, Set<Integer>> byTopic =
          key.role() == Role.ACTIVE ? served.active() : served.standby();
      for (OffsetKey input :
          StreamsApplication.inputsOf(key.subtopology(), partition, world.image())) {
        byTopic.computeIfAbsent(input.topic(), _ -> new TreeSet<>()).add(partition);
      }
    });
  }
}
