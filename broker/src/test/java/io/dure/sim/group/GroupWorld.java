package io.dure.sim.group;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.Modified;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.coordinator.Decision;
import io.dure.group.GroupCommand;
import io.dure.group.GroupRecord;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.GroupShard;
import io.dure.group.RecordCodec;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.ConsumerSettings;
import io.dure.group.consumer.Topics;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import io.dure.sim.SimRng;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * One group with its members and its coordinator. A decision of the coordinator takes time to
 * commit. Its responses are sent after the commit, and uncommitted decisions are lost with the
 * coordinator.
 */
final class GroupWorld {
  /** Whether a failure prints the preceding events. Tracing makes runs slower. */
  private static final boolean TRACED = Boolean.getBoolean("sim.trace");

  static final String GROUP = "orders";
  static final int REBALANCE_MS = 6_000;
  static final int SESSION_MS = 15_000;

  /** The maximum duration of a disconnection: about the time that a proxy takes to restart. */
  private static final int MAX_DISCONNECT_MS = 1_500;

  /**
   * Members are disconnected only if at most this many messages per thousand are lost. Otherwise a
   * member may need too many attempts to reach the coordinator again in time.
   */
  private static final int MAX_LOSS_RATE_FOR_DISCONNECTS = 20;

  private record Entry(byte[] key, Optional<byte[]> value) {}

  /** A decision, with the topics known when it was made. */
  private record Uncommitted(Decision<GroupRecord, GroupResponse, Void> decision, Topics topics) {}

  private record Undelivered(long atMs, long ticket, GroupResponse response, Topics topics) {}

  private final GroupSettings settings =
      Modified.of(GroupSettings.DEFAULTS)
          .with(GroupSettings::initialDelayMs, 50)
          .with(GroupSettings::consumer, ConsumerSettings.DEFAULTS.withTimes(SESSION_MS, 1_000))
          .get();
  private final SimRng rng;
  private final Commits commits;

  /** The random number generator for disconnections. */
  private final SimRng disconnectRng;

  private final int lostPerMille;
  private final List<Entry> log = new ArrayList<>();
  private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();
  private final List<Undelivered> inFlight = new ArrayList<>();
  private final Map<Long, GroupMember> requesters = new HashMap<>();
  private final Map<String, GroupMember> members = new TreeMap<>();
  private final StringBuilder trace = new StringBuilder();
  private ClusterImage image = ClusterImage.EMPTY;
  private GroupShard shard;
  private long nowMs = 10_000;
  private long nextTicket = 1;
  private long lastLost = -1;
  private long uniqueIds;
  private Topics topicsOfResponse = new Topics(ClusterImage.EMPTY);
  private int lastEpoch;
  private boolean healed;

  GroupWorld(SimRng rng, Commits commits, SimRng disconnectRng, int lostPerMille) {
    this.rng = rng;
    this.disconnectRng = disconnectRng;
    this.commits = commits;
    this.lostPerMille = lostPerMille;
    for (int node = 1; node <= 3; node++) {
      apply(
          new MetadataRecord.BrokerRegistered(
              new NodeId(node),
              new UUID(0, node),
              new Incarnation(node),
              new Endpoint("127.0.0.1", 9000 + node),
              Optional.of("rack" + node)));
    }
    shard = new GroupShard(settings, new NodeId(1));
    enqueue(shard.resume(image, now()));
  }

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

