package io.dure.runtime.peer;

import io.dure.base.NodeId;
import java.util.List;

/**
 * Sends messages to other nodes. Never blocks; messages are dropped if there is no connection or
 * too much data is queued.
 */
public interface Outbox {
  /**
   * Sends the messages in order on the control connection, in a single frame if they fit. Called
   * from any event loop, at most once per peer and turn. Messages from different loops are not
   * ordered relative to each other.
   */
  void send(NodeId to, List<PeerMessage> messages);

  /**
   * Sends messages {@linkplain PeerMessage#isForReplica for replicas} on the calling loop's own
   * connection, or on the control connection while that is not open. They can overtake earlier ones
   * when the connection changes.
   *
   * @param loop the index of the calling event loop
   */
  void sendToReplicas(int loop, NodeId to, List<PeerMessage> messages);

  /** Returns whether the control connection to the node is open. Callable from any event loop. */
  boolean isConnected(NodeId to);

  /** Returns the approximate number of bytes queued for the node. Callable from any event loop. */
  default long waitingBytes(NodeId to) {
    return 0;
  }
}
