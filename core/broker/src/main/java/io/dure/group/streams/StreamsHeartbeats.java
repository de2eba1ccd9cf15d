package io.dure.group.streams;

import io.dure.group.member.PartitionSet;
import io.dure.group.streams.StreamsResponse.Rejected;
import io.dure.group.streams.TaskKey.Role;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.model.ShutdownRequest;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Handles one StreamsGroupHeartbeat request. */
public final class StreamsHeartbeats {
  /** Limits the heap usage of a topology, and thereby the size of its record. */
  private static final int MAX_TOPOLOGY_BYTES = 2 << 20;

  private static final int MAX_TAG_BYTES = 16 << 10;

  /** The epoch of a new group and of its empty target assignment, as in Kafka. */
  private static final int FIRST_EPOCH = 1;

  /**
   * An application fails if a source is missing for two heartbeat intervals. With Kafka's interval,
   * it waits as long as on Kafka for a topic that is being created.
   */
  private static final int MISSING_SOURCE_INTERVAL_MS = 5_000;

  private final StreamsGroup group;
  private final StreamsHeartbeat request;
  private final StreamsContext context;
  private final StreamsMembership membership;
  private final TargetTasks targets;
  private final TopologyLayout layout;

  public StreamsHeartbeats(StreamsGroup group, StreamsHeartbeat request, StreamsContext context) {
    this.group = group;
    this.request = request;
    this.context = context;
    this.membership = new StreamsMembership(group, context);
    this.targets = new TargetTasks(group, context);
    this.layout = group.layout(context.image());
  }

  /** Returns the rejection of a request whose tags or topology no group accepts. */
  public static Optional<Rejected> excess(StreamsHeartbeat request, ClusterImage image) {
    if (StreamsSize.ofEntries(request.tags().orElse(Map.of())) > MAX_TAG_BYTES) {
      return Optional.of(
          new Rejected(
              WireError.INVALID_REQUEST,
              "The client tags can't exceed " + MAX_TAG_BYTES + " bytes."));
    }
    if (request.tags().orElse(Map.of()).keySet().stream()
        .anyMatch(ShutdownRequest::isReservedTag)) {
      return Optional.of(
          new Rejected(
              WireError.INVALID_REQUEST,
              "The names of client tags can't start with " + ShutdownRequest.TAG_PREFIX));
    }
    return request
        .topology()
        .flatMap(it -> topologyError(it, image))
        .map(it -> new Rejected(WireError.STREAMS_INVALID_TOPOLOGY, it));
  }

  private static Optional<String> topologyError(Topology topology, ClusterImage image) {
    long bytes = StreamsSize.ofTopology(topology);
    if (bytes > MAX_TOPOLOGY_BYTES) {
      return Optional.of(
          "The topology needs %d bytes of memory, but at most %d are allowed. Divide it among several applications."
              .formatted(bytes, MAX_TOPOLOGY_BYTES));
    }
    return TopologyLayout.validationError(topology)
        .or(() ->
            Optional.of(StreamsGroup.layoutOf(topology, image))
                .filter(it -> it.taskCount() > TopologyLayout.MAX_TASKS)
                .flatMap(TopologyLayout::problem)
                .map(Status::detail));
  }

  /** Returns the size of a new group with its first member and its active tasks. */
  public static long sizeOfNew(StreamsHeartbeat join, ClusterImage image) {
    Topology topology = join.topology().orElseThrow();
    return StreamsSize.GROUP_BYTES
        + StreamsSize.ofTopology(topology)
        + StreamsSize.ofMember(join.groupId(), join.memberId(), join.applyTo(MemberDetails.UNKNOWN))
        + StreamsSize.ofTasks(
            topology.subtopologies().size(), StreamsGroup.layoutOf(topology, image).taskCount());
  }

  /** Creates an empty group with the topology of its first member. The epoch is stored last. */
  public static void create(StreamsHeartbeat join, StreamsContext context) {
    String id = join.groupId();
    context.store(new StreamsRecord.OfTopology(id, join.topology()));
    context.store(
        new StreamsRecord.OfTargetEpoch(
            id, Optional.of(new StreamsRecord.TargetEpoch(FIRST_EPOCH, context.wallMs()))));
    context.store(
        new StreamsRecord.OfEpoch(id, Optional.of(new StreamsRecord.GroupEpoch(FIRST_EPOCH, 0))));
  }

