package io.dure.rpc;

import java.util.List;

/**
 * Which records of a share-partition are dead now.
 *
 * @param states the state of each requested offset
 * @param listed the first dead offsets from the requested one on, in ascending order
 */
public record DeadRecords(List<State> states, List<Long> listed) {
  /** What has become of a record that a dead letter or an operator names. */
  public enum State {
    DEAD,
    /** It may be dead, because it is older than the known dead records. */
    UNKNOWN,
    PENDING,
    COMPLETED,
    DELETED,
    /** Its topic was deleted, and another one has the same name. */
    REPLACED,
    /** The group does not read its partition. */
    UNREAD;

    public boolean isRedrivable() {
      return this == DEAD || this == UNKNOWN;
    }
  }

  /** Returns the same state for all offsets. */
  public static DeadRecords all(List<Long> offsets, State state) {
    return new DeadRecords(offsets.stream().map(_ -> state).toList(), List.of());
  }
}
