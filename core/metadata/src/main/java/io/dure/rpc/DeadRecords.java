package io.dure.rpc;

import io.dure.codec.Tag;
import java.util.List;
import java.util.Optional;

/**
 * Which records of a share-partition are dead now.
 *
 * @param states the state of each requested offset
 * @param listed the first dead offsets from the requested one on, in ascending order
 * @param topic the topic that has the records now, if they have moved from the requested one
 */
public record DeadRecords(List<State> states, List<Long> listed, @Tag(0) Optional<String> topic) {
  /** What has become of a record that a dead letter or an operator names. */
  public enum State {
    DEAD,
    /** It may be dead, because it is older than the known dead records. */
    UNKNOWN,
    PENDING,
    COMPLETED,
    DELETED,
    /** Another topic has the name of its topic, and does not have the record. */
    REPLACED,
    /** The group does not read its partition. */
    UNREAD;

    public boolean isRedrivable() {
      return this == DEAD || this == UNKNOWN;
    }
  }

  public DeadRecords(List<State> states, List<Long> listed) {
    this(states, listed, Optional.empty());
  }

  /** Returns the same state for all offsets. */
  public static DeadRecords all(List<Long> offsets, State state) {
    return new DeadRecords(offsets.stream().map(_ -> state).toList(), List.of());
  }
}
