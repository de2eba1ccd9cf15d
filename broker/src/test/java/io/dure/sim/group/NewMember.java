package io.dure.sim.group;

import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.MemberRef;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.PartitionSet;
import io.dure.group.consumer.TopicRights;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.Set;

/**
 * A member that uses the new protocol (KIP-848) correctly, like the well-known clients. It applies
 * one assignment at a time while its heartbeats go on; if it gets several meanwhile, it applies the
 * last one next. It reports the assignment that it applied last. It has one request in flight;
 * after a timeout, the next heartbeat has all fields.
 */
final class NewMember implements GroupMember {
  private static final long ANSWER_WITHIN_MS = 1_000;
  private static final long RETRY_MS = 100;

  /** A broken connection is noticed sooner than a missing answer. */
  private static final long NOTICED_WITHIN_MS = 400;

  /** An assignment, numbered because consecutive ones may have the same partitions. */
  private record Told(int number, PartitionSet partitions) {
    static final Told NOTHING = new Told(0, PartitionSet.NONE);
  }

  private enum Work {
    NONE,
    GIVING_UP,
    TAKING
  }

  private final GroupWorld world;
  private final String name;
  private final Optional<String> instanceId;
  private final Optional<String> rack;
  private Set<String> topics;
  private Optional<String> regex;
  private int epoch;
  private int lives;
  private boolean joined;
  private String lastBeat = "";
  private String beatBefore = "";
  private PartitionSet owned = PartitionSet.NONE;

  private boolean saysAll = true;
  private int reported = -1;
  private long waitsFor = -1;
  private long nextBeatMs;

  private Told target = Told.NOTHING;
  private Told current = Told.NOTHING;
  private Told working = Told.NOTHING;
  private Work work = Work.NONE;
  private long nextWorkMs = Long.MAX_VALUE;
  private boolean acknowledges;

  NewMember(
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
    this.nextBeatMs = world.nowMs();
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
    return Math.min(nextBeatMs, nextWorkMs);
  }

  @Override
  public PartitionSet owned() {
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
  public String life() {
    return name + "#" + lives;
  }

  void subscribe(Set<String> names, Optional<String> pattern) {
    topics = names;
    regex = pattern;
    saysAll = true;
    nextBeatMs = world.nowMs();
  }

  @Override
  public void act() {
    if (nextWorkMs <= world.nowMs()) {
      workOn();
    }
    if (nextBeatMs <= world.nowMs()) {
      if (waitsFor >= 0) {
        saysAll = true; // the answer may be lost
      }
      waitsFor = beat(epoch);
      nextBeatMs = world.nowMs() + (world.broke(waitsFor) ? NOTICED_WITHIN_MS : ANSWER_WITHIN_MS);
    }
  }

  // ---- assignments

  /**
   * Starts to apply the last assignment, unless the member is applying one or has not yet reported
   * it.
   */
  private void takeUp() {
    if (work == Work.NONE && !acknowledges && target.number() != current.number()) {
      working = target;
      work = Work.GIVING_UP;
      nextWorkMs = world.nowMs() + world.rng().between(0, 400);
    }
  }

  private void workOn() {
    switch (work) {
      case NONE -> {}
      case GIVING_UP -> {
        owned = owned.and(working.partitions());
        work = Work.TAKING;
        nextWorkMs = world.nowMs() + world.rng().between(0, 400);
      }
      case TAKING -> {
        owned = working.partitions();
        world.checkOwners(this);
        current = working;
        work = Work.NONE;
        nextWorkMs = Long.MAX_VALUE;
        acknowledges = true;
        if (waitsFor < 0) {
          nextBeatMs = world.nowMs();
        }
      }
    }
  }

  private void abandonAll() {
    lives++;
    owned = PartitionSet.NONE;
    target = Told.NOTHING;
    current = Told.NOTHING;
    work = Work.NONE;
    nextWorkMs = Long.MAX_VALUE;
    acknowledges = false;
    epoch = 0;
  }

  // ---- connections

  /** Reports the connection of the last heartbeat as lost, after the process died. */
  @Override
  public Optional<GroupCommand.ConnectionLost> deathNotice() {
    return Optional.of(new GroupCommand.ConnectionLost(GroupWorld.GROUP, name, lastBeat));
  }

  /**
   * Reports an earlier connection as lost, although the member has sent heartbeats on another one
   * since.
   */
  @Override
  public Optional<GroupCommand.ConnectionLost> lateNotice() {
    return Optional.of(new GroupCommand.ConnectionLost(GroupWorld.GROUP, name, beatBefore))
        .filter(_ -> waitsFor < 0 && !beatBefore.isEmpty());
  }

  /** The member continues to read meanwhile, and must not lose partitions. */
  @Override
  public Optional<GroupCommand.ConnectionLost> cutOff(long ms) {
    if (waitsFor >= 0 || !joined) {
      return Optional.empty();
    }
    saysAll = true;
    nextBeatMs = Math.max(nextBeatMs, world.nowMs() + ms);
    return deathNotice();
  }

  // ---- heartbeats

  private long beat(int withEpoch) {
    boolean all = saysAll || epoch == 0;
    boolean tellsOwned = all || reported != current.number();
    PartitionSet tells = epoch == 0 ? PartitionSet.NONE : current.partitions();
    reported = current.number();
    saysAll = false;
    acknowledges = false;
    takeUp();
    beatBefore = lastBeat;
    lastBeat = "beat" + world.nextFresh();
    return world.ask(
        this,
        new GroupCommand.ConsumerHeartbeat(
            new HeartbeatRequest(
                GroupWorld.GROUP,
                name,
                withEpoch,
                lastBeat,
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
                TopicRights.ALL)));
  }

  @Override
  public void answered(long ticket, GroupAnswer answer) {
    if (ticket != waitsFor) {
      return; // the request had timed out
    }
    waitsFor = -1;
    HeartbeatResponse heard = ((GroupAnswer.ConsumerHeartbeatAccepted) answer).answer();
    switch (heard.error()) {
      case NONE -> take(heard);
      case COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR, UNRELEASED_INSTANCE_ID -> {
        saysAll = true;
        nextBeatMs = world.nowMs() + RETRY_MS;
      }
      default -> {
        world.check(
            !joined || heard.error() == WireError.FENCED_INSTANCE_ID,
            name + " keeps to the rules and is fenced: " + heard);
        abandonAll();
        nextBeatMs = world.nowMs() + RETRY_MS;
      }
    }
  }

  @Override
  public void broken(long ticket) {
    // The member notices when the answer does not come in time.
  }

  private void take(HeartbeatResponse heard) {
    world.check(heard.memberEpoch() >= epoch, name + "'s epoch falls to " + heard.memberEpoch());
    epoch = heard.memberEpoch();
    joined = true;
    nextBeatMs = world.nowMs() + (acknowledges ? 0 : heard.heartbeatIntervalMs());
    heard
        .assignment()
        .filter(told -> target.number() == 0 || !told.equals(target.partitions()))
        .ifPresent(told -> target = new Told(target.number() + 1, told));
    takeUp();
  }

  @Override
  public void leave() {
    owned = PartitionSet.NONE;
    beat(-1);
  }

  /** Leaves as a static member that will return. */
  void leaveForNow() {
    owned = PartitionSet.NONE;
    beat(-2);
  }

  @Override
  public void forgetTopics(PartitionSet existing) {
    // The coordinator sends a new assignment.
  }
}
