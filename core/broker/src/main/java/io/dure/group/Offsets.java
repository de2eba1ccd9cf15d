package io.dure.group;

import io.dure.base.TopicId;
import io.dure.codec.FieldWriter;
import io.dure.coordinator.ProducerRef;
import io.dure.group.classic.GroupPhase;
import io.dure.group.classic.Member;
import io.dure.group.consumer.ConsumerProtocol;
import io.dure.group.consumer.ConsumerSize;
import io.dure.group.member.PartitionSet;
import io.dure.group.member.Roster;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Handles OffsetCommit, TxnOffsetCommit, OffsetFetch and OffsetDelete, and deletes the offsets of
 * deleted topics.
 *
 * <p>Pending offsets keep their group alive and do not expire. Deleting a group, offset or topic
 * deletes them, and a later marker does not restore them. Compaction removes a commit marker only
 * when no record of its transaction remains before it.
 */
final class Offsets {
  private static final int MAX_KEY_BYTES = 8 << 20;

  private final GroupTable table;
  private final GroupSettings settings;
  private final OffsetSlots slots;

  Offsets(GroupTable table, GroupSettings settings, OffsetSlots slots) {
    this.slots = slots;
    this.table = table;
    this.settings = settings;
  }

  void commit(long ticket, GroupCommand.CommitOffsets commit, GroupDecisionBuilder decision) {
    WireError rejection = rejection(commit);
    if (rejection == WireError.NONE) {
      table.find(commit.groupId()).ifPresent(g -> countAsHeartbeat(g, commit.member(), decision));
    }
    store(
        ticket,
        commit.offsets(),
        rejection == WireError.NONE
            ? admit(commit.groupId(), commit.offsets(), Optional.empty())
            : rejection,
        o -> decision.store(stored(commit, o, decision)),
        decision);
  }

  private GroupRecord stored(
      GroupCommand.CommitOffsets commit,
      GroupCommand.OffsetToCommit o,
      GroupDecisionBuilder decision) {
    if (commit.retentionMs() < 0) {
      return stored(commit.groupId(), o, decision);
    }
    // The record format holds either an expiry time or the leader epoch and topic ID.
    long expireMs = decision.wallMs() + commit.retentionMs();
    return slots.record(
        commit.groupId(),
        o.key(),
        new StoredOffset(o.offset(), -1, o.metadata(), decision.wallMs(), expireMs, TopicId.ZERO));
  }

  private GroupRecord.OffsetStored stored(
      String groupId, GroupCommand.OffsetToCommit o, GroupDecisionBuilder decision) {
    return slots.record(
        groupId,
        o.key(),
        new StoredOffset(
            o.offset(), o.leaderEpoch(), o.metadata(), decision.wallMs(), -1, o.key().topicId()));
  }

  /**
   * Handles a transactional offset commit. All records of this decision belong to the producer, so
   * they can be written as one batch with its producer ID.
   */
  void commitInTransaction(
      long ticket, GroupCommand.CommitInTransaction commit, GroupDecisionBuilder decision) {
    WireError rejection = rejection(commit);
    store(
        ticket,
        commit.offsets(),
        rejection == WireError.NONE
            ? admit(commit.groupId(), commit.offsets(), Optional.of(commit.producer()))
            : rejection,
        o ->
            decision.store(
                new GroupRecord.OffsetPending(
                    commit.producer(), stored(commit.groupId(), o, decision))),
        decision);
  }

  boolean isTooLong(GroupCommand.OffsetToCommit offset) {
    return offset.metadata().length() > settings.maxOffsetMetadataChars()
        || !FieldWriter.fits(offset.metadata());
  }

  /**
   * Checks that there is enough memory for the offsets in a request. Returns the error, or NONE.
   */
  WireError admit(
      String groupId, List<GroupCommand.OffsetToCommit> offsets, Optional<ProducerRef> producer) {
    // The request contains the group ID once, but every record repeats it.
    if (ConsumerSize.ofKey(groupId) * offsets.size() > MAX_KEY_BYTES) {
      return WireError.INVALID_COMMIT_OFFSET_SIZE;
    }
    List<GroupCommand.OffsetToCommit> valid = offsets.stream().filter(o -> !isTooLong(o)).toList();
    return table.admission().admitOffsets(groupId, valid, producer)
        ? WireError.NONE
        : WireError.POLICY_VIOLATION;
  }

  private void store(
      long ticket,
      List<GroupCommand.OffsetToCommit> offsets,
      WireError rejection,
      Consumer<GroupCommand.OffsetToCommit> store,
      GroupDecisionBuilder decision) {
    var errors = new ArrayList<WireError>();
    for (GroupCommand.OffsetToCommit offset : offsets) {
      boolean tooLong = isTooLong(offset);
      if (rejection == WireError.NONE && !tooLong) {
        store.accept(offset);
      }
      errors.add(
          rejection == WireError.NONE && tooLong ? WireError.OFFSET_METADATA_TOO_LARGE : rejection);
    }
    decision.reply(ticket, new GroupResponse.Committed(errors));
  }

