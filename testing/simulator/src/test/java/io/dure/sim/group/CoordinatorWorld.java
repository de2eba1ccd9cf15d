package io.dure.sim.group;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.coordinator.Decision;
import io.dure.group.GroupCommand;
import io.dure.group.GroupLog;
import io.dure.group.GroupRecord;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.GroupShard;
import io.dure.group.consumer.Topics;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The coordinator of one group, with its log, the topics, and the network to the members. A
 * decision of the coordinator takes time to commit. Its responses are sent after the commit, and
 * uncommitted decisions are lost with the coordinator.
 *
 * @param <K> what has the partitions that are assigned
 * @param <M> the type of the members
 */
abstract class CoordinatorWorld<K extends Comparable<K>, M extends Client> {
  static final String GROUP = "orders";
  static final int SESSION_MS = 15_000;

  /** The maximum duration of a disconnection: about the time that a proxy takes to restart. */
  private static final int MAX_DISCONNECT_MS = 1_500;

  /**
   * Members are disconnected only if at most this many messages per thousand are lost. Otherwise a
   * member may need too many attempts to reach the coordinator again in time.
   */
  private static final int MAX_LOSS_RATE_FOR_DISCONNECTS = 20;

  /** A decision, with the topics known when it was made. */
  private record Uncommitted(Decision<GroupRecord, GroupResponse, Void> decision, Topics topics) {}

  private record Undelivered(long atMs, long ticket, GroupResponse response, Topics topics) {}

  private final GroupSettings settings;
  private final SimRng rng;
  private final Commits<K> commits;

  /** The random number generator for disconnections. */
  private final SimRng disconnectRng;

  private final int lostPerMille;
  private final Trace.Sink sink;
  private final GroupLog log = new GroupLog();
  private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();
  private final List<Undelivered> inFlight = new ArrayList<>();
  private final Map<Long, M> requesters = new HashMap<>();
  private final Map<String, M> members = new TreeMap<>();
  private final TreeMap<String, Long> counts = new TreeMap<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private GroupShard shard;
  private long nowMs = 10_000;
  private long nextTicket = 1;
  private long lastLost = -1;
  private long uniqueIds;
  private long steps;
  private long records;
  private long coordinators = 1;
  private Topics topicsOfResponse = new Topics(ClusterImage.EMPTY);
  private boolean healed;

  CoordinatorWorld(
      GroupSettings settings, SimRng rng, long seed, int lostPerMille, Trace.Sink sink) {
    this.settings = settings;
    this.rng = rng;
    this.commits = new Commits<>(new SimRng(~seed));
    this.disconnectRng = new SimRng(seed ^ Long.MIN_VALUE);
    this.lostPerMille = lostPerMille;
    this.sink = sink;
    for (int node = 1; node <= 3; node++) {
      var registered =
          new MetadataRecord.BrokerRegistered(
              new NodeId(node),
              new UUID(0, node),
              new Incarnation(node),
              new Endpoint("127.0.0.1", 9000 + node),
              Optional.of("rack" + node),
              List.of(),
              false,
              false);
      image = image.apply(List.of(registered), image.endOffset() + 1);
    }
    shard = new GroupShard(settings, new NodeId(1), MemoryBudget.unlimited());
    enqueue(shard.resume(image, now()));
  }

  /** Gives the member the chance to commit offsets. */
  abstract void maybeCommit(M member);

  /** Returns the durable state of the group in a shard, in a form that can be compared. */
  abstract Object durableState(GroupShard of);

  /** Called for each record when it is committed. */
  void onCommitted(GroupRecord record) {}

  // ---- used by members

  long nowMs() {
    return nowMs;
  }

  SimRng rng() {
    return rng;
  }

  long nextUniqueId() {
    return uniqueIds++;
  }

  Commits<K> commits() {
    return commits;
  }

  Topics topics() {
    return new Topics(image);
  }

  /**
   * Returns the topics that the coordinator knew when it created the response being delivered.
   * Classic members receive topic names, which may refer to different topics by now.
   */
  Topics topicsOfAnswer() {
    return topicsOfResponse;
  }

