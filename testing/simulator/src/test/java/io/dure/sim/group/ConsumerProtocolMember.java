package io.dure.sim.group;

import io.dure.base.TopicId;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.TopicPermissions;
import io.dure.group.member.PartitionSet;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.Set;

/**
 * A member that implements the consumer protocol (KIP-848) correctly, like the common clients. It
 * reconciles one assignment at a time while it continues to send heartbeats; if it receives several
 * in the meantime, it reconciles the latest one next. It reports the last reconciled assignment. It
 * has one request in flight; after a timeout, the next heartbeat contains all fields.
 */
final class ConsumerProtocolMember implements GroupMember {
  private static final long REQUEST_TIMEOUT_MS = 1_000;
  private static final long RETRY_MS = 100;

  /** A broken connection is detected sooner than a missing response. */
  private static final long DISCONNECT_DETECTION_MS = 400;

  /** An assignment, numbered because consecutive ones may have the same partitions. */
  private record Assignment(int number, PartitionSet<TopicId> partitions) {
    static final Assignment EMPTY = new Assignment(0, PartitionSet.none());
  }

  private enum Reconciliation {
    NONE,
    REVOKING,
    ASSIGNING
  }

  private final GroupWorld world;
  private final String name;
  private final Optional<String> instanceId;
  private final Optional<String> rack;
  private Set<String> topics;
  private Optional<String> regex;
  private int epoch;
  private int incarnations;
  private boolean joined;
  private PartitionSet<TopicId> owned = PartitionSet.none();

  private boolean sendAllFields = true;
  private int reported = -1;
  private long pendingTicket = -1;
  private long nextHeartbeatMs;

  private Assignment target = Assignment.EMPTY;
  private Assignment current = Assignment.EMPTY;
  private Assignment working = Assignment.EMPTY;
  private Reconciliation work = Reconciliation.NONE;
  private long nextWorkMs = Long.MAX_VALUE;
  private boolean needsAcknowledgment;

  ConsumerProtocolMember(
      GroupWorld world,
      String name,
      Optional<String> instanceId,
      Optional<String> rack,
      Set<String> topics,
      Optional<String> regex) {
    this.world = world;
    this.name = name;
    this.instanceId = instanceId;
    this.rack = rack;
    this.topics = topics;
    this.regex = regex;
    this.nextHeartbeatMs = world.nowMs();
  }

  @Override
  public String name() {
    return name;
  }

  Optional<String> instanceId() {
    return instanceId;
  }

  Set<String> topics() {
    return topics;
  }

  @Override
  public long nextActMs() {
    return Math.min(nextHeartbeatMs, nextWorkMs);
  }

  @Override
  public PartitionSet<TopicId> owned() {
    return owned;
  }

  @Override
  public MemberRef committer() {
    return new MemberRef(name, instanceId);
  }

  @Override
  public int epoch() {
    return epoch;
  }

  @Override
  public String incarnation() {
    return name + "#" + incarnations;
  }

  void subscribe(Set<String> names, Optional<String> pattern) {
    topics = names;
    regex = pattern;
    sendAllFields = true;
    nextHeartbeatMs = world.nowMs();
  }

  @Override
  public void act() {
    if (nextWorkMs <= world.nowMs()) {
      advanceReconciliation();
    }
    if (nextHeartbeatMs <= world.nowMs()) {
      if (pendingTicket >= 0) {
        sendAllFields = true; // the response may have been lost
      }
      pendingTicket = sendHeartbeat(epoch);
      nextHeartbeatMs =
          world.nowMs()
              + (world.wasConnectionLost(pendingTicket)
                  ? DISCONNECT_DETECTION_MS
                  : REQUEST_TIMEOUT_MS);
    }
  }

  // ---- assignments

  /**
   * Starts to reconcile the latest assignment, unless a reconciliation is in progress or has not
   * been reported yet.
   */
  private void maybeStartReconciliation() {
    if (work == Reconciliation.NONE
        && !needsAcknowledgment
        && target.number() != current.number()) {
      working = target;
      work = Reconciliation.REVOKING;
      nextWorkMs = world.nowMs() + world.rng().between(0, 400);
    }
  }

