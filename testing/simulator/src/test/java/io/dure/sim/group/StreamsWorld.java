package io.dure.sim.group;

import io.dure.base.Modified;
import io.dure.group.GroupCommand;
import io.dure.group.GroupRecord;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.GroupShard;
import io.dure.group.OffsetReaders;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import io.dure.group.streams.MemberDetails;
import io.dure.group.streams.StreamsMember;
import io.dure.group.streams.StreamsRecord;
import io.dure.group.streams.StreamsResponse;
import io.dure.group.streams.Task;
import io.dure.group.streams.TaskKey;
import io.dure.group.streams.TaskKey.Role;
import io.dure.group.streams.Topology;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.sim.SimRng;
import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A streams group with its threads and its coordinator, and the invariants that always hold. */
final class StreamsWorld extends CoordinatorWorld<TaskKey, StreamThread> {
  private static final GroupSettings SETTINGS =
      Modified.of(GroupSettings.DEFAULTS)
          .with(
              GroupSettings::streams,
              Map.of("group.streams.session.timeout.ms", Integer.toString(SESSION_MS)))
          .get();

  private static final int MAX_CREATION_MS = 3_000;

  private record Creation(long atMs, InternalTopic topic) {}

  private final StreamsApplication application;
  private final List<Creation> creations = new ArrayList<>();

  /** The tasks that each process has on its disk, with the time at which it last started them. */
  private final Map<String, Map<Task, Long>> localStates = new HashMap<>();

  /** The details, targets and assignments in the committed records, by member. */
  private final Map<String, MemberDetails> details = new HashMap<>();

  private final Map<String, PartitionSet<TaskKey>> targets = new HashMap<>();

  private final Map<String, MemberAssignment<TaskKey>> assignments = new HashMap<>();

  /** The committed target assignments by epoch, each as the {@link #placement}s of its members. */
  private final Map<Integer, List<String>> placements = new HashMap<>();

  /** Whether a record of the group was committed since the coordinator's view was checked. */
  private boolean hasChanged;

  /** The topology with which threads start, and the one in the committed records. */
  private Topology topology;

  private Optional<Topology> storedTopology = Optional.empty();

  StreamsWorld(
      StreamsApplication application, SimRng rng, long seed, int lostPerMille, Trace.Sink sink) {
    super(SETTINGS, rng, seed, lostPerMille, sink);
    this.application = application;
    this.topology = application.topology();
  }

  static PartitionSet<TaskKey> active(PartitionSet<TaskKey> tasks) {
    return tasks.mapKeys(key -> Optional.of(key).filter(it -> it.role() == Role.ACTIVE));
  }

  /** Returns the tasks with their roles replaced by one and the same. */
  private static PartitionSet<TaskKey> inAnyRole(PartitionSet<TaskKey> tasks) {
    return tasks.mapKeys(key -> Optional.of(new TaskKey(key.subtopology(), Role.ACTIVE)));
  }

  // ---- used by threads

  StreamsApplication application() {
    return application;
  }

  Topology topology() {
    return topology;
  }

  /** Gives the threads that start from now on another topology, with the same tasks. */
  void releaseNextTopology() {
    topology = new Topology(topology.epoch() + 1, topology.subtopologies());
  }

  boolean hasTopology(Topology expected) {
    return storedTopology.equals(Optional.of(expected));
  }

  Map<Task, Long> localStateOf(StreamsProcess process) {
    return new TreeMap<>(localStates.getOrDefault(process.id(), Map.of()));
  }

  /** Returns whether the committed records have an assignment for the member. */
  boolean isMember(String memberId) {
    return assignments.containsKey(memberId);
  }

  /** Creates the topics after a delay, as the broker does on behalf of a member. */
  void createLater(List<InternalTopic> topics) {
    for (InternalTopic topic : topics) {
      creations.add(new Creation(nowMs() + rng().between(0, MAX_CREATION_MS), topic));
    }
  }

  @Override
  void advance(long ms) {
    for (Creation each : creations) {
      if (each.atMs() <= nowMs() && image().topic(each.topic().name()).isEmpty()) {
        createTopic(each.topic().name(), 0, each.topic().partitions());
      }
    }
    creations.removeIf(it -> it.atMs() <= nowMs());
    super.advance(ms);
  }

  @Override
  void maybeCommit(StreamThread thread) {
    if (!thread.isFrozen()) {
      commits()
          .maybeSend(
              thread.committer(),
              active(thread.running()),
              (key, partition) ->
                  StreamsApplication.inputsOf(key.subtopology(), partition, image()),
              nowMs());
    }
  }

  // ---- invariants

  /** Checks the tasks that a thread now runs against those of the other threads. */
  void onTasksStarted(StreamThread thread) {
    PartitionSet<TaskKey> tasks = thread.running();
    trace(() -> thread.name() + " runs " + tasks);
    if (thread.isZombie()) {
      return;
    }
    commits().recordOwner(thread.name(), active(tasks));
    Map<Task, Long> state =
        localStates.computeIfAbsent(thread.process().id(), _ -> new HashMap<>());
    tasks.forEach((key, partition) -> {
      if (StreamsApplication.hasState(key.subtopology())) {
        state.put(new Task(key.subtopology(), partition), nowMs());
      }
    });
    check(
        inAnyRole(tasks).size() == tasks.size(), () -> thread.name() + " has a task in two roles");
    for (StreamThread other : members()) {
      if (!other.name().equals(thread.name()) && !other.isZombie()) {
        check(
            !active(tasks).overlaps(other.running()),
            () -> "a task is active in both " + thread.name() + " and " + other.name());
        check(
            !other.process().id().equals(thread.process().id())
                || !inAnyRole(tasks).overlaps(inAnyRole(other.running())),
            () -> "a process runs a task in both " + thread.name() + " and " + other.name());
      }
    }
  }

