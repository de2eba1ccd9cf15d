package io.dure.sim.group;

import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import java.util.Optional;

/** A member of any type of group, as the network sees it. It schedules its own actions. */
interface Client {
  String name();

  /** Returns the time at which the member acts next. */
  long nextActMs();

  void act();

  void onResponse(long ticket, GroupResponse response);

  /** Called when the connection on which the member expected a response has failed. */
  void onConnectionFailed(long ticket);

  /**
   * Returns the notification that the coordinator may receive when the member's process has died,
   * if any.
   */
  default Optional<GroupCommand.ConnectionLost> deathNotice() {
    return Optional.empty();
  }

  /** Returns a delayed notification about an earlier connection of the member. */
  default Optional<GroupCommand.ConnectionLost> lateNotice() {
    return Optional.empty();
  }

  /**
   * Disconnects the member for {@code ms}. Returns the notification that the coordinator receives
   * immediately.
   */
  default Optional<GroupCommand.ConnectionLost> disconnect(long ms) {
    return Optional.empty();
  }
}
