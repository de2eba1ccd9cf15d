package io.dure.group.share;

import io.dure.codec.FieldWriter;
import io.dure.group.member.MemberRejection;
import io.dure.group.share.ShareCommand.Heartbeat;
import io.dure.wire.WireError;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The checks of a heartbeat that change no state. The messages are Kafka's. */
final class HeartbeatValidation {
  private HeartbeatValidation() {}

  /**
   * Returns the error for a request that is invalid regardless of the group.
   *
   * @param maxSubscriptionBytes the maximum total size of the topic names, which are stored in a
   *     single record
   */
  static Optional<ShareRejection> ofRequest(Heartbeat request, int maxSubscriptionBytes) {
    return problem(request, maxSubscriptionBytes)
        .map(message -> new ShareRejection(WireError.INVALID_REQUEST, message));
  }

  private static Optional<String> problem(Heartbeat request, int maxSubscriptionBytes) {
    List<String> topics = request.topics().orElse(List.of());
    if (request.memberId().isBlank()) {
      return Optional.of("MemberId can't be empty.");
    }
    Optional<String> blank =
        MemberRejection.blankId(request.groupId(), Optional.empty(), request.rackId());
    if (blank.isPresent()) {
      return blank;
    }
    if (request.memberEpoch() == Heartbeat.JOIN && topics.isEmpty()) {
      return Optional.of("SubscribedTopicNames must be set in first request.");
    }
    if (request.memberEpoch() < Heartbeat.LEAVE) {
      return Optional.of("MemberEpoch is invalid.");
    }
    Stream<String> texts =
        Stream.of(
            request.groupId(), request.memberId(), request.rackId().orElse(""), request.clientId());
    if (!Stream.concat(texts, topics.stream()).allMatch(FieldWriter::fits)) {
      return Optional.of("String fields can't be longer than " + Short.MAX_VALUE + " bytes.");
    }
    long bytes =
        topics.stream()
            .mapToLong(topic -> Short.BYTES + (long) topic.getBytes(StandardCharsets.UTF_8).length)
            .sum();
    return bytes > maxSubscriptionBytes
        ? Optional.of(
            "The total size of the subscribed topic names can't exceed "
                + maxSubscriptionBytes
                + " bytes.")
        : Optional.empty();
  }

  /** Returns the error for a sender that is not a member, or may not become one. */
  static Optional<MemberRejection> ofSender(Heartbeat request, ShareGroup group, int maxMembers) {
    Optional<ShareMember> member = group.member(request.memberId());
    if (member.isPresent()) {
      return request.memberEpoch() > Heartbeat.JOIN
          ? ofEpoch(request.memberEpoch(), member.get())
          : Optional.empty();
    }
    if (request.memberEpoch() != Heartbeat.LEAVE && group.members().size() >= maxMembers) {
      return Optional.of(MemberRejection.full(ShareGroups.TYPE, maxMembers));
    }
    return request.memberEpoch() == Heartbeat.JOIN
        ? Optional.empty()
        : Optional.of(MemberRejection.unknown(request.memberId(), group.id()));
  }

  private static Optional<MemberRejection> ofEpoch(int epoch, ShareMember member) {
    if (epoch == member.epoch() || epoch == member.previousEpoch()) {
      return Optional.empty();
    }
    String detail =
        epoch > member.epoch()
            ? ""
            : ", and it does not match the previous member epoch (" + member.previousEpoch() + ")";
    return Optional.of(MemberRejection.wrongEpoch(ShareGroups.TYPE, epoch, member.epoch(), detail));
  }
}