  long send(GroupMember member, GroupCommand<?> command) {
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
      String lines = trace.toString();
      throw new AssertionError(
          message.get()
              + " at "
              + nowMs
              + "\n"
              + lines.substring(Math.max(0, lines.length() - 100_000)));
    }
  }

  /** Checks that no other member owns a partition of the given member. */
  void checkOwners(GroupMember of) {
    trace(() -> of.name() + " owns " + of.owned());
    commits.recordOwner(of.incarnation(), of.owned());
    for (GroupMember other : members.values()) {
      check(
          other == of || !other.owned().overlaps(of.owned()),
          () ->
              of.name()
                  + " and "
                  + other.name()
                  + " own the same partition: "
                  + of.owned()
                  + " "
                  + other.owned());
    }
  }

  PartitionSet<TopicId> existing(PartitionSet<TopicId> partitions) {
    var draft = new PartitionSet.Builder<TopicId>();
    partitions.forEach((topic, p) -> {
      if (image.topic(topic).filter(t -> p < t.partitions().size()).isPresent()) {
        draft.add(topic, p);
      }
    });
    return draft.build();
  }

  Map<String, List<Integer>> named(PartitionSet<TopicId> partitions) {
    var byName = new TreeMap<String, List<Integer>>();
    for (TopicId topic : existing(partitions).keys()) {
      byName.put(nameOf(topic), partitions.partitionsOf(topic));
    }
    return byName;
  }

  String nameOf(TopicId topic) {
    return image.topic(topic).map(TopicImage::name).orElse("");
  }

  PartitionSet<TopicId> partitionsOf(Collection<Set<String>> names) {
    var draft = new PartitionSet.Builder<TopicId>();
    names.forEach(set ->
        set.forEach(name ->
            image
                .topic(name)
                .ifPresent(t -> t.partitions().forEach(p -> draft.add(t.id(), p.id().index())))));
    return draft.build();
  }

  // ---- used by the simulation

  Collection<GroupMember> members() {
    return List.copyOf(members.values());
  }

  void add(GroupMember member) {
    trace(() -> member.name() + " is added");
    members.put(member.name(), member);
  }

  /** Removes a member, which stops reading. */
  void remove(GroupMember member) {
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
    members.values().forEach(m -> m.retainPartitions(existing(m.owned())));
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
    nowMs += ms;
    enqueue(shard.onImage(image, now()));
    enqueue(shard.tick(now()));
    if (healed || rng.chance(700)) {
      commit(uncommitted.size());
    }
    for (Undelivered u : List.copyOf(inFlight)) {
      if (u.atMs() <= nowMs) {
        inFlight.remove(u);
        GroupMember member = requesters.remove(u.ticket());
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
    for (GroupMember member : members()) {
      commits.maybeSend(
          member.incarnation(),
          member.committer(),
          member.epoch(),
          member.owned(),
          this::existing,
          this::nameOf,
          nowMs);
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

  private void handleCommit(GroupCommand.CommitOffsets commit) {
    var decision = shard.decide(nextTicket++, commit, now());
    var response = (GroupResponse.Committed) decision.replies().getFirst().response();
    trace(() -> commit + " returns " + response.errors());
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
    log.add(new Entry(RecordCodec.key(record), RecordCodec.value(record)));
  }

  /**
   * Replaces the coordinator. Some of its last decisions are committed, but their responses are not
   * sent.
   */
  void failOver() {
    trace(() -> "coordinator lost");
    commit(rng.below(uncommitted.size() + 1));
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
    for (Map.Entry<Long, GroupMember> asker : new TreeMap<>(requesters).entrySet()) {
      if (!onTheirWay.contains(asker.getKey())) {
        requesters.remove(asker.getKey());
        if (members.containsValue(asker.getValue())) {
          asker.getValue().onConnectionFailed(asker.getKey());
        }
      }
    }
  }

  /** Compacts the log: keeps the last record of each key, in its original order. */
  void compact() {
    trace(() -> "log compacted");
    var last = new HashMap<String, Integer>();
    for (int i = 0; i < log.size(); i++) {
      last.put(new String(log.get(i).key(), StandardCharsets.ISO_8859_1), i);
    }
    var kept = new TreeSet<>(last.values());
    var rest = new ArrayList<Entry>();
    kept.forEach(i -> rest.add(log.get(i)));
    log.clear();
    log.addAll(rest);
  }

  private GroupShard replayed() {
    var copy = new GroupShard(settings, new NodeId(1));
    for (Entry entry : log) {
      RecordCodec.decode(entry.key(), entry.value()).ifPresent(copy::apply);
    }
    return copy;
  }

  void heal() {
    trace(() -> "faults end");
    healed = true;
  }

  // ---- invariants

  /** Checks that a coordinator that replays the log has the same state. */
  void checkReplay() {
    if (uncommitted.isEmpty()) {
      GroupResponse.ConsumerDescribed live = described(shard);
      GroupResponse.ConsumerDescribed copy = described(replayed());
      check(same(live, copy), "replay differs:\n" + live + "\n" + copy);
    }
  }

  private static boolean same(
      GroupResponse.ConsumerDescribed one, GroupResponse.ConsumerDescribed other) {
    return one.error() == other.error()
        && one.state().equals(other.state())
        && one.epoch() == other.epoch()
        && one.targetEpoch() == other.targetEpoch()
        && one.members().equals(other.members())
        && one.targets().equals(other.targets());
  }

  void checkEpochs() {
    GroupResponse.ConsumerDescribed live = described(shard);
    int epoch = live.epoch();
    boolean forgotten = epoch == 0;
    check(
        forgotten || epoch >= lastEpoch || live.members().isEmpty(),
        "group epoch decreased to " + epoch);
    if (forgotten || uncommitted.isEmpty()) {
      lastEpoch = epoch;
    }
    PartitionSet<TopicId> taken = PartitionSet.none();
    for (ConsumerMember member : live.members()) {
      MemberAssignment<TopicId> memberAssignment = member.memberAssignment();
      check(!taken.overlaps(memberAssignment.held()), () -> "partition assigned twice: " + live);
      taken = taken.plus(memberAssignment.held());
      check(
          member.epoch() <= live.targetEpoch(),
          () -> "member epoch exceeds the target epoch: " + live);
    }
    check(live.targetEpoch() <= epoch, () -> "target epoch exceeds the group epoch: " + live);
  }

  GroupResponse.ConsumerDescribed described() {
    return described(shard);
  }

  private GroupResponse.ConsumerDescribed described(GroupShard of) {
    var decision = of.decide(-1, new GroupCommand.ConsumerDescribe(GROUP), now());
    return (GroupResponse.ConsumerDescribed) decision.replies().getFirst().response();
  }

  private void trace(Supplier<String> line) {
    if (TRACED) {
      trace.append(nowMs).append(' ').append(line.get()).append('\n');
    }
  }
}
