package io.dure.sim.combined;

import io.dure.base.StepException;
import io.dure.sim.broker.Client;
import io.dure.wire.WireError;

/** What the heartbeats of streams groups and share groups have in common. */
final class Heartbeats {
  /** The member epoch with which a member leaves. */
  static final int LEAVE = -1;

  private Heartbeats() {}

  /** Returns whether an error makes a member join again. */
  static boolean isExpelled(short error) {
    return error == WireError.UNKNOWN_MEMBER_ID.code()
        || error == WireError.FENCED_MEMBER_EPOCH.code()
        || error == WireError.GROUP_ID_NOT_FOUND.code();
  }

  /** Fails the current step unless the member has left. */
  static void requireLeft(short error) {
    Client.require(isExpelled(error) ? 0 : error);
  }

  /** Fails the current step unless a heartbeat has succeeded. */
  static void require(short error) {
    if (isExpelled(error)) {
      throw new StepException("the member is expelled");
    }
    Client.require(error);
  }
}
