package io.dure.sim.group;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.coordinator.Decision;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.GroupRecord;
import io.dure.group.GroupSettings;
import io.dure.group.GroupShard;
import io.dure.group.RecordCodec;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.ConsumerSettings;
import io.dure.group.consumer.MemberAssignment;
import io.dure.group.consumer.PartitionSet;
import io.dure.group.consumer.Topics;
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
 * One group with its members and its coordinator. A decision of the coordinator takes time to be
 * committed; the answers are sent then, and decisions that were not committed are lost with the
 * coordinator.
 */
final class GroupWorld {
  /** Whether a failure shows the events before it; this makes runs slower. */
  private static final boolean TRACED = Boolean.getBoolean("sim.trace");

  static final String GROUP = "orders";
  static final int REBALANCE_MS = 6_000;
  static final int SESSION_MS = 15_000;

  /** Longest time without a connection: as long as a proxy takes to restart. */
  private static final int MAX_CUT_MS = 1_500;

  /**
   * Connections are only cut if at most this many messages of a thousand are lost. Otherwise a
   * member may need too many attempts to reach the coordinator again in time.
   */
  private static final int MOSTLY_HEARD = 20;

  private record Entry(byte[] key, Optional<byte[]> value) {}

  /** A decision, with the topics known when it was made. */
  private record Uncommitted(Decision<GroupRecord, GroupAnswer, Void> decision, Topics topics) {}

  private record Undelivered(long atMs, long ticket, GroupAnswer answer, Topics topics) {}

  private final GroupSettings settings =
      GroupSettings.DEFAULTS
          .withInitialDelayMs(50)
          .withConsumer(ConsumerSettings.DEFAULTS.withTimes(SESSION_MS, 1_000));
  private final SimRng rng;
  private final Commits commits;

  /** Random numbers for cutting connections. */
  private final SimRng cuts;

  private final int lostPerMille;
  private final List<Entry> log = new ArrayList<>();
  private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();
  private final List<Undelivered> underWay = new ArrayList<>();
  private final Map<Long, GroupMember> askers = new HashMap<>();
  private final Map<String, GroupMember> members = new TreeMap<>();
  private final StringBuilder trace = new StringBuilder();
  private ClusterImage image = ClusterImage.EMPTY;
  private GroupShard shard;
  private long nowMs = 10_000;
  private long nextTicket = 1;
  private long lastLost = -1;
  private long fresh;
  private Topics topicsOfAnswer = new Topics(ClusterImage.EMPTY);
  private int lastEpoch;
  private boolean healed;

  GroupWorld(SimRng rng, Commits commits, SimRng cuts, int lostPerMille) {
    this.rng = rng;
    this.cuts = cuts;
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
    take(shard.resume(image, now()));
  }

  // ---- for members

  long nowMs() {
    return nowMs;
  }

  SimRng rng() {
    return rng;
  }

  long nextFresh() {
    return fresh++;
  }

  Topics topics() {
    return new Topics(image);
  }

  /**
   * The topics that the coordinator knew when it made the answer that is being delivered. Classic
   * members get topic names, which may belong to other topics by now.
   */
  Topics topicsOfAnswer() {
    return topicsOfAnswer;
  }

  long ask(GroupMember member, GroupCommand<?> command) {
    long ticket = nextTicket++;
    if (lost()) {
      lastLost = ticket;
      return ticket;
    }
    note(() -> member.name() + " asks " + command);
    askers.put(ticket, member);
    take(shard.decide(ticket, command, now()));
    return ticket;
  }

  /** True if the last request was lost with its connection, which its sender notices. */
  boolean broke(long ticket) {
    return ticket == lastLost;
  }

  private boolean lost() {
    return !healed && rng.chance(lostPerMille);
  }

  void check(boolean holds, String what) {
    check(holds, () -> what);
  }

  void check(boolean holds, Supplier<String> what) {
    if (!holds) {
      String lines = trace.toString();
      throw new AssertionError(
          what.get()
              + " at "
              + nowMs
              + "\n"
              + lines.substring(Math.max(0, lines.length() - 100_000)));
    }
  }

