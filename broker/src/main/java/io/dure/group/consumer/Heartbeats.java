package io.dure.group.consumer;

import io.dure.codec.FieldWriter;
import io.dure.wire.WireError;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Handles ConsumerGroupHeartbeat requests, which members use to join, keep their session alive,
 * report their owned partitions, receive their assignment and leave.
 */
public final class Heartbeats {
  /**
   * Bounds the load of a large group: the heartbeat interval grows by 2 ms with each member, up to
   * {@link #MAX_INTERVAL_MS}.
   */
  private static final int MS_PER_MEMBER = 2;

  private static final int MAX_INTERVAL_MS = 5_000;

  private Heartbeats() {}

  /**
   * Returns the error response for a request that is invalid regardless of the group, or empty if
   * it is valid.
   *
   * @param maxSubscriptionBytes the maximum total size of the topic names, which are stored in a
   *     single record
   */
  public static Optional<HeartbeatResponse> malformed(
      HeartbeatRequest heartbeatRequest, ConsumerSettings settings, int maxSubscriptionBytes) {
    Optional<String> validationError = validationError(heartbeatRequest);
    if (validationError.isPresent()) {
      return Optional.of(
          HeartbeatResponse.rejected(WireError.INVALID_REQUEST, validationError.get()));
    }
    if (texts(heartbeatRequest).anyMatch(text -> !FieldWriter.fits(text))) {
      return Optional.of(
          HeartbeatResponse.rejected(
              WireError.INVALID_REQUEST,
              "String fields can't be longer than " + Short.MAX_VALUE + " bytes."));
    }
    if (subscriptionBytes(heartbeatRequest) > maxSubscriptionBytes) {
      return Optional.of(
          HeartbeatResponse.rejected(
              WireError.INVALID_REQUEST,
              "The total size of the subscribed topic names can't exceed "
                  + maxSubscriptionBytes
                  + " bytes."));
    }
    if (heartbeatRequest.assignor().filter(a -> !settings.assignors().contains(a)).isPresent()) {
      return Optional.of(
          HeartbeatResponse.rejected(
              WireError.UNSUPPORTED_ASSIGNOR,
              "ServerAssignor "
                  + heartbeatRequest.assignor().get()
                  + " is not supported. Supported assignors: "
                  + String.join(", ", settings.assignors())
                  + "."));
    }
    return heartbeatRequest
        .regex()
        .filter(regex -> !regex.isEmpty() && !heartbeatRequest.leaves())
        .flatMap(regex -> TopicPattern.validationError(regex, settings.maxRegexChars()))
        .map(reason -> HeartbeatResponse.rejected(WireError.INVALID_REGULAR_EXPRESSION, reason));
  }

  private static Optional<String> validationError(HeartbeatRequest heartbeatRequest) {
    boolean needsId =
        heartbeatRequest.requiresClientGeneratedId()
            || heartbeatRequest.memberEpoch() > 0
            || heartbeatRequest.memberEpoch() == HeartbeatRequest.LEAVE;
    if (needsId && heartbeatRequest.memberId().isBlank()) {
      return Optional.of("MemberId can't be empty.");
    }
    if (heartbeatRequest.groupId().isBlank()) {
      return Optional.of("GroupId can't be empty.");
    }
    if (heartbeatRequest.instanceId().filter(String::isBlank).isPresent()) {
      return Optional.of("InstanceId can't be empty.");
    }
    if (heartbeatRequest.rackId().filter(String::isBlank).isPresent()) {
      return Optional.of("RackId can't be empty.");
    }
    if (heartbeatRequest.joins()) {
      if (heartbeatRequest.rebalanceTimeoutMs() == -1) {
        return Optional.of("RebalanceTimeoutMs must be provided in first request.");
      }
      if (heartbeatRequest.owned().isEmpty() || !heartbeatRequest.owned().get().isEmpty()) {
        return Optional.of("TopicPartitions must be empty when (re-)joining.");
      }
      if (heartbeatRequest.topics().isEmpty() && heartbeatRequest.regex().isEmpty()) {
        return Optional.of(
            "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when"
                + " (re-)joining.");
      }
    } else if (heartbeatRequest.memberEpoch() == MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH
        && heartbeatRequest.instanceId().isEmpty()) {
      return Optional.of("InstanceId can't be null.");
    } else if (heartbeatRequest.memberEpoch() < MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH) {
      return Optional.of("MemberEpoch is invalid.");
    }
    return Optional.empty();
  }

