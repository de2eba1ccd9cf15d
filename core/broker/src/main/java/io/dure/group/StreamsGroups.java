package io.dure.group;

import io.dure.group.classic.Member;
import io.dure.group.streams.StreamsContext;
import io.dure.group.streams.StreamsGroup;
import io.dure.group.streams.StreamsHeartbeat;
import io.dure.group.streams.StreamsHeartbeats;
import io.dure.group.streams.StreamsMembership;
import io.dure.group.streams.StreamsResponse;
import io.dure.group.streams.StreamsResponse.Rejected;
import io.dure.group.streams.StreamsSettings;
import io.dure.group.streams.TargetTasks;
import io.dure.group.streams.TopologyChange;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * Handles the commands for streams groups: finds or creates the group, converts an empty classic
 * group and back, and applies the rules in {@code group.streams}. Changes of topics and settings
 * take effect with the next heartbeat.
 *
 * <p>If a replay finds records of two group types for one ID, the type of the later record wins.
 * The endpoint epoch is a hash of the endpoints and their tasks, because a counter could repeat a
 * value on another coordinator. The coordinator only names the missing internal topics; the handler
 * creates them as the member's own CreateTopics request.
 *
 * <p>A request to shut down is stored in the record of each current member, so it survives a change
 * of the coordinator, and ends with those members. All members run the same topology, which is
 * replaced only if all of them have left or are absent.
 */
final class StreamsGroups {
  private final GroupTable table;
  private final GroupSettings settings;
  private final MemoryBudget memory;
  private ClusterImage image = ClusterImage.EMPTY;

  StreamsGroups(GroupTable table, GroupSettings settings, MemoryBudget memory) {
    this.table = table;
    this.settings = settings;
    this.memory = memory;
  }

  /** Stores the image, unless a command has already brought a later one. */
  void onImage(ClusterImage next) {
    if (next.endOffset() >= image.endOffset()) {
      image = next;
    }
  }

  private Optional<StreamsGroup> find(String groupId) {
    return table.find(groupId).flatMap(Group::streams);
  }

  StreamsResponse.Heartbeat heartbeat(
      GroupCommand.OfStreams command, GroupDecisionBuilder decision) {
    onImage(command.image());
    StreamsHeartbeat request = command.heartbeat();
    StreamsContext context = context(request.groupId(), decision);
    Optional<StreamsGroup> known = find(request.groupId());
    Optional<TopologyChange> change = known.flatMap(it -> TopologyChange.of(it, request, context));
    boolean isNew = known.isEmpty() || change.isPresent();
    Optional<Rejected> rejection =
        StreamsHeartbeats.excess(request, image)
            .or(() -> known.isEmpty() ? create(request, context, decision) : Optional.empty())
            .or(() -> change.flatMap(it -> replaceTopology(known.orElseThrow(), it, request)));
    if (rejection.isPresent()) {
      return rejection.get();
    }
    var rules = new StreamsHeartbeats(find(request.groupId()).orElseThrow(), request, context);
    StreamsResponse.Heartbeat response = isNew || rules.admit() ? rules.handle() : noMemory();
    table.recountMembers(request.groupId());
    return response;
  }

  /** Creates the group in place of an empty classic one, or returns why that is not possible. */
  private Optional<Rejected> create(
      StreamsHeartbeat request, StreamsContext context, GroupDecisionBuilder decision) {
    String id = request.groupId();
    Optional<Group> known = table.find(id);
    boolean isTaken =
        known
            .map(it -> !it.isEmpty() || it.consumer().isPresent())
            .orElse(table.shares().contains(id));
    if (isTaken || !request.joins()) {
      return known
          .filter(it -> request.joins() && it.size() > 0)
          .map(StreamsGroups::stillClassic)
          .or(() -> Optional.of(notFound(id, request.leaves() ? "Group " : "Streams group ")));
    }
    if (known.isEmpty() && table.size() >= settings.maxGroups()) {
      return Optional.of(
          new Rejected(WireError.POLICY_VIOLATION, GroupAdmission.tooMany(settings.maxGroups())));
    }
    if (!table.admission().admitNew(id, StreamsHeartbeats.sizeOfNew(request, image))) {
      return Optional.of(noMemory());
    }
    known.ifPresent(group -> Conversion.deleteEmpty(group, decision));
    StreamsHeartbeats.create(request, context);
    return Optional.empty();
  }

