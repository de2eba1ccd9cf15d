package io.dure.group.share;

import io.dure.group.member.Sessions;
import io.dure.group.share.ShareCommand.Heartbeat;
import io.dure.group.share.ShareMember.Assigned;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.share.core.ShareDefaults;
import io.dure.share.core.ShareSettings;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Adds and removes the members of share groups. A group starts a new epoch when a member joins or
 * leaves, or a heartbeat finds that a subscription or a subscribed topic has changed. A member
 * adopts the group's epoch with its next heartbeat, because it never waits for another member.
 */
final class ShareMembership {
  private record MemberKey(String groupId, String memberId) {}

  private final ShareTable table;
  private final ShareDefaults defaults;
  private final int maxSubscriptionBytes;
  private final Sessions<MemberKey> sessions = new Sessions<>();

  /** No session ends earlier than this. */
  private long nextCheckMs = Long.MAX_VALUE;

  ShareMembership(ShareTable table, ShareDefaults defaults, int maxSubscriptionBytes) {
    this.table = table;
    this.defaults = defaults;
    this.maxSubscriptionBytes = maxSubscriptionBytes;
  }

  ShareResponse.Heartbeat heartbeat(Heartbeat request, ShareContext context) {
    Optional<ShareRejection> rejection =
        HeartbeatValidation.ofRequest(request, maxSubscriptionBytes)
            .or(() -> rejection(request, context));
    if (rejection.isPresent()) {
      return new ShareResponse.Rejected(rejection.get());
    }
    if (request.memberEpoch() == Heartbeat.LEAVE) {
      remove(new MemberKey(request.groupId(), request.memberId()), context);
      return new ShareResponse.Accepted(Heartbeat.LEAVE, 0, Optional.empty());
    }
    return accept(request, context);
  }

  private Optional<ShareRejection> rejection(Heartbeat request, ShareContext context) {
    String groupId = request.groupId();
    if (context.isOtherGroup(groupId)) {
      return Optional.of(ShareRejection.notFound(groupId, context));
    }
    Optional<ShareGroup> group = table.find(groupId);
    if (group.isPresent()) {
      return HeartbeatValidation.ofSender(request, group.get(), defaults.maxMembers())
          .map(it -> new ShareRejection(it.error(), it.message()))
          .or(() -> memoryRejection(request, group.get()));
    }
    if (request.memberEpoch() == Heartbeat.JOIN) {
      long bytes =
          ShareSize.ofMember(groupId, updated(request, Optional.empty(), 0, Assigned.NONE));
      return ShareRejection.ofNewGroup(groupId, bytes, table, context);
    }
    return Optional.of(
        request.memberEpoch() == Heartbeat.LEAVE
            ? ShareRejection.notFound(groupId, context)
            : new ShareRejection(
                WireError.GROUP_ID_NOT_FOUND, "Share group " + groupId + " not found."));
  }

  private Optional<ShareRejection> memoryRejection(Heartbeat request, ShareGroup group) {
    if (request.memberEpoch() == Heartbeat.LEAVE) {
      return Optional.empty();
    }
    Optional<ShareMember> known = group.member(request.memberId());
    long growth =
        ShareSize.ofMember(group.id(), updated(request, known, 0, Assigned.NONE))
            - known.map(member -> ShareSize.ofMember(group.id(), member)).orElse(0L);
    // The first member may use the last reserve, because only members can reduce a large state.
    MemoryBudget memory = table.memory();
    boolean fits =
        group.isEmpty()
            ? memory.admit(memory.stepOf(growth), growth)
            : memory.admit(group.id(), Growth.EXTENSION, growth);
    return fits ? Optional.empty() : Optional.of(ShareRejection.NO_MEMORY);
  }

  private ShareResponse.Heartbeat accept(Heartbeat request, ShareContext context) {
    String groupId = request.groupId();
    ShareGroup group = table.find(groupId).orElseGet(() -> new ShareGroup(groupId));
    Optional<ShareMember> known = group.member(request.memberId());
    List<String> topics = subscription(request, known);
    boolean subscribes = known.filter(member -> member.topics().equals(topics)).isEmpty();
    long topicsHash =
        subscribes
            ? topicsHashWith(group, request.memberId(), topics, context)
            : topicsHash(group, context);
    int epoch = group.epoch();
    if (subscribes || topicsHash != group.topicsHash()) {
      epoch++;
      context.store(new ShareRecord.GroupStored(groupId, epoch, topicsHash));
    }
    List<AssignedTopic> assignment = AssignedTopic.of(topics, context.image());
    Assigned assigned = Assigned.of(assignment);
    // As in Kafka, the partitions of a deleted topic are revoked in the member's current epoch.
    int memberEpoch =
        known
            .filter(it -> !subscribes && assigned.partitionCount() < it.assigned().partitionCount())
            .map(ShareMember::epoch)
            .orElse(epoch);
    ShareMember member = updated(request, known, memberEpoch, assigned);
    if (!known.equals(Optional.of(member))) {
      context.store(new ShareRecord.MemberStored(groupId, member));
    }
    ShareSettings settings = defaults.forGroup(context.image(), groupId);
    var key = new MemberKey(groupId, member.id());
    expect(key, settings, context);
    sessions.recordConnection(
        key,
        Long.toString(request.connectionId()),
        context.nowMs() + settings.heartbeatIntervalMs());
    // A client repeats its subscription or its previous epoch if it has missed a response.
    boolean isUnchanged =
        request.topics().isEmpty()
            && known
                .filter(it -> it.epoch() == request.memberEpoch())
                .filter(it -> it.assigned().equals(assigned))
                .isPresent();
    return new ShareResponse.Accepted(
        memberEpoch,
        settings.heartbeatIntervalMs(),
        isUnchanged ? Optional.empty() : Optional.of(assignment));
  }

