package io.dure.group;

import io.dure.base.HeapSize;
import io.dure.codec.Blob;
import io.dure.group.classic.GroupPhase;
import io.dure.group.classic.Member;
import io.dure.group.classic.Subscription;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerRecord;
import io.dure.group.member.Roster;
import io.dure.group.streams.StreamsGroup;
import io.dure.group.streams.StreamsRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A group: its members in join order, its phase and its offsets. Confined to its shard.
 *
 * <p>Invariants: the leader is a member, unless there are no members or no generation has started
 * since the group was downgraded from KIP-848; an instance ID belongs to a single member; an Empty
 * group has no selected protocol.
 */
public final class Group {
  private final String id;

  // Many groups have only offsets, so these tables are allocated when they are first written.
  private Map<String, Member> members = Collections.emptyMap();
  private Map<String, String> staticIds = Collections.emptyMap();
  private Map<String, Long> pendingDeadlines = Collections.emptyMap();

  private long memberBytes;
  private long pendingBytes;
  private long countedBytes;
  private final GroupOffsets offsets;
  private String protocolType = "";
  private int generation;
  private Optional<String> protocol = Optional.empty();
  private Optional<String> leader = Optional.empty();
  private GroupPhase groupPhase;
  private Optional<ConsumerGroup> consumer = Optional.empty();
  private Optional<StreamsGroup> streams = Optional.empty();
  private boolean isLastRecordOfStreams;

  Group(String id, long wallMs) {
    this(id, wallMs, new GroupOffsets(id));
  }

  Group(String id, long wallMs, GroupOffsets offsets) {
    this.id = id;
    this.offsets = offsets;
    this.groupPhase = new GroupPhase.Empty(wallMs);
  }

  // ---- consumer and streams groups

  /**
   * Returns the members and epochs of a KIP-848 group, or empty for a classic group. If present,
   * the classic membership is empty.
   */
  Optional<ConsumerGroup> consumer() {
    return consumer.filter(g -> !g.isGone());
  }

  /** Turns this group into a KIP-848 group, for which no record exists yet. */
  ConsumerGroup adopt() {
    ConsumerGroup of = new ConsumerGroup(id);
    consumer = Optional.of(of);
    return of;
  }

  void apply(ConsumerRecord change) {
    ConsumerGroup of = consumer.orElseGet(() -> new ConsumerGroup(id));
    of.apply(change);
    consumer = Optional.of(of).filter(g -> !g.isGone());
    isLastRecordOfStreams = false;
  }

  Optional<StreamsGroup> streams() {
    return streams;
  }

  void apply(StreamsRecord change) {
    StreamsGroup of = streams.orElseGet(() -> new StreamsGroup(id));
    of.apply(change);
    streams = Optional.of(of).filter(g -> !g.isGone());
    isLastRecordOfStreams = true;
  }

  boolean isLastRecordOfStreams() {
    return isLastRecordOfStreams;
  }

  /** Returns the members of a consumer or streams group, or empty for a classic group. */
  Optional<Roster<?, ?>> roster() {
    return consumer().<Roster<?, ?>>map(it -> it).or(() -> streams);
  }

  /** Returns a copy with the same offsets and roster, but without the classic members. */
  Group withoutMembers() {
    var bare = new Group(id, 0, offsets);
    bare.consumer = consumer;
    bare.streams = streams;
    bare.isLastRecordOfStreams = isLastRecordOfStreams;
    return bare;
  }

  // ---- members

  public void add(Member member) {
    if (members.isEmpty()) {
      leader = Optional.of(member.id());
    }
    removePending(member.id());
    put(member);
  }

  private void put(Member member) {
    if (members.isEmpty()) {
      members = new LinkedHashMap<>(2);
      staticIds = new HashMap<>(2);
    }
    members.put(member.id(), member);
    member.instanceId().ifPresent(name -> staticIds.put(name, member.id()));
  }

  public void remove(Member member) {
    members.remove(member.id());
    member.instanceId().ifPresent(name -> staticIds.remove(name, member.id()));
    if (isLeader(member.id())) {
      leader = members.keySet().stream().findFirst();
    }
    removePendingSync(member.id());
  }

  /**
   * Replaces {@code oldMember} with {@code newMember}, which inherits its position and, if
   * applicable, its leadership.
   */
  public void replace(Member oldMember, Member newMember) {
    var all = new ArrayList<>(members.values());
    all.replaceAll(m -> m == oldMember ? newMember : m);
    members.clear();
    all.forEach(this::put);
    if (isLeader(oldMember.id())) {
      leader = Optional.of(newMember.id());
    }
    removePendingSync(oldMember.id());
  }

  public Optional<Member> member(String memberId) {
    return Optional.ofNullable(members.get(memberId));
  }

  public Optional<Member> staticMember(String instanceId) {
    return Optional.ofNullable(staticIds.get(instanceId)).flatMap(this::member);
  }

