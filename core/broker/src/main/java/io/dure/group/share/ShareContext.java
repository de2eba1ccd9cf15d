package io.dure.group.share;

import io.dure.metadata.ClusterImage;

/** The inputs and the output of one decision, other than the state of the share groups. */
public interface ShareContext {
  /**
   * Adds a record to the decision and applies it immediately, so that the rest of the decision sees
   * its effect.
   */
  void store(ShareRecord record);

  /** Returns the monotonic time, for timeouts. */
  long nowMs();

  ClusterImage image();

  /** Returns whether a classic or KIP-848 group has this ID. */
  boolean isOtherGroup(String groupId);

  /** Returns whether the shard has fewer groups of all types than its limit. */
  boolean hasRoomForGroup();
}