  private static List<String> subscription(Heartbeat request, Optional<ShareMember> known) {
    return request.topics().or(() -> known.map(ShareMember::topics)).orElse(List.of());
  }

  private static ShareMember updated(
      Heartbeat request, Optional<ShareMember> known, int epoch, Assigned assigned) {
    return new ShareMember(
        request.memberId(),
        epoch,
        known.map(it -> it.epoch() == epoch ? it.previousEpoch() : it.epoch()).orElse(0),
        request.rackId().or(() -> known.flatMap(ShareMember::rackId)),
        request.clientId(),
        request.clientHost(),
        subscription(request, known),
        assigned);
  }

  private static long topicsHash(ShareGroup group, ShareContext context) {
    return AssignedTopic.hash(AssignedTopic.of(group.subscribedTopics(), context.image()));
  }

  /** Returns the hash that the group has once the member subscribes to {@code topics}. */
  private static long topicsHashWith(
      ShareGroup group, String memberId, List<String> topics, ShareContext context) {
    var names = new TreeSet<>(topics);
    for (ShareMember other : group.members()) {
      if (!other.id().equals(memberId)) {
        names.addAll(other.topics());
      }
    }
    return AssignedTopic.hash(AssignedTopic.of(names, context.image()));
  }

  private void expect(MemberKey member, ShareSettings settings, ShareContext context) {
    sessions.expect(member, context.nowMs() + settings.sessionTimeoutMs());
    nextCheckMs = Math.min(nextCheckMs, sessions.endOf(member));
  }

  private void remove(MemberKey member, ShareContext context) {
    sessions.forget(member);
    ShareGroup group = table.find(member.groupId()).orElseThrow();
    context.store(new ShareRecord.MemberForgotten(group.id(), member.memberId()));
    context.store(
        new ShareRecord.GroupStored(group.id(), group.epoch() + 1, topicsHash(group, context)));
  }

  ShareResponse.Noted connectionLost(ShareCommand.ConnectionLost hint, ShareContext context) {
    var member = new MemberKey(hint.groupId(), hint.memberId());
    sessions.disconnect(member, Long.toString(hint.connectionId()), context.nowMs());
    return new ShareResponse.Noted();
  }

  /** Removes expired members, and the others if all are absent, before a reset or a deletion. */
  void vacate(String groupId, ShareContext context) {
    removeExpired(context);
    List<MemberKey> members =
        table.find(groupId).stream()
            .flatMap(it -> it.members().stream())
            .map(it -> new MemberKey(groupId, it.id()))
            .toList();
    if (members.stream().allMatch(it -> sessions.isAbsent(it, context.nowMs()))) {
      members.forEach(it -> remove(it, context));
    }
  }

  /** Gives every member a full session on a new coordinator. */
  void resume(ShareContext context) {
    for (ShareGroup group : table.all()) {
      ShareSettings settings = defaults.forGroup(context.image(), group.id());
      for (ShareMember member : group.members()) {
        expect(new MemberKey(group.id(), member.id()), settings, context);
      }
    }
  }

  void removeExpired(ShareContext context) {
    if (context.nowMs() >= nextCheckMs) {
      sessions.overdue(context.nowMs()).forEach(member -> remove(member, context));
      nextCheckMs = sessions.nextMs();
    }
  }

  ShareResponse.Description describe(String groupId, ShareContext context) {
    Optional<ShareGroup> group = table.find(groupId);
    if (group.isEmpty()) {
      return new ShareResponse.Rejected(ShareRejection.notFound(groupId, context));
    }
    return new ShareResponse.Described(
        group.get().stateName(),
        group.get().epoch(),
        group.get().members().stream()
            .map(member ->
                new ShareResponse.DescribedMember(
                    member, AssignedTopic.of(member.topics(), context.image())))
            .toList());
  }
}