  /** Validates the caller's member ID and instance ID. Returns the error, or NONE. */
  public WireError rejection(MemberRef ref) {
    if (ref.instanceId().isPresent()) {
      Optional<Member> known = staticMember(ref.instanceId().get());
      if (known.isEmpty()) {
        return WireError.UNKNOWN_MEMBER_ID;
      }
      if (!known.get().id().equals(ref.memberId())) {
        return WireError.FENCED_INSTANCE_ID;
      }
    }
    return members.containsKey(ref.memberId()) ? WireError.NONE : WireError.UNKNOWN_MEMBER_ID;
  }

  public Collection<Member> members() {
    return List.copyOf(members.values());
  }

  public int size() {
    return members.size();
  }

  public boolean isLeader(String memberId) {
    return leader.isPresent() && leader.get().equals(memberId);
  }

  /**
   * Returns whether {@code claimed} is the member's current generation. While {@link #lacksLeader}
   * is true, the member's last KIP-848 epoch is also accepted, because no generation has started
   * since the downgrade.
   */
  public boolean isCurrent(String memberId, int claimed) {
    return claimed == generation
        || (lacksLeader() && member(memberId).filter(m -> m.formerEpoch() == claimed).isPresent());
  }

  /**
   * Returns whether the group was downgraded to a classic group and no generation has started
   * since.
   */
  boolean lacksLeader() {
    return leader.isEmpty() && !members.isEmpty();
  }

  /**
   * Elects a rejoined member as the leader if the current leader has not rejoined. Returns false if
   * no member has rejoined.
   */
  public boolean electJoinedLeader() {
    Optional<Member> current = leader.flatMap(this::member);
    if (current.isPresent() && current.get().waitsForJoin()) {
      return true;
    }
    Optional<Member> next = members.values().stream().filter(Member::waitsForJoin).findFirst();
    next.ifPresent(m -> leader = Optional.of(m.id()));
    return next.isPresent();
  }

  public boolean allJoined() {
    return pendingDeadlines.isEmpty() && members.values().stream().allMatch(Member::waitsForJoin);
  }

  public int joinsWaiting() {
    return (int) members.values().stream().filter(Member::waitsForJoin).count();
  }

  public int rebalanceTimeoutMs() {
    return members.values().stream().mapToInt(Member::rebalanceTimeoutMs).max().orElse(0);
  }

  // ---- pending members: assigned a member ID, but not yet joined with it (KIP-394)

  void expectJoinOf(String memberId, long deadlineMs) {
    if (pendingDeadlines.isEmpty()) {
      pendingDeadlines = new LinkedHashMap<>(2);
    }
    if (pendingDeadlines.put(memberId, deadlineMs) == null) {
      pendingBytes += GroupSize.ofPendingMember(memberId);
    }
  }

  public boolean isPending(String memberId) {
    return pendingDeadlines.containsKey(memberId);
  }

  public void removePending(String memberId) {
    if (pendingDeadlines.remove(memberId) != null) {
      pendingBytes -= GroupSize.ofPendingMember(memberId);
    }
    if (pendingDeadlines.isEmpty()) {
      pendingDeadlines = Collections.emptyMap();
    }
  }

  public Map<String, Long> pendingDeadlines() {
    return Map.copyOf(pendingDeadlines);
  }

  public int pendingCount() {
    return pendingDeadlines.size();
  }

  // ---- protocols

  /** Returns whether a joining member has a protocol in common with all current members. */
  public boolean accepts(String type, List<Protocol> offered) {
    if (members.isEmpty()) {
      return !type.isEmpty() && !offered.isEmpty();
    }
    return type.equals(protocolType)
        && offered.stream()
            .anyMatch(p -> members.values().stream().allMatch(m -> m.supports(p.name())));
  }

  public void adoptType(String type) {
    protocolType = type;
  }

  /**
   * Returns the protocol with the most votes among those that all members support. A tie goes to
   * the protocol that received its first vote earliest.
   */
  public String selectProtocol() {
    Set<String> candidates = new LinkedHashSet<>();
    members.values().stream().findFirst().ifPresent(m -> candidates.addAll(m.protocolNames()));
    members.values().forEach(m -> candidates.removeIf(name -> !m.supports(name)));
    Map<String, Integer> votes = new LinkedHashMap<>();
    members
        .values()
        .forEach(m -> m.vote(candidates).ifPresent(v -> votes.merge(v, 1, Integer::sum)));
    String chosen = "";
    int most = 0;
    for (Map.Entry<String, Integer> vote : votes.entrySet()) {
      if (vote.getValue() > most) {
        chosen = vote.getKey();
        most = vote.getValue();
      }
    }
    return chosen;
  }

  /**
   * Returns the subscribed topics, or empty if they cannot be parsed from the members' metadata.
   */
  Optional<Set<String>> subscribedTopics() {
    if (roster().isPresent()) {
      return roster().map(Roster::subscribedTopics);
    }
    if (members.isEmpty()) {
      return Optional.of(Set.of());
    }
    if (protocol.isEmpty() || !isConsumerGroup()) {
      return Optional.empty();
    }
    var topics = new LinkedHashSet<String>();
    for (Member member : members.values()) {
      Optional<List<String>> its = Subscription.topics(member.metadataFor(protocol.get()));
      if (its.isEmpty()) {
        return Optional.empty();
      }
      topics.addAll(its.get());
    }
    return Optional.of(topics);
  }

