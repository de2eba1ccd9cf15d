package io.dure.group.streams;

import io.dure.base.TopicId;
import io.dure.group.member.Hashes;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import io.dure.group.member.Roster;
import io.dure.group.streams.TaskKey.Role;
import io.dure.group.streams.Topology.Subtopology;
import io.dure.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A streams group. Its durable state changes only through records passed to {@link #apply}. The
 * initial delay and the members' local state are not durable.
 */
public final class StreamsGroup extends Roster<TaskKey, StreamsMember> {
  public static final String TYPE = "streams";

  private static final Topology NO_TOPOLOGY = new Topology(0, List.of());

  /** The owner of a topic that the topology does not read. No member has its tasks. */
  private static final TaskKey NO_TASKS = new TaskKey("", Role.STANDBY);

  private Optional<Topology> topology = Optional.empty();
  private Map<String, Subtopology> subtopologies = Map.of();
  private Map<String, String> readers = Map.of();

  /** The members that have each task in any role. A replay can pass through several active ones. */
  private final Map<Task, List<StreamsMember>> holders = new HashMap<>();

  private final Map<String, LocalState> localStates = new HashMap<>();
  private long inputsHash;
  private long endpointsHash;
  private int targetTasks;
  private long detailBytes;

  /** The last layout, and the end offset of the image for which it was computed. */
  private Optional<TopologyLayout> layout = Optional.empty();

  private long layoutImageEnd;

  /** A hash of the numbers of partitions of the input topics in that image. */
  private long partitionsHash;

  private Optional<String> delayReason = Optional.empty();

  public StreamsGroup(String id) {
    super(id);
  }

  /** Returns whether a member has stayed disconnected. A static member may be restarting. */
  boolean isAbsent(StreamsMember member, long nowMs) {
    return member.instanceId().isEmpty() && sessions().isAbsent(member.id(), nowMs);
  }

  @Override
  public String type() {
    return TYPE;
  }

  // ---- durable state

  public void apply(StreamsRecord record) {
    switch (record) {
      case StreamsRecord.OfEpoch r -> {
        setEpoch(r.value().map(StreamsRecord.GroupEpoch::number).orElse(0));
        inputsHash = r.value().map(StreamsRecord.GroupEpoch::inputsHash).orElse(0L);
      }
      case StreamsRecord.OfTopology r -> setTopology(r.value());
      case StreamsRecord.OfTargetEpoch r -> {
        setTargetEpoch(r.value().map(StreamsRecord.TargetEpoch::number).orElse(0));
        targetTasks = targets().values().stream().mapToInt(PartitionSet::size).sum();
      }
      case StreamsRecord.OfMember r ->
          r.value()
              .ifPresentOrElse(
                  it ->
                      put(
                          new StreamsMember(
                              r.memberId(), it, memberOrNew(r.memberId()).memberAssignment())),
                  () -> removeMember(r.memberId()));
      case StreamsRecord.OfTarget r ->
          r.value()
              .ifPresentOrElse(it -> putTarget(r.memberId(), it), () -> removeTarget(r.memberId()));
      case StreamsRecord.OfAssignment r -> {
        // In a compacted log, a member's assignment may precede its details.
        if (r.value().isPresent() || member(r.memberId()).isPresent()) {
          put(
              new StreamsMember(
                  r.memberId(),
                  memberOrNew(r.memberId()).details(),
                  r.value().orElse(MemberAssignment.none())));
        }
      }
    }
  }

  private StreamsMember memberOrNew(String memberId) {
    return member(memberId)
        .orElseGet(
            () -> new StreamsMember(memberId, MemberDetails.UNKNOWN, MemberAssignment.none()));
  }

  private void setTopology(Optional<Topology> next) {
    detailBytes -= StreamsSize.ofTopology(topology());
    topology = next;
    detailBytes += StreamsSize.ofTopology(topology());
    layout = Optional.empty();
    subtopologies = new HashMap<>();
    readers = new HashMap<>();
    for (Subtopology each : topology().subtopologies()) {
      subtopologies.put(each.id(), each);
      each.inputs().forEach(topic -> readers.put(topic, each.id()));
    }
  }

  private void removeMember(String memberId) {
    remove(memberId);
    setLocalState(memberId, LocalState.NONE);
  }

  @Override
  protected void index(StreamsMember member, int sign) {
    detailBytes += sign * StreamsSize.ofMember(id(), member.id(), member.details());
    endpointsHash += sign * Endpoints.hashOf(member);
    member
        .memberAssignment()
        .held()
        .forEach((key, partition) -> {
          var task = new Task(key.subtopology(), partition);
          List<StreamsMember> all = holders.computeIfAbsent(task, _ -> new ArrayList<>(2));
          all.removeIf(other -> other.id().equals(member.id()));
          if (sign > 0) {
            all.add(member);
          } else if (all.isEmpty()) {
            holders.remove(task);
          }
        });
  }

  /**
   * Returns the tombstones that delete the group. The epoch tombstone is first, so that a replay
   * can detect an interrupted deletion.
   */
  public List<StreamsRecord> tombstones() {
    var all = new ArrayList<StreamsRecord>();
    all.add(new StreamsRecord.OfEpoch(id(), Optional.empty()));
    var memberIds = new TreeSet<>(targets().keySet());
    members().forEach(member -> memberIds.add(member.id()));
    memberIds.forEach(memberId -> all.addAll(tombstonesOf(memberId)));
    all.add(new StreamsRecord.OfTargetEpoch(id(), Optional.empty()));
    all.add(new StreamsRecord.OfTopology(id(), Optional.empty()));
    return all;
  }

  List<StreamsRecord> tombstonesOf(String memberId) {
    return List.of(
        new StreamsRecord.OfAssignment(id(), memberId, Optional.empty()),
        new StreamsRecord.OfTarget(id(), memberId, Optional.empty()),
        new StreamsRecord.OfMember(id(), memberId, Optional.empty()));
  }

  @Override
  public boolean isGone() {
    return super.isGone() && topology.isEmpty();
  }

  /** Returns whether the creation or the deletion of the group was interrupted. */
  public boolean isIncomplete() {
    return epoch() == 0 || topology.isEmpty();
  }

  @Override
  public long sizeBytes() {
    return StreamsSize.GROUP_BYTES
        + detailBytes
        + assignmentBytes()
        + (long) StreamsSize.TASK_BYTES * Math.max(targetTasks, holders.size());
  }

  // ---- tasks

  /**
   * Returns the tasks that no other member of the process has, because they would share a state
   * directory, and that are not active in another member if they are wanted as active.
   */
  @Override
  public PartitionSet<TaskKey> freeFor(String memberId, PartitionSet<TaskKey> wanted) {
    return freeFor(memberId, memberOrNew(memberId).details().processId(), wanted);
  }

  PartitionSet<TaskKey> freeFor(String memberId, String process, PartitionSet<TaskKey> wanted) {
    var free = new PartitionSet.Builder<TaskKey>();
    wanted.forEach((key, partition) -> {
      boolean isFree = true;
      for (StreamsMember other :
          holders.getOrDefault(new Task(key.subtopology(), partition), List.of())) {
        boolean competes =
            key.role() == Role.ACTIVE && other.memberAssignment().holds(key, partition);
        boolean sharesState = other.details().processId().equals(process);
        isFree &= other.id().equals(memberId) || !(competes || sharesState);
      }
      if (isFree) {
        free.add(key, partition);
      }
    });
    return free.build();
  }

  @Override
  public TaskKey keyOf(TopicId topic, String name) {
    String reader = readers.get(name);
    return reader == null ? NO_TASKS : new TaskKey(reader, Role.ACTIVE);
  }

  @Override
  public Set<String> subscribedTopics() {
    return isEmpty() ? Set.of() : new TreeSet<>(readers.keySet());
  }

  Topology topology() {
    return topology.orElse(NO_TOPOLOGY);
  }

  Optional<Subtopology> subtopology(String id) {
    return Optional.ofNullable(subtopologies.get(id));
  }

  TopologyLayout layout(ClusterImage image) {
    if (layout.isEmpty() || layoutImageEnd != image.endOffset()) {
      layout = Optional.of(layoutOf(topology(), image));
      layoutImageEnd = image.endOffset();
      partitionsHash =
          readers.keySet().stream()
              .mapToLong(it -> Hashes.mixed(Hashes.mixed(it.hashCode()) + partitionsOf(it, image)))
              .sum();
    }
    return layout.get();
  }

  static TopologyLayout layoutOf(Topology topology, ClusterImage image) {
    return TopologyLayout.of(topology, name -> partitionsOf(name, image));
  }

  static int partitionsOf(String topic, ClusterImage image) {
    return image.topic(topic).map(it -> it.partitions().size()).orElse(0);
  }

  /** Returns Kafka's name for the group's state, which depends on the topics. */
  public String stateName(ClusterImage image) {
    return !isEmpty() && layout(image).problem().isPresent() ? "NotReady" : stateName();
  }

  long inputsHash() {
    return inputsHash;
  }

  /** Returns the number of active and standby tasks in the last target assignment. */
  int targetTasks() {
    return targetTasks;
  }

  /**
   * Returns a number that changes with the tasks of any endpoint and with the partitions in the
   * last {@link #layout}. It is derived from them, because a counter could repeat a value on
   * another coordinator.
   */
  int endpointsEpoch() {
    // As in Kafka, it is 0 in a group without endpoints.
    return endpointsHash == 0
        ? 0
        : Long.hashCode(endpointsHash + partitionsHash) & Integer.MAX_VALUE;
  }

  // ---- transient state

  LocalState localState(String memberId) {
    return localStates.getOrDefault(memberId, LocalState.NONE);
  }

  void setLocalState(String memberId, LocalState state) {
    detailBytes += StreamsSize.ofState(state) - StreamsSize.ofState(localState(memberId));
    if (state.equals(LocalState.NONE)) {
      localStates.remove(memberId);
    } else {
      localStates.put(memberId, state);
    }
  }

  /** Returns why the next target assignment is postponed. */
  Optional<String> delayReason() {
    return delayReason;
  }

  void setDelayReason(Optional<String> reason) {
    delayReason = reason;
  }
}