  private void advanceReconciliation() {
    switch (work) {
      case NONE -> {}
      case REVOKING -> {
        owned = owned.and(working.partitions());
        work = Reconciliation.ASSIGNING;
        nextWorkMs = world.nowMs() + world.rng().between(0, 400);
      }
      case ASSIGNING -> {
        owned = working.partitions();
        world.checkOwners(this);
        current = working;
        work = Reconciliation.NONE;
        nextWorkMs = Long.MAX_VALUE;
        needsAcknowledgment = true;
        if (pendingTicket < 0) {
          nextHeartbeatMs = world.nowMs();
        }
      }
    }
  }

  private void abandonAll() {
    incarnations++;
    owned = PartitionSet.none();
    target = Assignment.EMPTY;
    current = Assignment.EMPTY;
    work = Reconciliation.NONE;
    nextWorkMs = Long.MAX_VALUE;
    needsAcknowledgment = false;
    epoch = 0;
  }

  // ---- connections

  /** Disconnects the member. It continues to read and must not lose partitions. */
  @Override
  public Optional<GroupCommand.ConnectionLost> disconnect(long ms) {
    if (pendingTicket >= 0 || !joined) {
      return Optional.empty();
    }
    sendAllFields = true;
    nextHeartbeatMs = Math.max(nextHeartbeatMs, world.nowMs() + ms);
    return Optional.empty();
  }

  // ---- heartbeats

  private long sendHeartbeat(int withEpoch) {
    boolean all = sendAllFields || epoch == 0;
    boolean tellsOwned = all || reported != current.number();
    PartitionSet<TopicId> tells = epoch == 0 ? PartitionSet.none() : current.partitions();
    reported = current.number();
    sendAllFields = false;
    needsAcknowledgment = false;
    maybeStartReconciliation();
    return world.send(
        this,
        new GroupCommand.ConsumerHeartbeat(
            new HeartbeatRequest(
                GroupWorld.GROUP,
                name,
                withEpoch,
                "beat" + world.nextUniqueId(),
                true,
                instanceId,
                all ? rack : Optional.empty(),
                "client",
                "/host",
                all ? GroupWorld.REBALANCE_MS : -1,
                all ? Optional.of(topics) : Optional.empty(),
                all ? Optional.of(regex.orElse("")) : Optional.empty(),
                Optional.empty(),
                tellsOwned ? Optional.of(world.existing(tells)) : Optional.empty(),
                TopicPermissions.ALL)));
  }

  @Override
  public void onResponse(long ticket, GroupResponse answer) {
    if (ticket != pendingTicket) {
      return; // the request had timed out
    }
    pendingTicket = -1;
    HeartbeatResponse response = ((GroupResponse.ConsumerHeartbeatAccepted) answer).response();
    switch (response.error()) {
      case NONE -> onHeartbeatResponse(response);
      case COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR, UNRELEASED_INSTANCE_ID -> {
        sendAllFields = true;
        nextHeartbeatMs = world.nowMs() + RETRY_MS;
      }
      case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, FENCED_INSTANCE_ID -> {
        world.check(
            !joined || response.error() == WireError.FENCED_INSTANCE_ID,
            name + " was fenced although it follows the protocol: " + response);
        abandonAll();
        nextHeartbeatMs = world.nowMs() + RETRY_MS;
      }
      default -> world.check(false, name + " received a fatal error: " + response);
    }
  }

  @Override
  public void onConnectionFailed(long ticket) {
    // The member detects the failure through its request timeout.
  }

  private void onHeartbeatResponse(HeartbeatResponse response) {
    world.check(
        response.memberEpoch() >= epoch, name + "'s epoch decreased to " + response.memberEpoch());
    epoch = response.memberEpoch();
    joined = true;
    nextHeartbeatMs = world.nowMs() + (needsAcknowledgment ? 0 : response.heartbeatIntervalMs());
    response
        .assignment()
        .filter(told -> target.number() == 0 || !told.equals(target.partitions()))
        .ifPresent(told -> target = new Assignment(target.number() + 1, told));
    maybeStartReconciliation();
  }

  @Override
  public void leave() {
    owned = PartitionSet.none();
    sendHeartbeat(-1);
  }

  /** Leaves as a static member that will return. */
  void leaveTemporarily() {
    owned = PartitionSet.none();
    sendHeartbeat(-2);
  }

  @Override
  public void retainPartitions(PartitionSet<TopicId> existing) {
    // The coordinator sends a new assignment.
  }
}
