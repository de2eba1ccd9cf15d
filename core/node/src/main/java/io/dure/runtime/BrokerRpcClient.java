package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.link.Silence;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.PeerMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends this node's requests to individual brokers, including itself. Each request is sent once. It
 * is considered lost if its deadline expires, the connection closes or the broker's process exits,
 * although the broker may have executed it. Accessed only from the metadata loop.
 *
 * <p>If the link to a live broker is broken, the controller relays the request and its response,
 * because it reaches all live brokers. A transaction needs its coordinator to reach the leader of
 * every partition, which no election can ensure.
 */
final class BrokerRpcClient {
  /**
   * The maximum number of in-flight requests per node. Further requests are immediately reported as
   * lost.
   */
  private static final int MAX_PER_NODE = 5_000;

  /**
   * @param nextHop the relay, or {@code to} itself
   */
  private record PendingRequest(
      NodeId to,
      NodeId nextHop,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<ByteBuffer>> done,
      Runnable lost) {}

  private final LoopContext context;
  private final MetadataView metadata;
  private final Map<Long, PendingRequest> pending = new LinkedHashMap<>();
  private final Map<NodeId, Integer> inFlight = new LinkedHashMap<>();
  private final long incarnationId;
  private long nextId;

  private record LastRequest(long incarnationId, long id) {}

  private final Map<NodeId, LastRequest> lastRequests = new HashMap<>();

  /**
   * Creates the client.
   *
   * @param incarnationId a random number that identifies this process. Request IDs start from it,
   *     so that responses to a previous process never match
   */
  BrokerRpcClient(LoopContext context, MetadataView metadata, long incarnationId) {
    this.context = context;
    this.metadata = metadata;
    this.incarnationId = incarnationId;
    this.nextId = incarnationId >>> 1;
  }

  /**
   * Records a request from another node and returns true if it should be executed. A request that
   * arrives after a later one was delayed on a broken connection. Its sender has abandoned it and
   * may since have made changes that the request must not undo.
   */
  boolean acceptIfInOrder(NodeId from, PeerMessage.BrokerRequest incoming) {
    LastRequest last = lastRequests.get(from);
    if (last != null && last.incarnationId == incoming.life() && incoming.id() <= last.id) {
      return false;
    }
    lastRequests.put(from, new LastRequest(incoming.life(), incoming.id()));
    return true;
  }

  /**
   * Sends a request. {@code done} receives the response, which may be empty; {@code lost} runs if
   * no response arrives. Both run on {@code caller}.
   */
  void add(
      NodeId to,
      ByteBuffer request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<ByteBuffer>> done,
      Runnable lost) {
    Optional<NodeId> nextHop = findNextHop(to);
    if (inFlight.getOrDefault(to, 0) >= MAX_PER_NODE || nextHop.isEmpty()) {
      reportLost(caller, lost);
      return;
    }
    long id = nextId++;
    pending.put(id, new PendingRequest(to, nextHop.get(), deadlineMs, caller, done, lost));
    inFlight.merge(to, 1, Integer::sum);
    var message = new PeerMessage.BrokerRequest(incarnationId, id, request);
    NodeId self = context.settings().self();
    context
        .sender()
        .send(
            nextHop.get(),
            nextHop.get().equals(to) ? message : new PeerMessage.RelayedRequest(self, to, message));
  }

  private Optional<NodeId> findNextHop(NodeId to) {
    if (isLinked(to)) {
      return Optional.of(to);
    }
    return metadata
        .leader()
        .filter(relay -> !relay.equals(context.settings().self()) && isLinked(relay))
        .filter(_ -> metadata.image().isLive(to));
  }

  private boolean isLinked(NodeId peer) {
    return context.sender().isConnected(peer) && context.peerLiveness().reachable(peer);
  }

  void onResponse(NodeId from, PeerMessage.BrokerResponse response) {
    PendingRequest pendingRequest = pending.get(response.id());
    if (pendingRequest != null
        && pendingRequest.to.equals(from)
        && complete(response.id(), pendingRequest)) {
      Loop.reply(pendingRequest.caller, pendingRequest.done, response.response());
    }
  }

  /**
   * Abandons the requests to {@code peer} after its process has exited or the connection was
   * reestablished.
   */
  void onPeerReset(NodeId peer) {
    abandon(
        pendingRequest -> pendingRequest.to.equals(peer) || pendingRequest.nextHop.equals(peer));
  }

  void onTick(long nowMs) {
    abandon(pendingRequest -> pendingRequest.deadlineMs <= nowMs || isCutOff(pendingRequest));
  }

  /** Returns whether the request or its response was on a connection that has been closed. */
  private boolean isCutOff(PendingRequest request) {
    NodeId hop = request.nextHop;
    if (!hop.equals(request.to) && !metadata.image().isLive(request.to)) {
      return true;
    }
    return !isLinked(hop)
        && (!context.sender().isConnected(hop)
            || context.peerLiveness().silenceMs(hop) > Silence.MAX_MS);
  }

  private void abandon(Predicate<PendingRequest> which) {
    List<Map.Entry<Long, PendingRequest>> lost = new ArrayList<>();
    for (Map.Entry<Long, PendingRequest> each : pending.entrySet()) {
      if (which.test(each.getValue())) {
        lost.add(Map.entry(each.getKey(), each.getValue()));
      }
    }
    // A callback may immediately send another request.
    lost.forEach(each -> {
      if (complete(each.getKey(), each.getValue())) {
        reportLost(each.getValue().caller, each.getValue().lost);
      }
    });
  }

  private boolean complete(long id, PendingRequest pendingRequest) {
    if (pending.remove(id) == null) {
      return false;
    }
    inFlight.merge(pendingRequest.to, -1, (old, less) -> old + less == 0 ? null : old + less);
    return true;
  }

  private static void reportLost(Executor caller, Runnable lost) {
    Loop.<Runnable>reply(caller, Runnable::run, lost);
  }
}
