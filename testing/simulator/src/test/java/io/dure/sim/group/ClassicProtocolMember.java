package io.dure.sim.group;

import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.codec.FieldWriter;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.group.Protocol;
import io.dure.group.consumer.ConsumerProtocol;
import io.dure.group.member.PartitionSet;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A member that implements the classic protocol correctly, in eager or cooperative mode. The group
 * leader assigns partitions like the sticky assignors.
 */
final class ClassicProtocolMember implements GroupMember {
  private static final long REQUEST_TIMEOUT_MS = 2_000;
  private static final long JOIN_TIMEOUT_MS = GroupWorld.REBALANCE_MS + 3_000;
  private static final long DISCONNECT_DETECTION_MS = 500;
  private static final long HEARTBEAT_MS = 300;

  private enum Stage {
    REVOKING,
    JOINING,
    SYNCING,
    STABLE
  }

  private final GroupWorld world;
  private final String name;
  private final Set<String> topics;
  private final boolean cooperative;
  private String memberId = "";
  private int generation = -1;
  private Stage stage = Stage.JOINING;
  private long pendingTicket = -1;
  private long nextActMs;
  private PartitionSet<TopicId> owned = PartitionSet.none();
  private Map<String, Blob> assignments = Map.of();
  private PartitionSet<TopicId> retained = PartitionSet.none();