  /** Checks that no other member owns a partition of this one. */
  void checkOwners(GroupMember of) {
    note(() -> of.name() + " owns " + of.owned());
    commits.owns(of.life(), of.owned());
    for (GroupMember other : members.values()) {
      check(
          other == of || !other.owned().overlaps(of.owned()),
          () ->
              of.name()
                  + " owns what "
                  + other.name()
                  + " owns: "
                  + of.owned()
                  + " "
                  + other.owned());
    }
  }

  PartitionSet existing(PartitionSet partitions) {
    var draft = new PartitionSet.Draft();
    partitions.forEach((topic, p) -> {
      if (image.topic(topic).filter(t -> p < t.partitions().size()).isPresent()) {
        draft.add(topic, p);
      }
    });
    return draft.done();
  }

  Map<String, List<Integer>> named(PartitionSet partitions) {
    var byName = new TreeMap<String, List<Integer>>();
    for (TopicId topic : existing(partitions).topics()) {
      byName.put(nameOf(topic), partitions.partitionsOf(topic));
    }
    return byName;
  }

  String nameOf(TopicId topic) {
    return image.topic(topic).map(TopicImage::name).orElse("");
  }

  PartitionSet partitionsOf(Collection<Set<String>> names) {
    var draft = new PartitionSet.Draft();
    names.forEach(set ->
        set.forEach(name ->
            image
                .topic(name)
                .ifPresent(t -> t.partitions().forEach(p -> draft.add(t.id(), p.id().index())))));
    return draft.done();
  }

  // ---- for the simulation

  Collection<GroupMember> members() {
    return List.copyOf(members.values());
  }

  void add(GroupMember member) {
    note(() -> member.name() + " comes");
    members.put(member.name(), member);
  }

  /** Removes a member, which stops reading. */
  void remove(GroupMember member) {
    note(() -> member.name() + " is gone");
    members.remove(member.name());
    member.deathNotice().filter(_ -> rng.chance(500)).ifPresent(this::hint);
  }

  private void hint(GroupCommand.ConnectionLost notice) {
    note(() -> "the coordinator hears " + notice);
    take(shard.decide(nextTicket++, notice, now()));
  }