  long send(M member, GroupCommand<?> command) {
    long ticket = nextTicket++;
    if (lost()) {
      lastLost = ticket;
      return ticket;
    }
    trace(() -> member.name() + " sends " + command);
    requesters.put(ticket, member);
    enqueue(shard.decide(ticket, command, now()));
    return ticket;
  }

  /** Returns true if the last request was lost with its connection, which its sender detects. */
  boolean wasConnectionLost(long ticket) {
    return ticket == lastLost;
  }

  private boolean lost() {
    return !healed && rng.chance(lostPerMille);
  }

  void check(boolean condition, String message) {
    check(condition, () -> message);
  }

  void check(boolean condition, Supplier<String> message) {
    if (!condition) {
      throw new Violation("at " + nowMs + ": " + message.get());
    }
  }

  /** Counts an event for the statistics. */
  void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  // ---- used by the simulation

  List<M> members() {
    return List.copyOf(members.values());
  }

  void add(M member) {
    trace(() -> member.name() + " is added");
    members.put(member.name(), member);
  }

  /** Removes a member, which stops reading. */
  void remove(M member) {
    trace(() -> member.name() + " is removed");
    members.remove(member.name());
    member.deathNotice().filter(_ -> rng.chance(500)).ifPresent(this::notifyConnectionLost);
  }

  private void notifyConnectionLost(GroupCommand.ConnectionLost notice) {
    trace(() -> "the coordinator receives " + notice);
    enqueue(shard.decide(nextTicket++, notice, now()));
  }

  void apply(MetadataRecord... records) {
    image = image.apply(List.of(records), image.endOffset() + records.length);
    trace(() ->
        "topics " + image.topics().stream().map(t -> t.name() + t.partitions().size()).toList());
  }

  ClusterImage image() {
    return image;
  }

  void createTopic(String name, int from, int end) {
    TopicId id =
        from == 0 ? new TopicId(new UUID(7, rng.nextLong())) : image.topic(name).orElseThrow().id();
    if (from == 0) {
      apply(new MetadataRecord.TopicCreated(id, name, false));
    }
    for (int p = from; p < end; p++) {
      apply(
          new MetadataRecord.PartitionCreated(
              new PartitionId(id, p), List.of(new NodeId(1 + p % 3))));
    }
  }

  /** Advances the time and delivers the messages that are due. */
  void advance(long ms) {
    steps++;
    nowMs += ms;
    enqueue(shard.onImage(image, now()));
    enqueue(shard.tick(now()));
    if (healed || rng.chance(700)) {
      commit(uncommitted.size());
      commits.ending(nowMs).forEach(this::writeMarker);
    }
    for (Undelivered u : List.copyOf(inFlight)) {
      if (u.atMs() <= nowMs) {
        inFlight.remove(u);
        M member = requesters.remove(u.ticket());
        if (member != null && members.containsValue(member)) {
          if (lost()) {
            member.onConnectionFailed(u.ticket());
          } else {
            trace(() -> member.name() + " receives " + u.response());
            topicsOfResponse = u.topics();
            member.onResponse(u.ticket(), u.response());
          }
        }
      }
    }
    commits.arriving(nowMs).forEach(this::handleCommit);
    for (M member : members()) {
      maybeCommit(member);
      member.lateNotice().filter(_ -> rng.chance(30)).ifPresent(this::notifyConnectionLost);
      if (!healed && lostPerMille <= MAX_LOSS_RATE_FOR_DISCONNECTS && disconnectRng.chance(2)) {
        member
            .disconnect(disconnectRng.between(0, MAX_DISCONNECT_MS))
            .ifPresent(this::notifyConnectionLost);
      }
      if (member.nextActMs() <= nowMs && members.containsValue(member)) {
        member.act();
      }
    }
  }

  private void handleCommit(Commits.Commit commit) {
    var decision = shard.decide(nextTicket++, commit.command(), now());
    var response = (GroupResponse.Committed) decision.replies().getFirst().response();
    trace(() -> commit.command() + " returns " + response.errors());
    String fault = commits.findViolation(commit, response);
    check(fault.isEmpty(), fault);
    enqueue(decision);
  }

  private Moment now() {
    return new Moment(nowMs, 1_700_000_000_000L + nowMs);
  }