  boolean isConsumerGroup() {
    return roster().isPresent() || protocolType.equals(Subscription.PROTOCOL_TYPE);
  }

  // ---- phases

  public void enter(GroupPhase next) {
    groupPhase = next;
  }

  public void startGeneration() {
    generation++;
    protocol = Optional.of(selectProtocol());
  }

  public void removePendingSync(String memberId) {
    switch (groupPhase) {
      case GroupPhase.Completing c ->
          groupPhase = new GroupPhase.Completing(c.endsMs(), without(c.pendingSync(), memberId));
      case GroupPhase.Stable s ->
          groupPhase = new GroupPhase.Stable(s.endsMs(), without(s.pendingSync(), memberId));
      case GroupPhase.Empty _, GroupPhase.Gathering _, GroupPhase.Rejoining _ -> {}
    }
  }

  private static Set<String> without(Set<String> ids, String id) {
    if (!ids.contains(id)) {
      return ids;
    }
    var rest = new LinkedHashSet<>(ids);
    rest.remove(id);
    return rest;
  }

  /**
   * Returns the record of a stable group with these assignments. A member without an entry gets an
   * empty assignment.
   */
  public GroupRecord.GroupStored toStableRecord(Map<String, Blob> assignments, long wallMs) {
    String chosen = protocol.orElse("");
    var stored = new ArrayList<GroupRecord.StoredMember>();
    members
        .values()
        .forEach(m -> stored.add(m.toStored(chosen, assignments.getOrDefault(m.id(), Blob.EMPTY))));
    return new GroupRecord.GroupStored(
        id, protocolType, generation, protocol, leader, wallMs, stored);
  }

  /** Returns the record of a group without members. */
  public GroupRecord.GroupStored toEmptyRecord(long wallMs) {
    return new GroupRecord.GroupStored(
        id, protocolType, generation + 1, Optional.empty(), Optional.empty(), wallMs, List.of());
  }

  /** Applies a group record. Existing members keep their pending requests. */
  void restore(GroupRecord.GroupStored stored) {
    Map<String, Member> before = new HashMap<>(members);
    members = Collections.emptyMap();
    staticIds = Collections.emptyMap();
    isLastRecordOfStreams = false;
    protocolType = stored.protocolType();
    generation = stored.generation();
    protocol = stored.protocol();
    leader = stored.leader();
    for (GroupRecord.StoredMember s : stored.members()) {
      Member member =
          Optional.ofNullable(before.get(s.memberId()))
              .filter(m -> m.toStored(protocol.orElse(""), s.assignment()).equals(s))
              .orElseGet(() -> Member.restored(s, protocol));
      member.assign(s.assignment());
      put(member);
    }
    measureMembers();
    if (members.isEmpty()) {
      groupPhase = new GroupPhase.Empty(stored.settledMs());
    } else if (groupPhase instanceof GroupPhase.Completing c) {
      groupPhase = new GroupPhase.Stable(c.endsMs(), c.pendingSync());
    } else if (!(groupPhase instanceof GroupPhase.Stable)) {
      groupPhase = new GroupPhase.Stable(Long.MAX_VALUE, Set.of());
    }
  }

  // ---- memory

  /**
   * Recomputes the estimated heap usage of the classic members. Runs in time linear in the number
   * of members.
   */
  void measureMembers() {
    memberBytes = 0;
    for (Member member : members.values()) {
      memberBytes += member.sizeBytes() + member.assignment().sizeBytes();
    }
  }

  /** Returns the estimated heap usage of the classic members, including pending members. */
  long membershipBytes() {
    long bytes = memberBytes + pendingBytes;
    if (bytes > 0) {
      return bytes + GroupSize.ofMembership(protocolType);
    }
    return protocolType.isEmpty() ? 0 : HeapSize.of(protocolType);
  }

  /** Returns the number of bytes by which the group has grown since the last call. */
  long recount() {
    long before = countedBytes;
    countedBytes =
        GroupSize.ofGroup(id)
            + offsets.sizeBytes()
            + membershipBytes()
            + roster().map(Roster::sizeBytes).orElse(0L);
    return countedBytes - before;
  }

  /** Returns the size as of the last {@link #recount}. */
  long countedBytes() {
    return countedBytes;
  }

  // ---- accessors

  String id() {
    return id;
  }

  GroupOffsets offsets() {
    return offsets;
  }

  public String protocolType() {
    return protocolType;
  }

  public int generation() {
    return generation;
  }

  public Optional<String> protocol() {
    return protocol;
  }

  public String leader() {
    return leader.orElse("");
  }

  public GroupPhase phase() {
    return groupPhase;
  }

  public boolean isEmpty() {
    return groupPhase instanceof GroupPhase.Empty && roster().map(Roster::isEmpty).orElse(true);
  }
}
