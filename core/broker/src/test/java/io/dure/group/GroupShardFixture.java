package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.codec.FieldWriter;
import io.dure.coordinator.Decision;
import io.dure.coordinator.ProducerRef;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A test fixture that consists of a shard, a clock and a log. After every step, a second shard is
 * replayed from the encoded log and must have the same stable state.
 */
final class GroupShardFixture {
  static final String GROUP = "orders";
  final GroupLog log = new GroupLog();
  final Map<Long, GroupResponse> responses = new HashMap<>();
  final GroupSettings settings;
  private GroupShard shard;
  private long nowMs = 1_000;
  private long nextTicket;
  private int nextMemberId;

  GroupShardFixture() {
    this(GroupSettings.DEFAULTS);
  }

  GroupShardFixture(GroupSettings settings) {
    this.settings = settings;
    shard = new GroupShard(settings, new NodeId(1), MemoryBudget.unlimited());
    shard.resume(ClusterImage.EMPTY, now());
  }

  Moment now() {
    return new Moment(nowMs, 1_700_000_000_000L + nowMs);
  }

  /**
   * Submits the command to the shard. The response is added to {@link #responses} immediately or
   * later.
   */
  long submit(GroupCommand<?> command) {
    long ticket = nextTicket++;
    collect(shard.decide(ticket, command, now()));
    return ticket;
  }

  <A extends GroupResponse> A call(GroupCommand<A> command) {
    return responseTo(submit(command));
  }

  @SuppressWarnings("unchecked")
  <A extends GroupResponse> A responseTo(long ticket) {
    assertThat(responses).as("response to %s", ticket).containsKey(ticket);
    return (A) responses.get(ticket);
  }

  boolean isPending(long ticket) {
    return !responses.containsKey(ticket);
  }

  /** Advances the time in steps of 50 ms. */
  GroupShardFixture advanceTime(long ms) {
    for (long endMs = nowMs + ms; nowMs < endMs; ) {
      nowMs = Math.min(nowMs + 50, endMs);
      collect(shard.tick(now()));
    }
    return this;
  }

  void advanceTimeWithoutTicks(long ms) {
    nowMs += ms;
  }

  private void collect(Decision<GroupRecord, GroupResponse, Void> decision) {
    decision.records().forEach(log::append);
    for (Decision.Reply<GroupResponse> reply : decision.replies()) {
      assertThat(responses.put(reply.ticket(), reply.response())).as("duplicate response").isNull();
    }
    if (!decision.records().isEmpty() || !decision.replies().isEmpty()) {
      assertReplayMatches();
    }
  }

  /** Replaces the coordinator with a new one, which replays the log. */
  GroupShardFixture failOver() {
    shard = replayed();
    collect(shard.resume(ClusterImage.EMPTY, now()));
    return this;
  }

  /** Appends a marker that ends the producer's transaction. */
  GroupShardFixture endTransaction(long producerId, boolean commit) {
    log.end(producerId, commit);
    shard.endTransaction(producerId, commit);
    assertReplayMatches();
    return this;
  }

  private GroupShard replayed() {
    return replayed(log.all());
  }

  private GroupShard replayed(List<GroupLog.Entry> entries) {
    var copy = new GroupShard(settings, new NodeId(1), MemoryBudget.unlimited());
    GroupLog.replay(entries, copy);
    return copy;
  }

  private void assertReplayMatches() {
    int size = log.all().size();
    assertSameState(replayed());
    // Compaction may stop at any entry. This picks a different entry at each step.
    int until = Math.floorMod(size * 31, size + 1);
    assertSameState(replayed(log.compacted(until, true)));
    assertSameState(replayed(log.compacted(until, false)));
  }

  private void assertSameState(GroupShard copy) {
    for (GroupResponse.ListedGroup group : list(shard)) {
      assertThat(offsets(copy, group.groupId())).isEqualTo(offsets(shard, group.groupId()));
      assertThat(committedOffsets(copy, group.groupId())).isEqualTo(log.offsets(group.groupId()));
      GroupResponse.Described live = describe(shard, group.groupId());
      boolean written = isWritten(group.groupId());
      if (written && (group.state().equals("Stable") || group.state().equals("Empty"))) {
        assertThat(describe(copy, group.groupId())).isEqualTo(live);
      }
    }
    for (GroupResponse.ListedGroup group : list(copy)) {
      // A group without offsets may already have been deleted.
      if (!group.protocolType().isEmpty() || !committedOffsets(copy, group.groupId()).isEmpty()) {
        assertThat(describe(shard, group.groupId()).error()).isEqualTo(WireError.NONE);
      }
    }
  }

  /**
   * Returns whether the group's last record stores its metadata or an offset. A group that has only
   * pending members has no record.
   */
  private boolean isWritten(String groupId) {
    return log.records().stream()
        .filter(r -> r.groupId().equals(groupId))
        .reduce((_, later) -> later)
        .filter(r -> r instanceof GroupRecord.GroupStored || r instanceof GroupRecord.OffsetStored)
        .isPresent();
  }

  private List<GroupResponse.ListedGroup> list(GroupShard of) {
    return ((GroupResponse.Listed) query(of, new GroupCommand.ListGroups(Set.of(), Set.of())))
        .groups();
  }

  private GroupResponse offsets(GroupShard of, String group) {
    return query(of, new GroupCommand.FetchAllOffsets(group, OffsetReaders.STABLE));
  }