  private static long subscriptionBytes(HeartbeatRequest heartbeatRequest) {
    return heartbeatRequest.topics().orElse(Set.of()).stream()
        .mapToLong(topic -> topic.getBytes(StandardCharsets.UTF_8).length)
        .sum();
  }

  private static Stream<String> texts(HeartbeatRequest heartbeatRequest) {
    Stream<String> single =
        Stream.of(
                Stream.of(
                    heartbeatRequest.groupId(),
                    heartbeatRequest.memberId(),
                    heartbeatRequest.clientId(),
                    heartbeatRequest.clientHost()),
                heartbeatRequest.instanceId().stream(),
                heartbeatRequest.rackId().stream(),
                heartbeatRequest.regex().stream())
            .flatMap(s -> s);
    return Stream.concat(single, heartbeatRequest.topics().orElse(Set.of()).stream());
  }

  /** Handles a validated heartbeat. */
  public static HeartbeatResponse handle(
      ConsumerGroup group,
      HeartbeatRequest heartbeatRequest,
      GroupEnvironment environment,
      RecordSink recordSink) {
    if (heartbeatRequest.leaves()) {
      return MemberRemovals.leave(group, heartbeatRequest, environment, recordSink);
    }
    Optional<HeartbeatResponse> rejection =
        rejection(group, heartbeatRequest, environment.settings());
    if (rejection.isPresent()) {
      return rejection.get();
    }
    String memberId = heartbeatRequest.idOfMember();
    maybeReplaceStaticMember(group, heartbeatRequest, memberId, recordSink);
    MemberAssignment before =
        group.member(memberId).map(ConsumerMember::memberAssignment).orElse(MemberAssignment.NEW);
    updateSubscription(group, heartbeatRequest, memberId, environment, recordSink);
    TargetAssignments.assignIfDue(group, environment, recordSink);
    ConsumerMember current = group.member(memberId).orElseThrow();
    ConsumerMember member =
        reconcile(
            group,
            current,
            heartbeatRequest.memberEpoch(),
            heartbeatRequest.owned(),
            () -> taken(group, current, heartbeatRequest, environment.topics()),
            recordSink);
    heartbeatRequest.owned().ifPresent(owned -> group.reports().update(member, owned));
    expect(group, member, environment, recordSink);
    if (group.isBehind(member) && !group.reports().hasReport(memberId)) {
      return HeartbeatResponse.rejected(
          WireError.NOT_COORDINATOR,
          "The coordinator has changed and needs the member's owned partitions. Send a full"
              + " heartbeat request.");
    }
    // Only a successful heartbeat ties the member to its connection.
    group.deadlines().recordHeartbeat(memberId, heartbeatRequest.freshId());
    boolean includeAssignment =
        heartbeatRequest.joins()
            || heartbeatRequest.isFullRequest()
            || !member.memberAssignment().assigned().equals(before.assigned());
    return new HeartbeatResponse(
        WireError.NONE,
        "",
        memberId,
        member.epoch(),
        intervalMs(group, member, environment.settings(), recordSink.nowMs()),
        includeAssignment ? Optional.of(member.memberAssignment().assigned()) : Optional.empty());
  }

