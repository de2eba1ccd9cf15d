package io.dure.broker.coordinator;

import io.dure.wire.WireError;

/** The result of a command submitted to a coordinator. */
public sealed interface CoordinatorReply<A> {
  /** The command was processed and the resulting records are committed. */
  record Answered<A>(A response) implements CoordinatorReply<A> {}

  /**
   * The command was not processed, or its records are not known to be committed. The client must
   * rediscover the coordinator and retry.
   */
  record Unavailable<A>(WireError error) implements CoordinatorReply<A> {}
}