  /** Returns whether there is enough memory for the sender's details, and counts a rejection. */
  public boolean admit() {
    Optional<StreamsMember> known = known();
    if (request.leaves() || (known.isEmpty() && !request.joins())) {
      return true;
    }
    MemberDetails details =
        request.applyTo(known.map(StreamsMember::details).orElse(MemberDetails.UNKNOWN));
    long growth =
        StreamsSize.ofMember(group.id(), request.memberId(), details)
            - known.map(it -> StreamsSize.ofMember(group.id(), it.id(), it.details())).orElse(0L);
    growth += known.isEmpty() ? StreamsSize.ofNextAssignment(group, layout, group.size() + 1L) : 0;
    return context.memory().admit(group.id(), context.memory().stepOf(group.sizeBytes()), growth);
  }

  /** Returns the sender, or the static member that it replaces. */
  private Optional<StreamsMember> known() {
    return request
        .instanceId()
        .flatMap(group::staticMember)
        .or(() -> group.member(request.memberId()));
  }

  public StreamsResponse.Heartbeat handle() {
    Optional<PartitionSet<TaskKey>> owned = request.owned().map(this::existing);
    // A standby is dropped without revocation when it becomes active, and harms no other member.
    Optional<Rejected> rejection =
        membership
            .rejection(request, owned.map(it -> TaskKey.recast(it, Role.ACTIVE, Role.ACTIVE)))
            .map(Rejected::of)
            .or(() -> mismatch().map(it -> new Rejected(WireError.INVALID_REQUEST, it)));
    if (rejection.isPresent()) {
      return rejection.get();
    }
    if (!request.leaves()) {
      update();
    }
    if (request.shutsDown()) {
      membership.requestShutdown(group.member(request.memberId()).orElseThrow());
    }
    if (request.leaves()) {
      return leave();
    }
    StreamsMember before = group.member(request.memberId()).orElseThrow();
    return membership
        .advance(before, request.memberEpoch(), owned, PartitionSet::none)
        .<StreamsResponse.Heartbeat>map(Rejected::of)
        .orElseGet(() -> accepted(before.memberAssignment().assigned(), owned));
  }

  private boolean exists(TaskKey key, int partition) {
    // A member still reports its tasks after their topics were deleted.
    return layout.has(key.subtopology(), partition)
        || group
            .member(request.memberId())
            .filter(it -> it.memberAssignment().holds(key, partition))
            .isPresent();
  }

  private PartitionSet<TaskKey> existing(Map<TaskKey, List<Integer>> tasks) {
    var all = new PartitionSet.Builder<TaskKey>();
    tasks.forEach((key, partitions) ->
        partitions.stream().filter(it -> exists(key, it)).forEach(it -> all.add(key, it)));
    return all.build();
  }

  /** Returns how the reported tasks contradict the group's topology. */
  private Optional<String> mismatch() {
    if (request.leaves() || layout.problem().isPresent()) {
      return Optional.empty();
    }
    for (Map.Entry<TaskKey, List<Integer>> tasks : request.owned().orElse(Map.of()).entrySet()) {
      String id = tasks.getKey().subtopology();
      if (group.subtopology(id).isEmpty()) {
        return Optional.of("Subtopology " + id + " does not exist in the topology.");
      }
      // A task that became active in a lost response is still reported as a standby.
      Optional<Integer> unknown =
          tasks.getValue().stream()
              .filter(
                  it -> !exists(tasks.getKey(), it) && !exists(new TaskKey(id, Role.ACTIVE), it))
              .findFirst();
      if (unknown.isPresent()) {
        return Optional.of(
            "Task %d for subtopology %s is invalid. Number of tasks for this subtopology: %d"
                .formatted(unknown.get(), id, layout.tasks().getOrDefault(id, 0)));
      }
    }
    return Optional.empty();
  }

  private StreamsResponse.Heartbeat leave() {
    StreamsMember member = group.member(request.memberId()).orElseThrow();
    if (request.leavesTemporarily()) {
      membership.leaveTemporarily(member);
    } else {
      targets.remove(List.of(member));
    }
    return new StreamsResponse.Left(request.memberEpoch());
  }