  private static Optional<HeartbeatResponse> rejection(
      ConsumerGroup group, HeartbeatRequest heartbeatRequest, ConsumerSettings settings) {
    Optional<ConsumerMember> named = heartbeatRequest.instanceId().flatMap(group::staticMember);
    if (heartbeatRequest.joins()) {
      if (named.isPresent()) {
        boolean released =
            named.get().id().equals(heartbeatRequest.memberId())
                || named.get().memberAssignment().hasLeftTemporarily()
                || named.get().isClassic();
        return released
            ? Optional.empty()
            : Optional.of(
                HeartbeatResponse.rejected(
                    WireError.UNRELEASED_INSTANCE_ID,
                    "Static member "
                        + heartbeatRequest.memberId()
                        + " with instance id "
                        + heartbeatRequest.instanceId().get()
                        + " cannot join the group because the instance id is owned by "
                        + named.get().id()
                        + " member."));
      }
      boolean full =
          group.size() >= settings.maxMembers()
              && group.member(heartbeatRequest.memberId()).isEmpty();
      return full
          ? Optional.of(
              HeartbeatResponse.rejected(
                  WireError.GROUP_MAX_SIZE_REACHED,
                  "The consumer group has reached its maximum capacity of "
                      + settings.maxMembers()
                      + " members."))
          : Optional.empty();
    }
    if (heartbeatRequest.instanceId().isPresent() && named.isEmpty()) {
      return Optional.of(
          HeartbeatResponse.rejected(
              WireError.UNKNOWN_MEMBER_ID,
              "Instance id " + heartbeatRequest.instanceId().get() + " is unknown."));
    }
    if (named.isPresent() && !named.get().id().equals(heartbeatRequest.memberId())) {
      return Optional.of(fenced(heartbeatRequest, named.get()));
    }
    Optional<ConsumerMember> member = group.member(heartbeatRequest.memberId());
    return member.isEmpty()
        ? Optional.of(
            HeartbeatResponse.rejected(
                WireError.UNKNOWN_MEMBER_ID,
                "Member "
                    + heartbeatRequest.memberId()
                    + " is not a member of group "
                    + group.id()
                    + "."))
        : validateEpoch(member.get(), heartbeatRequest);
  }

  /**
   * Returns the error response for a request with the wrong member epoch, or empty if the epoch is
   * acceptable. A member that lost a response sends its previous epoch. It may continue if it
   * reports its owned partitions and all of them are still assigned to it, because then none of
   * them was assigned to another member.
   */
  private static Optional<HeartbeatResponse> validateEpoch(
      ConsumerMember member, HeartbeatRequest heartbeatRequest) {
    int known = member.epoch();
    if (heartbeatRequest.memberEpoch() == known) {
      return Optional.empty();
    }
    boolean lostResponse =
        heartbeatRequest.memberEpoch() == member.memberAssignment().previousEpoch()
            && heartbeatRequest
                .owned()
                .filter(o -> member.memberAssignment().held().containsAll(o))
                .isPresent();
    if (heartbeatRequest.memberEpoch() < known && lostResponse) {
      return Optional.empty();
    }
    return Optional.of(
        HeartbeatResponse.rejected(
            WireError.FENCED_MEMBER_EPOCH,
            "The consumer group member has a "
                + (heartbeatRequest.memberEpoch() > known ? "greater" : "smaller")
                + " member epoch ("
                + heartbeatRequest.memberEpoch()
                + ") than the one known by the group coordinator ("
                + known
                + "). The member must abandon all its partitions and rejoin."));
  }

  static HeartbeatResponse fenced(HeartbeatRequest heartbeatRequest, ConsumerMember holder) {
    return HeartbeatResponse.rejected(
        WireError.FENCED_INSTANCE_ID,
        "Static member "
            + heartbeatRequest.memberId()
            + " with instance id "
            + heartbeatRequest.instanceId().orElse("")
            + " was fenced by member "
            + holder.id()
            + ".");
  }

  /**
   * Transfers the assignment of a static member to its successor if it rejoined with a different
   * member ID.
   */
  private static void maybeReplaceStaticMember(
      ConsumerGroup group,
      HeartbeatRequest heartbeatRequest,
      String memberId,
      RecordSink recordSink) {
    Optional<ConsumerMember> former = heartbeatRequest.instanceId().flatMap(group::staticMember);
    if (former.isPresent() && !former.get().id().equals(memberId)) {
      replace(group, former.get(), memberId, recordSink);
    }
  }

  static void replace(
      ConsumerGroup group, ConsumerMember former, String memberId, RecordSink recordSink) {
    PartitionSet target = group.targetOf(former.id());
    MemberRemovals.forget(group, former.id(), recordSink);
    recordSink.store(new ConsumerRecord.MemberStored(group.id(), memberId, former.subscription()));
    recordSink.store(new ConsumerRecord.TargetStored(group.id(), memberId, target));
    recordSink.store(
        new ConsumerRecord.AssignmentStored(
            group.id(),
            memberId,
            new MemberAssignment(
                0, 0, MemberAssignment.Stage.STABLE, former.memberAssignment().assigned())));
  }