  private WireError rejection(GroupCommand.CommitOffsets commit) {
    Optional<Group> found = table.find(commit.groupId());
    if (found.isEmpty()) {
      WireError unknown =
          commit.supportsGroupNotFound()
              ? WireError.GROUP_ID_NOT_FOUND
              : WireError.ILLEGAL_GENERATION;
      return rejectionOfNew(commit.groupId(), commit.generation(), unknown);
    }
    Group group = found.get();
    if (group.roster().isPresent()) {
      // Requests before version 9 cannot specify a member epoch.
      return rejection(
          group.roster().get(),
          commit.member().memberId(),
          commit.generation(),
          commit.supportsGroupNotFound(),
          commit.offsets());
    }
    if (commit.generation() < 0 && group.isEmpty()) {
      return WireError.NONE;
    }
    if (commit.generation() < 0 && !specifiesMember(commit.member())) {
      return WireError.UNKNOWN_MEMBER_ID;
    }
    WireError rejection = rejection(group, commit.member(), commit.generation(), commit.offsets());
    boolean assigning = group.phase() instanceof GroupPhase.Completing;
    return rejection == WireError.NONE && assigning ? WireError.REBALANCE_IN_PROGRESS : rejection;
  }

  /**
   * Validates a transactional commit. It is also accepted while the leader is computing the
   * assignment, because the transaction must end before the consumer revokes its partitions.
   * Clients that predate KIP-447 specify no member.
   */
  private WireError rejection(GroupCommand.CommitInTransaction commit) {
    Optional<Group> found = table.find(commit.groupId());
    if (found.isEmpty()) {
      WireError unknown =
          commit.supportsEpochErrors()
              ? WireError.GROUP_ID_NOT_FOUND
              : WireError.ILLEGAL_GENERATION;
      return rejectionOfNew(commit.groupId(), commit.generation(), unknown);
    }
    boolean plain = commit.generation() < 0 && !specifiesMember(commit.member());
    Optional<Roster<?, ?>> roster = found.get().roster();
    if (roster.isPresent() && !plain) {
      WireError rejection =
          rejection(
              roster.get(),
              commit.member().memberId(),
              commit.generation(),
              true,
              commit.offsets());
      boolean stale = rejection == WireError.STALE_MEMBER_EPOCH;
      return stale && !commit.supportsEpochErrors() ? WireError.ILLEGAL_GENERATION : rejection;
    }
    if (plain || (commit.generation() < 0 && found.get().isEmpty())) {
      return WireError.NONE;
    }
    return rejection(found.get(), commit.member(), commit.generation(), commit.offsets());
  }

  /**
   * Validates a commit to a group that does not exist. A commit from a non-member, such as a
   * consumer with manual assignment or an administrator, creates the group.
   */
  WireError rejectionOfNew(String groupId, int generation, WireError unknown) {
    if (!FieldWriter.fits(groupId)) {
      return WireError.INVALID_GROUP_ID;
    }
    if (generation >= 0) {
      return unknown;
    }
    return table.size() < settings.maxGroups() ? WireError.NONE : WireError.POLICY_VIOLATION;
  }

  private static <K extends Comparable<K>> WireError rejection(
      Roster<K, ?> group,
      String memberId,
      int epoch,
      boolean supportsMemberEpochs,
      List<GroupCommand.OffsetToCommit> offsets) {
    var draft = new PartitionSet.Builder<K>();
    offsets.forEach(
        o -> draft.add(group.keyOf(o.key().topicId(), o.key().topic()), o.key().partition()));
    return group.commitRejection(memberId, epoch, supportsMemberEpochs, draft.build());
  }

  private static boolean specifiesMember(MemberRef ref) {
    return !ref.memberId().isEmpty() || ref.instanceId().isPresent();
  }

  private static WireError rejection(
      Group group, MemberRef ref, int generation, List<GroupCommand.OffsetToCommit> offsets) {
    WireError rejection = group.rejection(ref);
    boolean stale =
        !group.isCurrent(ref.memberId(), generation)
            || hasRevokedAny(group, ref.memberId(), offsets);
    return rejection == WireError.NONE && stale ? WireError.ILLEGAL_GENERATION : rejection;
  }

  /**
   * Returns whether any of the partitions is no longer assigned to the member. After a downgrade
   * from KIP-848 the member may still use its old epoch, but another member may have owned the
   * partition in the meantime.
   */
  private static boolean hasRevokedAny(
      Group group, String memberId, List<GroupCommand.OffsetToCommit> offsets) {
    Optional<Member> member = group.member(memberId).filter(_ -> group.lacksLeader());
    return member.isPresent()
        && !offsets.stream()
            .allMatch(o ->
                ConsumerProtocol.assigns(
                    member.get().assignment(), o.key().topic(), o.key().partition()));
  }

