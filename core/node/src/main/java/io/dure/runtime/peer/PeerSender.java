package io.dure.runtime.peer;

import io.dure.base.NodeId;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Batches the messages that one event loop sends to its peers within a turn, so that each peer
 * receives them in one frame per connection. Messages to this node are delivered within the turn,
 * in order with its other tasks. Accessed only from that loop.
 */
public final class PeerSender {
  private final NodeId self;
  private final Loop loop;
  private final int loopIndex;
  private final Outbox outbox;
  private final BiConsumer<NodeId, PeerMessage> toSelf;
  private final Map<NodeId, List<PeerMessage>> control = new HashMap<>();
  private final Map<NodeId, List<PeerMessage>> forReplicas = new HashMap<>();
  // record bytes in the batched messages
  private final Map<NodeId, Long> gatheredBytes = new HashMap<>();
  private final Set<NodeId> contacted = new HashSet<>();
  private boolean flushScheduled;

  public PeerSender(
      NodeId self,
      Loop loop,
      int loopIndex,
      Outbox outbox,
      BiConsumer<NodeId, PeerMessage> toSelf) {
    this.self = self;
    this.loop = loop;
    this.loopIndex = loopIndex;
    this.outbox = outbox;
    this.toSelf = toSelf;
  }

  public void send(NodeId to, PeerMessage message) {
    if (to.equals(self)) {
      loop.execute(() -> toSelf.accept(self, message));
      return;
    }
    (message.isForReplica() ? forReplicas : control)
        .computeIfAbsent(to, _ -> new ArrayList<>(4))
        .add(message);
    if (message instanceof PeerMessage.Replication(var _, ReplicaMessage.Append append)) {
      gatheredBytes.merge(to, (long) append.records().sizeBytes(), Long::sum);
    }
    if (!flushScheduled) {
      flushScheduled = true;
      loop.atTurnEnd(this::flush);
    }
  }

  /** Returns false if messages to the node are dropped, because it has no control connection. */
  public boolean isConnected(NodeId to) {
    return to.equals(self) || outbox.isConnected(to);
  }

  /** Returns true if fewer than {@code bound} bytes of records are queued for the node. */
  public boolean hasRoom(NodeId to, long bound) {
    return gatheredBytes.getOrDefault(to, 0L) + outbox.waitingBytes(to) < bound;
  }

  /** Returns true if the control connection to {@code peer} was used since the last call. */
  public boolean removeContacted(NodeId peer) {
    return contacted.remove(peer);
  }

  private void flush() {
    flushScheduled = false;
    gatheredBytes.clear();
    drain(
        control,
        (to, messages) -> {
          contacted.add(to);
          outbox.send(to, messages);
        });
    drain(forReplicas, (to, messages) -> outbox.sendToReplicas(loopIndex, to, messages));
  }

  private static void drain(
      Map<NodeId, List<PeerMessage>> gathered, BiConsumer<NodeId, List<PeerMessage>> send) {
    for (Map.Entry<NodeId, List<PeerMessage>> each : gathered.entrySet()) {
      List<PeerMessage> messages = each.getValue();
      if (!messages.isEmpty()) {
        each.setValue(new ArrayList<>(4));
        send.accept(each.getKey(), messages);
      }
    }
  }
}