  void apply(MetadataRecord... records) {
    image = image.apply(List.of(records), image.endOffset() + records.length);
    note(() ->
        "topics " + image.topics().stream().map(t -> t.name() + t.partitions().size()).toList());
    members.values().forEach(m -> m.forgetTopics(existing(m.owned())));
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

  /** Advances the time and delivers what is due. */
  void pass(long ms) {
    nowMs += ms;
    take(shard.onImage(image, now()));
    take(shard.tick(now()));
    if (healed || rng.chance(700)) {
      commit(uncommitted.size());
    }
    for (Undelivered u : List.copyOf(underWay)) {
      if (u.atMs() <= nowMs) {
        underWay.remove(u);
        GroupMember member = askers.remove(u.ticket());
        if (member != null && members.containsValue(member)) {
          if (lost()) {
            member.broken(u.ticket());
          } else {
            note(() -> member.name() + " is told " + u.answer());
            topicsOfAnswer = u.topics();
            member.answered(u.ticket(), u.answer());
          }
        }
      }
    }
    commits.arriving(nowMs).forEach(this::takeCommit);
    for (GroupMember member : members()) {
      commits.maybeSend(
          member.life(),
          member.committer(),
          member.epoch(),
          member.owned(),
          this::existing,
          this::nameOf,
          nowMs);
      member.lateNotice().filter(_ -> rng.chance(30)).ifPresent(this::hint);
      if (!healed && lostPerMille <= MOSTLY_HEARD && cuts.chance(2)) {
        member.cutOff(cuts.between(0, MAX_CUT_MS)).ifPresent(this::hint);
      }
      if (member.nextActMs() <= nowMs && members.containsValue(member)) {
        member.act();
      }
    }
  }

  private void takeCommit(GroupCommand.CommitOffsets commit) {
    var decision = shard.decide(nextTicket++, commit, now());
    var answer = (GroupAnswer.Committed) decision.replies().getFirst().answer();
    note(() -> commit + " is answered " + answer.errors());
    String fault = commits.fault(commit, answer);
    check(fault.isEmpty(), fault);
    take(decision);
  }

  private Moment now() {
    return new Moment(nowMs, 1_700_000_000_000L + nowMs);
  }

  private void take(Decision<GroupRecord, GroupAnswer, Void> decision) {
    if (!decision.records().isEmpty() || !decision.replies().isEmpty()) {
      uncommitted.add(new Uncommitted(decision, topics()));
    }
  }

  private void commit(int decisions) {
    for (int i = 0; i < decisions; i++) {
      Uncommitted next = uncommitted.remove();
      next.decision().records().forEach(this::write);
      for (Decision.Reply<GroupAnswer> reply : next.decision().replies()) {
        long atMs = nowMs + rng.between(0, 100);
        underWay.add(new Undelivered(atMs, reply.ticket(), reply.answer(), next.topics()));
      }
    }
  }

  private void write(GroupRecord record) {
    note(() -> "  log " + record);
    log.add(new Entry(RecordCodec.key(record), RecordCodec.value(record)));
  }

  /**
   * Replaces the coordinator. Some of its last decisions are committed, and no answers to them are
   * sent.
   */
  void failOver() {
    note(() -> "coordinator lost");
    commit(rng.below(uncommitted.size() + 1));
    uncommitted.clear();
    underWay.removeIf(_ -> rng.chance(500));
    breakConnections();
    shard = replayed();
    take(shard.resume(image, now()));
  }

  /** Breaks the connections of the members whose answers have not been sent. */
  private void breakConnections() {
    var onTheirWay = new TreeSet<Long>();
    underWay.forEach(u -> onTheirWay.add(u.ticket()));
    for (Map.Entry<Long, GroupMember> asker : new TreeMap<>(askers).entrySet()) {
      if (!onTheirWay.contains(asker.getKey())) {
        askers.remove(asker.getKey());
        if (members.containsValue(asker.getValue())) {
          asker.getValue().broken(asker.getKey());
        }
      }
    }
  }

  /** Compacts the log: keeps the last record of each key, in its place. */
  void compact() {
    note(() -> "log compacted");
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
    note(() -> "all is healed");
    healed = true;
  }

  // ---- what must hold

  /** Checks that a coordinator that replays the log has the same state. */
  void checkReplay() {
    if (uncommitted.isEmpty()) {
      GroupAnswer.ConsumerDescribed live = described(shard);
      GroupAnswer.ConsumerDescribed copy = described(replayed());
      check(same(live, copy), "replay differs:\n" + live + "\n" + copy);
    }
  }

  private static boolean same(
      GroupAnswer.ConsumerDescribed one, GroupAnswer.ConsumerDescribed other) {
    return one.error() == other.error()
        && one.state().equals(other.state())
        && one.epoch() == other.epoch()
        && one.targetEpoch() == other.targetEpoch()
        && one.members().equals(other.members())
        && one.targets().equals(other.targets());
  }

  void checkEpochs() {
    GroupAnswer.ConsumerDescribed live = described(shard);
    int epoch = live.epoch();
    boolean forgotten = epoch == 0;
    check(forgotten || epoch >= lastEpoch || live.members().isEmpty(), "epoch falls to " + epoch);
    if (forgotten || uncommitted.isEmpty()) {
      lastEpoch = epoch;
    }
    PartitionSet taken = PartitionSet.NONE;
    for (ConsumerMember member : live.members()) {
      MemberAssignment memberAssignment = member.memberAssignment();
      check(!taken.overlaps(memberAssignment.held()), () -> "handed out twice: " + live);
      taken = taken.plus(memberAssignment.held());
      check(member.epoch() <= live.targetEpoch(), () -> "member ahead of its target: " + live);
    }
    check(live.targetEpoch() <= epoch, () -> "target ahead of its group: " + live);
  }

  GroupAnswer.ConsumerDescribed described() {
    return described(shard);
  }

  private GroupAnswer.ConsumerDescribed described(GroupShard of) {
    var decision = of.decide(-1, new GroupCommand.ConsumerDescribe(GROUP), now());
    return (GroupAnswer.ConsumerDescribed) decision.replies().getFirst().answer();
  }

  private void note(Supplier<String> line) {
    if (TRACED) {
      trace.append(nowMs).append(' ').append(line.get()).append('\n');
    }
  }
}
