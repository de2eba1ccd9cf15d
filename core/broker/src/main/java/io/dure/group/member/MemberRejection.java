package io.dure.group.member;

import io.dure.wire.WireError;
import java.util.Optional;

/** The reason why the sender of a heartbeat is rejected. The messages are Kafka's. */
public record MemberRejection(WireError error, String message) {
  /** Returns what is wrong with the IDs in a heartbeat, regardless of the group. */
  public static Optional<String> blankId(
      String groupId, Optional<String> instanceId, Optional<String> rackId) {
    if (groupId.isBlank()) {
      return Optional.of("GroupId can't be empty.");
    }
    if (instanceId.filter(String::isBlank).isPresent()) {
      return Optional.of("InstanceId can't be empty.");
    }
    return rackId.filter(String::isBlank).map(_ -> "RackId can't be empty.");
  }

  public static MemberRejection unknown(String memberId, String groupId) {
    return new MemberRejection(
        WireError.UNKNOWN_MEMBER_ID,
        "Member " + memberId + " is not a member of group " + groupId + ".");
  }

  public static MemberRejection full(String type, int maxMembers) {
    return new MemberRejection(
        WireError.GROUP_MAX_SIZE_REACHED,
        "The " + type + " group has reached its maximum capacity of " + maxMembers + " members.");
  }

  /**
   * Returns the rejection of a wrong member epoch.
   *
   * @param detail continues the first sentence
   */
  public static MemberRejection wrongEpoch(String type, int claimed, int known, String detail) {
    return new MemberRejection(
        WireError.FENCED_MEMBER_EPOCH,
        "The %s group member has a %s member epoch (%d) than the one known by the group coordinator (%d)%s. The member must abandon all its partitions and rejoin."
            .formatted(type, claimed > known ? "greater" : "smaller", claimed, known, detail));
  }

  static MemberRejection unknownInstance(String instanceId) {
    return new MemberRejection(
        WireError.UNKNOWN_MEMBER_ID, "Instance id " + instanceId + " is unknown.");
  }

  static MemberRejection unreleased(Sender sender, String holderId) {
    return new MemberRejection(
        WireError.UNRELEASED_INSTANCE_ID,
        "%s cannot join the group because the instance id is owned by %s member."
            .formatted(nameOf(sender), holderId));
  }

  static MemberRejection replaced(Sender sender, String holderId) {
    return new MemberRejection(
        WireError.FENCED_INSTANCE_ID, nameOf(sender) + " was fenced by member " + holderId + ".");
  }

  private static String nameOf(Sender sender) {
    return "Static member "
        + sender.memberId()
        + " with instance id "
        + sender.instanceId().orElse("");
  }
}
