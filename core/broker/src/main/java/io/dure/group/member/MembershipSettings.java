package io.dure.group.member;

/** The effective settings of a group that {@link Membership} needs. */
public interface MembershipSettings {
  int sessionMs();

  /** Returns the heartbeat interval in a stable group. */
  int heartbeatMs();

  /** Returns the heartbeat interval while the group is changing. */
  int settlingHeartbeatMs();

  int maxMembers();

  /** Returns the minimum time between two target assignments. */
  int assignmentIntervalMs();
}
