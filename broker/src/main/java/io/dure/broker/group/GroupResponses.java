package io.dure.broker.group;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.group.GroupAnswer;
import io.dure.group.MemberRef;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Function;

/** Code shared by the handlers of group APIs. */
final class GroupResponses {
  /** So many characters fit into a string of a response, whatever they are. */
  private static final int MAX_MESSAGE_CHARS = Short.MAX_VALUE / 3;

  private GroupResponses() {}

  /** Shortens an error message that quotes ids which may fill a whole string themselves. */
  static String message(String text) {
    int half = MAX_MESSAGE_CHARS / 2 - 2;
    return text.length() <= MAX_MESSAGE_CHARS
        ? text
        : text.substring(0, half) + "..." + text.substring(text.length() - half);
  }

  static MemberRef member(String memberId, String instanceId) {
    return new MemberRef(memberId, Optional.ofNullable(instanceId));
  }

  /** Maps the coordinator's answer, or the error if there is none, to a response. */
  static <A extends GroupAnswer, R> R either(
      CoordinatorReply<A> coordinatorReply,
      Function<A, R> answered,
      Function<WireError, R> unavailable) {
    return switch (coordinatorReply) {
      case CoordinatorReply.Answered<A>(A answer) -> answered.apply(answer);
      case CoordinatorReply.Unavailable<A>(WireError error) -> unavailable.apply(error);
    };
  }
}