  private static void countAsHeartbeat(Group group, MemberRef ref, GroupDecisionBuilder decision) {
    group.member(ref.memberId()).ifPresent(m -> decision.expect(group, m, m.sessionTimeoutMs()));
  }

  void fetch(long ticket, GroupCommand.FetchOffsets fetch, GroupDecisionBuilder decision) {
    WireError rejection = rejection(fetch.groupId(), fetch.reader());
    if (rejection != WireError.NONE) {
      decision.reply(ticket, new GroupResponse.Fetched(rejection, List.of()));
      return;
    }
    Optional<GroupOffsets> offsets = table.find(fetch.groupId()).map(Group::offsets);
    var fetched = new ArrayList<GroupResponse.FetchedOffset>();
    for (OffsetKey key : fetch.keys()) {
      boolean unstable =
          fetch.reader().requireStable()
              && offsets.filter(o -> o.hasPending(key.storageName(), key.partition())).isPresent();
      fetched.add(
          unstable
              ? unstable(key)
              : new GroupResponse.FetchedOffset(
                  key,
                  WireError.NONE,
                  offsets
                      .flatMap(o -> o.get(key.storageName(), key.partition()))
                      .filter(o -> o.matchesTopic(key.topicId()))));
    }
    decision.reply(ticket, new GroupResponse.Fetched(WireError.NONE, fetched));
  }

  private static GroupResponse.FetchedOffset unstable(OffsetKey key) {
    return new GroupResponse.FetchedOffset(key, WireError.UNSTABLE_OFFSET_COMMIT, Optional.empty());
  }

  /**
   * Validates the sender of an OffsetFetch. Only consumer and streams members include their member
   * ID and epoch.
   */
  private WireError rejection(String groupId, OffsetReader reader) {
    return table
        .find(groupId)
        .flatMap(Group::roster)
        .map(g -> g.fetchRejection(reader.memberId(), reader.memberEpoch()))
        .orElse(WireError.NONE);
  }

  void fetchAll(long ticket, GroupCommand.FetchAllOffsets fetch, GroupDecisionBuilder decision) {
    WireError rejection = rejection(fetch.groupId(), fetch.reader());
    if (rejection != WireError.NONE) {
      decision.reply(ticket, new GroupResponse.Fetched(rejection, List.of()));
      return;
    }
    var fetched = new ArrayList<GroupResponse.FetchedOffset>();
    table
        .find(fetch.groupId())
        .map(Group::offsets)
        .ifPresent(offsets ->
            offsets.forEach((topic, partition, offset) -> {
              var key = new OffsetKey(topic, offset.topicId(), partition);
              boolean unstable =
                  fetch.reader().requireStable() && offsets.hasPending(topic, partition);
              fetched.add(
                  unstable
                      ? unstable(key)
                      : new GroupResponse.FetchedOffset(key, WireError.NONE, Optional.of(offset)));
            }));
    decision.reply(ticket, new GroupResponse.Fetched(WireError.NONE, fetched));
  }

  void delete(long ticket, GroupCommand.DeleteOffsets delete, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(delete.groupId());
    if (found.isEmpty() || !(found.get().isEmpty() || found.get().isConsumerGroup())) {
      WireError error = found.isEmpty() ? WireError.GROUP_ID_NOT_FOUND : WireError.NON_EMPTY_GROUP;
      decision.reply(ticket, new GroupResponse.OffsetsDeleted(error, List.of()));
      return;
    }
    Group group = found.get();
    Optional<Set<String>> read = group.subscribedTopics();
    var errors = new ArrayList<WireError>();
    for (OffsetKey key : delete.keys()) {
      boolean inUse =
          read.map(topics -> topics.contains(key.topic())).orElse(group.isConsumerGroup());
      if (!inUse && group.offsets().has(key.storageName(), key.partition())) {
        decision.store(group.offsets().tombstone(key.storageName(), key.partition()));
      }
      errors.add(inUse ? WireError.GROUP_SUBSCRIBED_TO_TOPIC : WireError.NONE);
    }
    decision.reply(ticket, new GroupResponse.OffsetsDeleted(WireError.NONE, errors));
  }

  void deleteForMissingTopics(
      long ticket, GroupCommand.ForgetMissingTopics command, GroupDecisionBuilder decision) {
    int forgotten = 0;
    for (Group group : table.all()) {
      var gone = new ArrayList<GroupRecord>();
      group
          .offsets()
          .forEachPartition((topic, partition, offset) -> {
            if (command.existing().apply(topic).filter(offset::matchesTopic).isEmpty()) {
              gone.add(group.offsets().tombstone(topic, partition));
            }
          });
      gone.forEach(decision::store);
      forgotten += gone.size();
    }
    decision.reply(ticket, new GroupResponse.Forgotten(forgotten));
  }
}
