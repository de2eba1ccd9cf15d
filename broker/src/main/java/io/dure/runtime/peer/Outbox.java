package io.dure.runtime.peer;

import io.dure.base.NodeId;
import java.util.List;

/**
 * Sends messages to other nodes. It never blocks, and drops messages if there is no connection or
 * too much waits to be sent.
 */
public interface Outbox {
  /**
   * Sends the messages in order, in one frame if its size allows. Called from any event loop, at
   * most once per peer and turn. Messages of different loops have no order between them.
   */
  void send(NodeId to, List<PeerMessage> messages);

  /** About how many bytes wait to be sent to the node. Callable from any event loop. */
  default long waitingBytes(NodeId to) {
    return 0;
  }
}