  private Map<String, StoredOffset> committedOffsets(GroupShard of, String group) {
    var offsets = new TreeMap<String, StoredOffset>();
    ((GroupResponse.Fetched)
            query(of, new GroupCommand.FetchAllOffsets(group, OffsetReaders.NON_MEMBER)))
        .offsets()
        .forEach(o ->
            offsets.put(o.key().topic() + "-" + o.key().partition(), o.offset().orElseThrow()));
    return offsets;
  }

  private GroupResponse.Described describe(GroupShard of, String group) {
    return (GroupResponse.Described) query(of, new GroupCommand.Describe(group));
  }

  private GroupResponse query(GroupShard of, GroupCommand<?> query) {
    var decision = of.decide(-1, query, now());
    assertThat(decision.records()).isEmpty();
    return decision.replies().getFirst().response();
  }

  // ---- command helpers

  GroupCommand.Join join(String memberId, String... protocols) {
    return join(memberId, Optional.empty(), protocols);
  }

  GroupCommand.Join join(String memberId, Optional<String> instanceId, String... protocols) {
    return joinOf(GROUP, memberId, instanceId, true, 10_000, protocols);
  }

  GroupCommand.Join joinOf(
      String group,
      String memberId,
      Optional<String> instance,
      boolean idFirst,
      int sessionMs,
      String... protocols) {
    var offered = new ArrayList<Protocol>();
    for (String name : protocols.length == 0 ? new String[] {"range"} : protocols) {
      offered.add(new Protocol(name, subscription("t")));
    }
    return new GroupCommand.Join(
        group,
        new MemberRef(memberId, instance),
        "id" + nextMemberId++,
        "client",
        "/10.0.0.1",
        sessionMs,
        60_000,
        "consumer",
        offered,
        idFirst,
        true);
  }

  static Blob subscription(String... topics) {
    FieldWriter out = new FieldWriter().int16(0).int32(topics.length);
    for (String topic : topics) {
      out.string(topic);
    }
    return Blob.of(out.int32(-1).toArray());
  }

  GroupCommand.Sync sync(GroupResponse.Joined joined, Map<String, String> assignments) {
    var all = new HashMap<String, Blob>();
    assignments.forEach((id, text) -> all.put(id, Blob.of(text.getBytes(StandardCharsets.UTF_8))));
    return new GroupCommand.Sync(
        GROUP,
        MemberRef.dynamic(joined.memberId()),
        joined.generation(),
        joined.protocolType(),
        joined.protocol(),
        all);
  }

  WireError heartbeat(String memberId, int generation) {
    return call(new GroupCommand.Heartbeat(GROUP, MemberRef.dynamic(memberId), generation)).error();
  }

  GroupCommand.CommitOffsets commit(
      String memberId, int generation, String topic, int partition, long offset) {
    return new GroupCommand.CommitOffsets(
        GROUP,
        MemberRef.dynamic(memberId),
        generation,
        -1,
        true,
        List.of(
            new GroupCommand.OffsetToCommit(
                new OffsetKey(topic, TopicId.ZERO, partition), offset, 3, "m")));
  }

  GroupCommand.CommitInTransaction commitInTransaction(
      long producerId, String topic, int partition, long offset) {
    return commitInTransaction(producerId, MemberRef.dynamic(""), -1, topic, partition, offset);
  }

  GroupCommand.CommitInTransaction commitInTransaction(
      long producerId, MemberRef member, int generation, String topic, int partition, long offset) {
    return new GroupCommand.CommitInTransaction(
        GROUP,
        new ProducerRef(producerId, (short) 0),
        member,
        generation,
        false,
        List.of(
            new GroupCommand.OffsetToCommit(
                new OffsetKey(topic, TopicId.ZERO, partition), offset, 3, "m")));
  }

  /**
   * Requests a member ID for a new dynamic member and joins with it. Returns the ticket of the
   * pending join.
   */
  long joinNewMember(String... protocols) {
    GroupResponse.Joined response = call(join("", protocols));
    assertThat(response.error()).isEqualTo(WireError.MEMBER_ID_REQUIRED);
    return submit(join(response.memberId(), protocols));
  }

  /**
   * Creates a stable group of the given size and returns its members in join order. The first
   * member is the leader.
   */
  List<GroupResponse.Joined> stableGroup(int members) {
    var tickets = new ArrayList<Long>();
    for (int i = 0; i < members; i++) {
      tickets.add(joinNewMember());
    }
    advanceTime(2_000);
    return completeRebalance(tickets);
  }

  List<GroupResponse.Joined> completeRebalance(List<Long> tickets) {
    var joined = new ArrayList<GroupResponse.Joined>();
    tickets.forEach(t -> joined.add(responseTo(t)));
    GroupResponse.Joined leader =
        joined.stream().filter(j -> j.leader().equals(j.memberId())).findFirst().orElseThrow();
    var assignments = new HashMap<String, String>();
    leader.members().forEach(m -> assignments.put(m.memberId(), "part of " + m.memberId()));
    for (GroupResponse.Joined j : joined) {
      submit(sync(j, j == leader ? assignments : Map.of()));
    }
    assertThat(state()).isEqualTo("Stable");
    return joined;
  }

  GroupResponse.Described described() {
    return describe(shard, GROUP);
  }

  String state() {
    return described().state();
  }
}
