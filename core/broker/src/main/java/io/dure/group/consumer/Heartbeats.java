package io.dure.group.consumer;

import io.dure.base.TopicId;
import io.dure.codec.FieldWriter;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.MemberRejection;
import io.dure.wire.WireError;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Handles ConsumerGroupHeartbeat requests, which members use to join, keep their session alive,
 * report their owned partitions, receive their assignment and leave.
 *
 * <p>The interval is 300 ms during a rebalance, and at least 2 ms per member, up to 5 s, which
 * limits a group to 500 heartbeats per second.
 */
public final class Heartbeats {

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
    Optional<String> blank =
        MemberRejection.blankId(
            heartbeatRequest.groupId(), heartbeatRequest.instanceId(), heartbeatRequest.rackId());
    if (blank.isPresent()) {
      return blank;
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
    var membership = new ConsumerMembership(group, environment, recordSink);
    Optional<MemberRejection> rejection =
        membership.rejection(heartbeatRequest, heartbeatRequest.owned());
    if (rejection.isPresent()) {
      return HeartbeatResponse.rejected(rejection.get());
    }
    if (heartbeatRequest.leaves()) {
      return MemberRemovals.leave(group, heartbeatRequest, environment, recordSink);
    }
    String memberId = heartbeatRequest.idOfMember();
    membership.replaceStaticMember(heartbeatRequest.instanceId(), memberId);
    MemberAssignment<TopicId> before =
        group
            .member(memberId)
            .map(ConsumerMember::memberAssignment)
            .orElse(MemberAssignment.none());
    updateSubscription(group, heartbeatRequest, memberId, environment, recordSink);
    TargetAssignments.assignIfDue(group, environment, recordSink);
    ConsumerMember current = group.member(memberId).orElseThrow();
    rejection =
        membership.advance(
            current,
            heartbeatRequest.memberEpoch(),
            heartbeatRequest.owned(),
            () -> environment.topics().deleted(current.memberAssignment().assigned()));
    if (rejection.isPresent()) {
      return HeartbeatResponse.rejected(rejection.get());
    }
    ConsumerMember member = group.member(memberId).orElseThrow();
    boolean includeAssignment =
        heartbeatRequest.joins()
            || heartbeatRequest.isFullRequest()
            || !member.memberAssignment().assigned().equals(before.assigned());
    return new HeartbeatResponse(
        WireError.NONE,
        "",
        memberId,
        member.epoch(),
        membership.intervalMs(member),
        includeAssignment ? Optional.of(member.memberAssignment().assigned()) : Optional.empty());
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
}
