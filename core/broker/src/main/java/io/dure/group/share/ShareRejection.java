package io.dure.group.share;

import io.dure.codec.FieldWriter;
import io.dure.memory.MemoryBudget;
import io.dure.wire.WireError;
import java.util.Optional;

/** An error, with the message for the client. */
public record ShareRejection(WireError error, String message) {
  static final ShareRejection NO_MEMORY =
      new ShareRejection(
          WireError.POLICY_VIOLATION,
          "The group coordinator has reached its memory limit. Delete unused groups, or"
              + " increase the heap size of all brokers.");

  static final ShareRejection NOT_EMPTY =
      new ShareRejection(WireError.NON_EMPTY_GROUP, "The group is not empty.");

  /** Returns the error for an ID that no share group has. */
  static ShareRejection notFound(String groupId, ShareContext context) {
    return new ShareRejection(
        WireError.GROUP_ID_NOT_FOUND,
        "Group "
            + groupId
            + (context.isOtherGroup(groupId) ? " is not a share group." : " not found."));
  }

  /** Returns why a share group with {@code contentBytes} of state cannot be created. */
  static Optional<ShareRejection> ofNewGroup(
      String groupId, long contentBytes, ShareTable table, ShareContext context) {
    if (context.isOtherGroup(groupId)) {
      return Optional.of(notFound(groupId, context));
    }
    if (!FieldWriter.fits(groupId)) {
      return Optional.of(
          new ShareRejection(
              WireError.INVALID_GROUP_ID,
              "GroupId can't be longer than " + Short.MAX_VALUE + " bytes."));
    }
    if (!context.hasRoomForGroup()) {
      return Optional.of(
          new ShareRejection(
              WireError.POLICY_VIOLATION,
              "The coordinator has reached its limit of groups. Delete unused groups."));
    }
    return table
            .memory()
            .admit(groupId, MemoryBudget.Growth.NEW, ShareSize.ofGroup(groupId) + contentBytes)
        ? Optional.empty()
        : Optional.of(NO_MEMORY);
  }
}