  /** Gives the group the topology of a joining member, or returns why that is not possible. */
  private Optional<Rejected> replaceTopology(
      StreamsGroup group, TopologyChange change, StreamsHeartbeat join) {
    Optional<Rejected> rejection = change.rejection();
    if (rejection.isPresent()) {
      return rejection;
    }
    long growth = StreamsHeartbeats.sizeOfNew(join, image) - group.sizeBytes();
    if (!memory.admit(group.id(), memory.stepOf(group.sizeBytes() + growth), growth)) {
      return Optional.of(noMemory());
    }
    change.apply();
    return Optional.empty();
  }

  private static Rejected stillClassic(Group group) {
    int sessionMs = group.members().stream().mapToInt(Member::sessionTimeoutMs).max().orElse(0);
    return new Rejected(
        WireError.GROUP_ID_NOT_FOUND,
        "Group %s is not a streams group. It still has members that use the classic protocol. Stop all instances first. A stopped instance remains a member for at most %d s."
            .formatted(group.id(), Math.ceilDiv(sessionMs, 1_000)));
  }

  private static Rejected noMemory() {
    return new Rejected(WireError.POLICY_VIOLATION, GroupAdmission.NO_MEMORY);
  }

  private Rejected notFound(String id, String kind) {
    boolean exists = table.find(id).isPresent() || table.shares().contains(id);
    return new Rejected(
        WireError.GROUP_ID_NOT_FOUND,
        exists ? "Group " + id + " is not a streams group." : kind + id + " not found.");
  }

  StreamsResponse.Description describe(GroupCommand.StreamsDescribe command) {
    onImage(command.image());
    return find(command.groupId())
        .<StreamsResponse.Description>map(group -> StreamsResponse.Described.of(group, image))
        .orElseGet(() -> notFound(command.groupId(), "Group "));
  }

  String stateOf(StreamsGroup group) {
    return group.stateName(image);
  }

  void connectionLost(GroupCommand.ConnectionLost hint, GroupDecisionBuilder decision) {
    find(hint.groupId())
        .ifPresent(group ->
            new StreamsMembership(group, context(group.id(), decision))
                .connectionLost(hint.memberId(), hint.lastHeartbeatId()));
  }

  /** Removes the members of a stopped application if the command is a reset or a deletion. */
  void vacateFor(GroupCommand<?> command, GroupDecisionBuilder decision) {
    Optional<StreamsGroup> affected =
        switch (command) {
          case GroupCommand.DeleteGroup c -> find(c.groupId());
          case GroupCommand.DeleteOffsets c -> find(c.groupId());
          case GroupCommand.CommitOffsets c when c.generation() < 0 -> find(c.groupId());
          default -> Optional.empty();
        };
    affected.ifPresent(group -> {
      new TargetTasks(group, context(group.id(), decision)).vacate();
      table.recountMembers(group.id());
    });
  }

  void onTime(StreamsGroup group, GroupDecisionBuilder decision) {
    new TargetTasks(group, context(group.id(), decision)).onTime();
  }

  /**
   * Finishes the replay. An ID can also have records of another type, if compaction has removed
   * their tombstones during the replay, or if an earlier release has reused it. The later type
   * wins.
   */
  void onResume(GroupDecisionBuilder decision) {
    for (Group group : table.all()) {
      Optional<StreamsGroup> streams = group.streams();
      if (streams.isEmpty()) {
        continue;
      }
      boolean hasOther =
          group.generation() > 0 || group.consumer().filter(it -> it.epoch() > 0).isPresent();
      if (streams.get().isIncomplete() || (hasOther && !group.isLastRecordOfStreams())) {
        forget(streams.get(), decision);
        continue;
      }
      group.consumer().ifPresent(it -> Conversion.forget(it, decision));
      Conversion.deleteEmpty(group, decision);
      new TargetTasks(streams.get(), context(group.id(), decision)).onResume();
    }
  }

  /** Deletes all records of the group except its offsets. */
  static void forget(StreamsGroup group, GroupDecisionBuilder decision) {
    group.tombstones().forEach(it -> decision.store(new GroupRecord.OfStreams(it)));
  }

  private StreamsContext context(String groupId, GroupDecisionBuilder decision) {
    return new StreamsContext(
        new StreamsSettings(image.configs().of(ConfigResource.group(groupId)), settings.streams()),
        image,
        memory,
        decision.nowMs(),
        decision.wallMs(),
        record -> decision.store(new GroupRecord.OfStreams(record)),
        atMs -> table.arm(groupId, atMs));
  }
}
