package io.dure.writes;

import io.dure.base.NodeId;
import java.util.Optional;

/** What a broker can currently do with the writes of a partition. */
public sealed interface WriteState {
  /** The replica is being opened, is handling an event, or waits for its turn to create files. */
  record NotReady() implements WriteState {}

  /**
   * The replica has been fenced, and does not know the new leader yet. That usually takes a few
   * milliseconds, whereas a client that is rejected without the new leader backs off for 100 ms.
   */
  record Electing() implements WriteState {}

  record Leading(int epoch) implements WriteState {}

  /**
   * Another broker leads, or is about to. Only a former leader forwards, and only batches without a
   * producer ID. All other writes are rejected.
   *
   * @param leader empty until it is known
   * @param isBusy whether the requests of other partitions fill the window to that broker
   */
  record Forwarding(Optional<NodeId> leader, boolean isBusy) implements WriteState {}

  /** The partition has been deleted, or lacks the replicas to have a leader. */
  record Unavailable() implements WriteState {}
}