  @Override
  void onCommitted(GroupRecord record) {
    if (!(record instanceof GroupRecord.OfStreams(StreamsRecord change))) {
      return;
    }
    hasChanged = true;
    switch (change) {
      case StreamsRecord.OfMember it ->
          details.compute(it.memberId(), (_, _) -> it.value().orElse(null));
      case StreamsRecord.OfTarget it ->
          targets.put(it.memberId(), it.value().orElse(PartitionSet.none()));
      case StreamsRecord.OfAssignment it ->
          it.value()
              .ifPresentOrElse(
                  next -> onAssigned(it.memberId(), next), () -> onRemoved(it.memberId()));
      case StreamsRecord.OfTargetEpoch it ->
          it.value().ifPresent(epoch -> onTargetEpoch(epoch.number()));
      case StreamsRecord.OfTopology it -> {
        check(details.isEmpty(), () -> "the topology was replaced under " + details.keySet());
        storedTopology = it.value();
      }
      case StreamsRecord.OfEpoch _ -> {}
    }
  }

  private void onTargetEpoch(int epoch) {
    placements.put(
        epoch,
        details.entrySet().stream()
            .map(it ->
                placement(it.getValue(), targets.getOrDefault(it.getKey(), PartitionSet.none())))
            .sorted()
            .toList());
  }

  /** Describes a member's part in a target assignment, without its ID. */
  private static String placement(MemberDetails member, PartitionSet<TaskKey> target) {
    return member.processId() + " " + member.tags() + " " + target;
  }

  /** Checks that a member does not close a task that it is to keep, also in another role. */
  private void onAssigned(String memberId, MemberAssignment<TaskKey> next) {
    MemberAssignment<TaskKey> before = assignments.put(memberId, next);
    // A member with epoch 0 is joining, and has no open stores.
    if (before == null || next.epoch() == 0) {
      return;
    }
    PartitionSet<TaskKey> kept =
        inAnyRole(before.assigned())
            .and(inAnyRole(targets.getOrDefault(memberId, PartitionSet.none())));
    check(
        inAnyRole(next.assigned()).containsAll(kept),
        () ->
            memberId + " must close a task that only changes its role: " + before + " to " + next);
    if (kept.and(next.assigned()).minus(before.assigned()).size() > 0) {
      count("promotions");
    }
  }

  private void onRemoved(String memberId) {
    assignments.remove(memberId);
    for (StreamThread thread : members()) {
      if (thread.name().equals(memberId)) {
        check(thread.mayBeRemoved(), memberId + " was removed although it follows the protocol");
        thread.onRemoved();
      }
    }
  }

  /** Checks the coordinator's view of the epochs and of the tasks. */
  void checkCoordinator() {
    if (hasChanged) {
      hasChanged = false;
      described().ifPresent(this::checkCoordinator);
      described().ifPresent(this::checkTarget);
    }
  }

  private void checkCoordinator(StreamsResponse.Described group) {
    check(group.targetEpoch() <= group.epoch(), () -> "target epoch exceeds group epoch: " + group);
    PartitionSet<TaskKey> taken = PartitionSet.none();
    var byProcess = new HashMap<String, PartitionSet<TaskKey>>();
    var instanceIds = new HashSet<String>();
    for (StreamsResponse.DescribedMember each : group.members()) {
      StreamsMember member = each.member();
      check(
          member.epoch() <= group.targetEpoch(),
          () -> "member epoch exceeds the target epoch: " + group);
      check(
          member.instanceId().map(instanceIds::add).orElse(true),
          () -> "two members have one instance ID: " + group);
      PartitionSet<TaskKey> held = member.memberAssignment().held();
      check(!taken.overlaps(held), () -> "a task has two active owners: " + group);
      taken = taken.plus(active(held));
      String process = member.details().processId();
      PartitionSet<TaskKey> others = byProcess.getOrDefault(process, PartitionSet.none());
      check(!others.overlaps(inAnyRole(held)), () -> process + " has a task twice: " + group);
      byProcess.put(process, others.plus(inAnyRole(held)));
    }
  }

  /** Checks that a target assignment that counts as current was made for the current members. */
  private void checkTarget(StreamsResponse.Described group) {
    List<String> made = placements.get(group.epoch());
    List<String> now =
        group.members().stream()
            .map(it -> placement(it.member().details(), it.target()))
            .sorted()
            .toList();
    check(
        made == null || made.equals(now),
        () -> "the members have changed within epoch " + group.epoch() + ":\n" + made + "\n" + now);
  }

  @Override
  Object durableState(GroupShard of) {
    var all = new ArrayList<Object>();
    all.add(query(of, new GroupCommand.FetchAllOffsets(GROUP, OffsetReaders.STABLE)));
    described(of)
        .ifPresent(group -> {
          all.add(List.of(group.state(), group.epoch(), group.targetEpoch(), group.topology()));
          group.members().forEach(it -> all.add(List.of(it.member(), it.target())));
        });
    return all;
  }

  /** Returns the coordinator's description of the group, or empty if it does not exist. */
  Optional<StreamsResponse.Described> described() {
    return described(shard());
  }

  private Optional<StreamsResponse.Described> described(GroupShard of) {
    var response =
        (GroupResponse.StreamsDescribed)
            query(of, new GroupCommand.StreamsDescribe(GROUP, image()));
    return response.description() instanceof StreamsResponse.Described group
        ? Optional.of(group)
        : Optional.empty();
  }
}