  ClassicProtocolMember(GroupWorld world, String name, Set<String> topics, boolean cooperative) {
    this.world = world;
    this.name = name;
    this.topics = topics;
    this.cooperative = cooperative;
    this.nextActMs = world.nowMs();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public long nextActMs() {
    return nextActMs;
  }

  @Override
  public PartitionSet<TopicId> owned() {
    return owned;
  }

  @Override
  public MemberRef committer() {
    return MemberRef.dynamic(memberId);
  }

  @Override
  public int epoch() {
    return generation;
  }

  @Override
  public void act() {
    if (stage == Stage.REVOKING) {
      owned = retained;
      stage = Stage.JOINING;
    }
    switch (stage) {
      case JOINING, REVOKING -> {
        pendingTicket = world.send(this, join());
        nextActMs = world.nowMs() + JOIN_TIMEOUT_MS;
      }
      case SYNCING -> {
        pendingTicket =
            world.send(
                this,
                new GroupCommand.Sync(
                    GroupWorld.GROUP,
                    MemberRef.dynamic(memberId),
                    generation,
                    Optional.empty(),
                    Optional.empty(),
                    assignments));
        nextActMs = world.nowMs() + JOIN_TIMEOUT_MS;
      }
      case STABLE -> {
        pendingTicket =
            world.send(
                this,
                new GroupCommand.Heartbeat(
                    GroupWorld.GROUP, MemberRef.dynamic(memberId), generation));
        nextActMs = world.nowMs() + REQUEST_TIMEOUT_MS;
      }
    }
    if (world.wasConnectionLost(pendingTicket)) {
      nextActMs = world.nowMs() + DISCONNECT_DETECTION_MS;
    }
  }

  /** A JoinGroup response may take a long time, but a broken connection is detected quickly. */
  @Override
  public void onConnectionFailed(long ticket) {
    if (ticket == pendingTicket) {
      nextActMs = Math.min(nextActMs, world.nowMs() + DISCONNECT_DETECTION_MS);
    }
  }

  private GroupCommand.Join join() {
    return new GroupCommand.Join(
        GroupWorld.GROUP,
        MemberRef.dynamic(memberId),
        name + "-" + world.nextUniqueId(),
        "client",
        "/host",
        GroupWorld.SESSION_MS,
        GroupWorld.REBALANCE_MS,
        "consumer",
        List.of(new Protocol(cooperative ? "cooperative-sticky" : "range", subscription())),
        true,
        true);
  }

  private Blob subscription() {
    var out = new FieldWriter().int16(1).int32(topics.size());
    topics.forEach(out::string);
    out.int32(-1);
    Map<String, List<Integer>> byName = world.named(owned);
    out.int32(byName.size());
    byName.forEach((topic, partitions) -> {
      out.string(topic).int32(partitions.size());
      partitions.forEach(out::int32);
    });
    return Blob.of(out.toArray());
  }

  @Override
  public void onResponse(long ticket, GroupResponse response) {
    if (ticket != pendingTicket) {
      return;
    }
    pendingTicket = -1;
    nextActMs = world.nowMs();
    switch (response) {
      case GroupResponse.Joined joined -> onJoined(joined);
      case GroupResponse.Synced synced -> onSynced(synced);
      case GroupResponse.HeartbeatAccepted heartbeatAccepted ->
          onHeartbeatResponse(heartbeatAccepted.error());
      default -> throw new IllegalStateException(response.toString());
    }
  }

  private void onJoined(GroupResponse.Joined joined) {
    switch (joined.error()) {
      case NONE -> {
        memberId = joined.memberId();
        generation = joined.generation();
        assignments =
            joined.leader().equals(memberId) && !joined.skipAssignment()
                ? assign(joined)
                : Map.of();
        stage = Stage.SYNCING;
      }
      case MEMBER_ID_REQUIRED -> memberId = joined.memberId();
      case REBALANCE_IN_PROGRESS -> {}
      default -> onError(joined.error());
    }
  }

  private void onSynced(GroupResponse.Synced synced) {
    switch (synced.error()) {
      case NONE -> applyAssignment(synced.assignment());
      case REBALANCE_IN_PROGRESS -> rejoin();
      default -> onError(synced.error());
    }
  }

  private void applyAssignment(Blob assignment) {
    world.count("classic assignments");
    PartitionSet<TopicId> assigned =
        world.existing(
            ConsumerProtocol.assignment(assignment, world.topicsOfAnswer()).orElseThrow());
    PartitionSet<TopicId> gone = owned.minus(assigned);
    stage = Stage.STABLE;
    nextActMs = world.nowMs() + HEARTBEAT_MS;
    if (cooperative && !gone.isEmpty()) {
      owned = owned.plus(assigned);
      world.checkOwners(this);
      retained = assigned;
      stage = Stage.REVOKING;
      nextActMs = world.nowMs() + world.rng().between(1, 500);
    } else {
      owned = assigned;
      world.checkOwners(this);
    }
  }

  private void onHeartbeatResponse(WireError error) {
    switch (error) {
      case NONE -> nextActMs = world.nowMs() + HEARTBEAT_MS;
      case REBALANCE_IN_PROGRESS -> rejoin();
      default -> onError(error);
    }
  }

  /** Rejoins the group. Eager members first revoke all partitions. */
  private void rejoin() {
    retained = cooperative ? owned : PartitionSet.none();
    stage = Stage.REVOKING;
    nextActMs = world.nowMs() + (cooperative ? 0 : world.rng().between(1, 500));
  }

  /** Fails on the errors that Kafka's consumer throws to the application. */
  private void onError(WireError error) {
    switch (error) {
      case UNKNOWN_MEMBER_ID,
          ILLEGAL_GENERATION,
          NOT_COORDINATOR,
          COORDINATOR_NOT_AVAILABLE,
          COORDINATOR_LOAD_IN_PROGRESS ->
          reset();
      default -> world.check(false, name + " received the fatal error " + error);
    }
  }

  private void reset() {
    owned = PartitionSet.none();
    memberId = "";
    generation = -1;
    stage = Stage.JOINING;
  }

  /**
   * Assigns the partitions to their subscribers round-robin. In cooperative mode a partition stays
   * unassigned while another member owns it.
   */
  private Map<String, Blob> assign(GroupResponse.Joined joined) {
    var drafts = new TreeMap<String, PartitionSet.Builder>();
    var ownedBy = new HashMap<String, PartitionSet<TopicId>>();
    var reads = new HashMap<String, Set<String>>();
    for (GroupResponse.JoinedMember m : joined.members()) {
      var its = ConsumerProtocol.subscription(m.metadata()).orElseThrow();
      drafts.put(m.memberId(), new PartitionSet.Builder<TopicId>());
      ownedBy.put(m.memberId(), its.ownedIn(world.topics()));
      reads.put(m.memberId(), its.topics());
    }
    List<String> order = List.copyOf(drafts.keySet());
    int[] turn = {0};
    world
        .partitionsOf(reads.values())
        .forEach((topic, partition) -> {
          List<String> readers =
              order.stream().filter(m -> reads.get(m).contains(world.nameOf(topic))).toList();
          String chosen = readers.get(turn[0]++ % readers.size());
          boolean held =
              order.stream()
                  .anyMatch(m -> !m.equals(chosen) && ownedBy.get(m).contains(topic, partition));
          if (!cooperative || !held) {
            drafts.get(chosen).add(topic, partition);
          }
        });
    var all = new HashMap<String, Blob>();
    drafts.forEach(
        (m, draft) -> all.put(m, ConsumerProtocol.assignment(1, draft.build(), world.topics())));
    return all;
  }

  @Override
  public void leave() {
    owned = PartitionSet.none();
    if (!memberId.isEmpty()) {
      world.send(
          this, new GroupCommand.Leave(GroupWorld.GROUP, List.of(MemberRef.dynamic(memberId))));
    }
  }

  @Override
  public void retainPartitions(PartitionSet<TopicId> existing) {
    owned = owned.and(existing);
    retained = retained.and(existing);
  }
}
