package io.dure.broker.coordinator;

import io.dure.wire.WireError;

/** Result of a command that was submitted to a coordinator. */
public sealed interface CoordinatorReply<A> {
  /** The command was decided, and the resulting records are committed. */
  record Answered<A>(A answer) implements CoordinatorReply<A> {}

  /**
   * The command was not decided, or its records are not known to be committed. The client has to
   * find the coordinator and retry.
   */
  record Unavailable<A>(WireError error) implements CoordinatorReply<A> {}
}
