package io.dure.broker.group;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Function;

/** Helpers shared by the group API handlers. */
public final class GroupResponses {
  /** The number of characters that always fit into a response string, even at three bytes each. */
  private static final int MAX_MESSAGE_CHARS = Short.MAX_VALUE / 3;

  private GroupResponses() {}

  /**
   * Truncates an error message, which may contain IDs that are themselves of the maximum string
   * length.
   */
  public static String message(String text) {
    int half = MAX_MESSAGE_CHARS / 2 - 2;
    return text.length() <= MAX_MESSAGE_CHARS
        ? text
        : text.substring(0, half) + "..." + text.substring(text.length() - half);
  }

  static MemberRef member(String memberId, String instanceId) {
    return new MemberRef(memberId, Optional.ofNullable(instanceId));
  }

  /**
   * Maps the coordinator's result, or the error if the coordinator is unavailable, to a response.
   */
  public static <A extends GroupResponse, R> R either(
      CoordinatorReply<A> coordinatorReply,
      Function<A, R> answered,
      Function<WireError, R> unavailable) {
    return switch (coordinatorReply) {
      case CoordinatorReply.Answered<A>(A response) -> answered.apply(response);
      case CoordinatorReply.Unavailable<A>(WireError error) -> unavailable.apply(error);
    };
  }
}