  private static void updateSubscription(
      ConsumerGroup group,
      HeartbeatRequest heartbeatRequest,
      String memberId,
      GroupEnvironment environment,
      RecordSink recordSink) {
    Optional<ConsumerMember> known = group.member(memberId);
    MemberSubscription before =
        known.map(ConsumerMember::subscription).orElse(MemberSubscription.UNKNOWN);
    MemberSubscription terms = heartbeatRequest.applyTo(before);
    if (!terms.regex().equals(before.regex())) {
      group.patternPermissions().forget(memberId);
    }
    Optional<String> matchedByOtherPermissions =
        terms
            .regex()
            .filter(r ->
                group.patternPermissions().register(r, memberId, heartbeatRequest.permissions()))
            .filter(r -> group.patterns().containsKey(r));
    if (known.isEmpty() || !terms.equals(before)) {
      recordSink.store(new ConsumerRecord.MemberStored(group.id(), memberId, terms));
      TargetAssignments.onSubscriptionChange(group, before, terms, environment, recordSink);
    }
    matchedByOtherPermissions.ifPresent(
        regex -> TargetAssignments.onPermissions(group, regex, environment, recordSink));
  }

  /**
   * Returns the assigned partitions that the member is known to have acknowledged, or will never
   * acknowledge.
   */
  private static PartitionSet taken(
      ConsumerGroup group,
      ConsumerMember member,
      HeartbeatRequest heartbeatRequest,
      Topics topics) {
    PartitionSet assigned = member.memberAssignment().assigned();
    if (heartbeatRequest.joins()) {
      return assigned; // A joining member has given up all partitions, even unacknowledged ones.
    }
    return group
        .reports()
        .of(member.id())
        .plus(heartbeatRequest.owned().orElse(PartitionSet.NONE))
        .plus(topics.deleted(assigned));
  }

  /** Moves the member closer to its target, and stores the change. */
  static ConsumerMember reconcile(
      ConsumerGroup group,
      ConsumerMember member,
      int claimedEpoch,
      Optional<PartitionSet> owned,
      Supplier<PartitionSet> taken,
      RecordSink recordSink) {
    MemberAssignment next =
        new Reconciliation(
                claimedEpoch,
                group.targetEpoch(),
                group.targetOf(member.id()),
                owned,
                taken,
                wanted -> group.freeFor(member.id(), wanted))
            .next(member.memberAssignment());
    if (claimedEpoch == 0) {
      next = next.withResetEpochs();
    }
    if (!next.equals(member.memberAssignment())) {
      recordSink.store(new ConsumerRecord.AssignmentStored(group.id(), member.id(), next));
    }
    return group.member(member.id()).orElseThrow();
  }

  static void expect(
      ConsumerGroup group,
      ConsumerMember member,
      GroupEnvironment environment,
      RecordSink recordSink) {
    int sessionMs =
        member
            .subscription()
            .classic()
            .map(ClassicMemberMetadata::sessionTimeoutMs)
            .orElse(environment.settings().sessionMs());
    group.deadlines().expect(member.id(), recordSink.nowMs(), recordSink.nowMs() + sessionMs);
    if (member.memberAssignment().stage() == MemberAssignment.Stage.UNREVOKED
        || group.isBehind(member)) {
      long untilMs = recordSink.nowMs() + Math.max(member.subscription().rebalanceTimeoutMs(), 0);
      group.deadlines().expectStep(member, untilMs);
    } else {
      group.deadlines().completeStep(member.id());
    }
    recordSink.scheduleCheck(group, group.deadlines().nextMs());
  }

  /**
   * Returns the interval to the member's next heartbeat. It is short for a member that waits for
   * partitions, and for all members for a while after the group changed: they will have to revoke
   * partitions for members that join next. It is long in a stable group.
   */
  private static int intervalMs(
      ConsumerGroup group, ConsumerMember member, ConsumerSettings settings, long nowMs) {
    boolean waits =
        member.memberAssignment().stage() == MemberAssignment.Stage.UNRELEASED
            || group.epoch() > group.targetEpoch()
            || nowMs < group.unstableUntilMs()
            || group.deadlines().hasSuspects();
    return waits
        ? Math.max(settings.settlingHeartbeatMs(), minIntervalMs(group))
        : settledIntervalMs(group, settings);
  }

  static int settledIntervalMs(ConsumerGroup group, ConsumerSettings settings) {
    return Math.max(settings.heartbeatMs(), minIntervalMs(group));
  }

  private static int minIntervalMs(ConsumerGroup group) {
    return Math.min(group.size() * MS_PER_MEMBER, MAX_INTERVAL_MS);
  }
}