  private void enqueue(Decision<GroupRecord, GroupResponse, Void> decision) {
    if (!decision.records().isEmpty() || !decision.replies().isEmpty()) {
      uncommitted.add(new Uncommitted(decision, topics()));
    }
  }

  private void commit(int decisions) {
    for (int i = 0; i < decisions; i++) {
      Uncommitted next = uncommitted.remove();
      next.decision().records().forEach(this::write);
      for (Decision.Reply<GroupResponse> reply : next.decision().replies()) {
        long atMs = nowMs + rng.between(0, 100);
        inFlight.add(new Undelivered(atMs, reply.ticket(), reply.response(), next.topics()));
      }
    }
  }

  private void write(GroupRecord record) {
    trace(() -> "  log " + record);
    log.append(record);
    records++;
    onCommitted(record);
  }

  private void writeMarker(Commits.Marker marker) {
    trace(() -> "  log " + marker);
    log.end(marker.producerId(), marker.commits());
    shard.endTransaction(marker.producerId(), marker.commits());
  }

  /**
   * Replaces the coordinator. Some of its last decisions are committed, but their responses are not
   * sent.
   */
  void failOver() {
    count("failovers");
    trace(() -> "coordinator lost");
    commit(rng.below(uncommitted.size() + 1));
    replaceCoordinator();
  }

  /**
   * Replaces the coordinator when only the first records of a decision are committed. Does nothing
   * unless a decision with several records is uncommitted.
   */
  void failOverWithinDecision() {
    if (uncommitted.stream().allMatch(it -> it.decision().records().size() < 2)) {
      return;
    }
    while (uncommitted.element().decision().records().size() < 2) {
      commit(1);
    }
    List<GroupRecord> all = uncommitted.element().decision().records();
    all.subList(0, 1 + rng.below(all.size() - 1)).forEach(this::write);
    trace(() -> "coordinator lost within a decision");
    count("partly committed decisions");
    replaceCoordinator();
  }

  private void replaceCoordinator() {
    coordinators++;
    uncommitted.clear();
    inFlight.removeIf(_ -> rng.chance(500));
    breakConnections();
    shard = replayed();
    enqueue(shard.resume(image, now()));
  }

  /** Breaks the connections of the members whose responses have not been sent. */
  private void breakConnections() {
    var onTheirWay = new TreeSet<Long>();
    inFlight.forEach(u -> onTheirWay.add(u.ticket()));
    for (Map.Entry<Long, M> asker : new TreeMap<>(requesters).entrySet()) {
      if (!onTheirWay.contains(asker.getKey())) {
        requesters.remove(asker.getKey());
        if (members.containsValue(asker.getValue())) {
          asker.getValue().onConnectionFailed(asker.getKey());
        }
      }
    }
  }

  /**
   * Compacts the log: keeps the last record of each key, in its original order.
   *
   * @param keepsTombstones false if they have expired
   */
  void compact(boolean keepsTombstones) {
    count("compactions");
    trace(() -> "log compacted");
    log.compact(keepsTombstones);
  }

  void heal() {
    trace(() -> "faults end");
    healed = true;
  }

  Simulation.Stats stats() {
    return new Simulation.Stats(steps, records, coordinators, nextTicket - 1, nowMs, counts);
  }

  // ---- the coordinator's state

  boolean isAllCommitted() {
    return uncommitted.isEmpty();
  }

  GroupShard shard() {
    return shard;
  }

  private GroupShard replayed() {
    var copy = new GroupShard(settings, new NodeId(1), MemoryBudget.unlimited());
    log.replayInto(copy);
    return copy;
  }

  /** Returns the response to a command that changes nothing. */
  GroupResponse query(GroupShard of, GroupCommand<?> command) {
    return of.decide(-1, command, now()).replies().getFirst().response();
  }

  /** Checks that a coordinator that replays the log has the same state. */
  void checkReplay() {
    if (uncommitted.isEmpty()) {
      Object live = durableState(shard);
      Object copy = durableState(replayed());
      check(live.equals(copy), () -> "replay differs:\n" + live + "\n" + copy);
    }
  }

  void trace(Supplier<String> line) {
    if (!sink.equals(Trace.DISCARD)) {
      sink.line(nowMs + " " + line.get());
    }
  }
}