  /** Stores what the member reports about itself, and updates the target assignment. */
  private void update() {
    Optional<StreamsMember> known = known();
    MemberDetails before =
        known.map(it -> it.detailsFor(request.memberId())).orElse(MemberDetails.UNKNOWN);
    MemberDetails details = request.applyTo(before);
    if (group.isEmpty() && context.settings().initialDelayMs() > 0) {
      targets.delay(
          context.settings().initialDelayMs(),
          "Assignment delayed due to the configured initial rebalance delay.");
    }
    if (known.isEmpty()
        || !details.processId().equals(before.processId())
        || !details.tags().equals(before.tags())
        || targets.haveInputsChanged()) {
      targets.startEpoch();
    }
    membership.replaceStaticMember(request.instanceId(), request.memberId());
    if (known.isEmpty() || !details.equals(before)) {
      membership.storeDetails(request.memberId(), details);
    }
    updateLocalState();
    targets.assignIfDue();
  }

  /** Keeps the reported offsets if they leave memory for the tasks. They are only hints. */
  private void updateLocalState() {
    if (request.offsets().isEmpty() && request.endOffsets().isEmpty()) {
      return;
    }
    LocalState before = group.localState(request.memberId());
    var state =
        new LocalState(
            request.offsets().map(this::ofTopology).orElse(before.offsets()),
            request.endOffsets().map(this::ofTopology).orElse(before.endOffsets()));
    long growth = StreamsSize.ofState(state) - StreamsSize.ofState(before);
    long reserve = StreamsSize.ofNextAssignment(group, layout, group.size());
    boolean fits = context.memory().fits(MemoryBudget.Growth.NEW, growth + reserve);
    group.setLocalState(request.memberId(), fits ? state : LocalState.NONE);
  }

  /** Returns the offsets of the topology's tasks, which share the topology's strings. */
  private Map<Task, Long> ofTopology(Map<Task, Long> offsets) {
    var kept = new TreeMap<Task, Long>();
    offsets.forEach((task, offset) ->
        group
            .subtopology(task.subtopology())
            .filter(it ->
                task.partition() >= 0 && task.partition() < layout.tasks().getOrDefault(it.id(), 0))
            .ifPresent(it -> kept.put(new Task(it.id(), task.partition()), offset)));
    return kept;
  }

  private StreamsResponse.Heartbeat accepted(
      PartitionSet<TaskKey> before, Optional<PartitionSet<TaskKey>> owned) {
    StreamsMember member = group.member(request.memberId()).orElseThrow();
    PartitionSet<TaskKey> assigned = member.memberAssignment().assigned();
    // A member that has missed a response reports its tasks again.
    boolean knowsTasks =
        !request.joins() && assigned.equals(before) && owned.map(assigned::equals).orElse(true);
    boolean knowsEndpoints = request.endpointsEpoch() == group.endpointsEpoch();
    boolean lacksSource =
        layout.problem().filter(it -> it.code() == Status.Code.MISSING_SOURCE_TOPICS).isPresent();
    int patientMs = Math.min(MISSING_SOURCE_INTERVAL_MS, context.settings().sessionMs() / 3);
    int intervalMs = Math.max(membership.intervalMs(member), lacksSource ? patientMs : 0);
    group
        .sessions()
        .recordConnection(member.id(), request.connection(), context.nowMs() + intervalMs);
    return new StreamsResponse.Accepted(
        member.epoch(),
        intervalMs,
        context.settings(),
        statuses(member),
        knowsTasks ? Optional.empty() : Optional.of(assigned),
        group.endpointsEpoch(),
        knowsEndpoints ? Optional.empty() : Optional.of(Endpoints.of(group, context.image())),
        layout.missing());
  }

  private List<Status> statuses(StreamsMember member) {
    var all = new ArrayList<Status>();
    group.delayReason().ifPresent(it -> all.add(new Status(Status.Code.ASSIGNMENT_DELAYED, it)));
    layout.problem().ifPresent(all::add);
    member
        .details()
        .shutdown()
        .ifPresent(it ->
            all.add(
                new Status(
                    Status.Code.SHUTDOWN_APPLICATION,
                    "Streams group member "
                        + it.member()
                        + " encountered a fatal error and requested a shutdown for the entire application.")));
    List<String> missing =
        context.settings().tags().stream()
            .filter(it -> !member.details().tags().containsKey(it))
            .toList();
    if (!missing.isEmpty()) {
      all.add(
          new Status(
              Status.Code.MISSING_CLIENT_TAGS,
              "Missing required client tags for rack-aware standby assignment: "
                  + missing
                  + ". Set client.tag.NAME in the application."));
    }
    return all;
  }
}
