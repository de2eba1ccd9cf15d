package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.runtime.host.LoopContext;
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
 * Sends requests of this node to single brokers, itself included. Each is sent once. It is lost
 * when its deadline passes, or when the connection or the broker's process ends; the broker may
 * have carried it out nevertheless. Accessed only from the metadata loop.
 */
final class BrokerRpcClient {
  /** Bound of the requests under way to one node. More are lost at once. */
  private static final int MAX_PER_NODE = 5_000;

  private record PendingRequest(
      NodeId to,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<ByteBuffer>> done,
      Runnable lost) {}

  private final LoopContext context;
  private final Map<Long, PendingRequest> pending = new LinkedHashMap<>();
  private final Map<NodeId, Integer> underWay = new LinkedHashMap<>();
  private final long life;
  private long nextId;

  private record LastRequest(long life, long id) {}

  private final Map<NodeId, LastRequest> lastRequests = new HashMap<>();

  /**
   * @param life a random number that identifies this process. Request ids start from it, so that no
   *     response to a previous process matches
   */
  BrokerRpcClient(LoopContext context, long life) {
    this.context = context;
    this.life = life;
    this.nextId = life >>> 1;
  }

  /**
   * Whether a request of another node is to be carried out. A request that arrives after a later
   * one was delayed on a broken connection. Its sender has given it up, and may since have done
   * something that the request must not undo.
   */
  boolean isInTime(NodeId from, PeerMessage.BrokerRequest incoming) {
    LastRequest last = lastRequests.get(from);
    if (last != null && last.life == incoming.life() && incoming.id() <= last.id) {
      return false;
    }
    lastRequests.put(from, new LastRequest(incoming.life(), incoming.id()));
    return true;
  }

  /**
   * Sends a request. {@code done} gets the response, which may be empty; {@code lost} runs if no
   * response arrives. Both run through {@code caller}.
   */
  void add(
      NodeId to,
      ByteBuffer request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<ByteBuffer>> done,
      Runnable lost) {
    if (underWay.getOrDefault(to, 0) >= MAX_PER_NODE || !context.peerLiveness().reachable(to)) {
      reportLost(caller, lost);
      return;
    }
    long id = nextId++;
    pending.put(id, new PendingRequest(to, deadlineMs, caller, done, lost));
    underWay.merge(to, 1, Integer::sum);
    context.sender().send(to, new PeerMessage.BrokerRequest(life, id, request));
  }

  void onAnswer(NodeId from, PeerMessage.BrokerResponse answer) {
    PendingRequest pendingRequest = pending.get(answer.id());
    if (pendingRequest != null
        && pendingRequest.to.equals(from)
        && end(answer.id(), pendingRequest)) {
      Loop.reply(pendingRequest.caller, pendingRequest.done, answer.response());
    }
  }

  /**
   * Gives up the requests to {@code peer}: its process has ended, or the connection is a new one.
   */
  void onPeerReset(NodeId peer) {
    giveUp(pendingRequest -> pendingRequest.to.equals(peer));
  }

  void onTick(long nowMs) {
    giveUp(pendingRequest -> pendingRequest.deadlineMs <= nowMs);
  }

  private void giveUp(Predicate<PendingRequest> which) {
    List<Map.Entry<Long, PendingRequest>> lost = new ArrayList<>();
    for (Map.Entry<Long, PendingRequest> each : pending.entrySet()) {
      if (which.test(each.getValue())) {
        lost.add(Map.entry(each.getKey(), each.getValue()));
      }
    }
    // A callback may send another request at once.
    lost.forEach(each -> {
      if (end(each.getKey(), each.getValue())) {
        reportLost(each.getValue().caller, each.getValue().lost);
      }
    });
  }

  private boolean end(long id, PendingRequest pendingRequest) {
    if (pending.remove(id) == null) {
      return false;
    }
    underWay.merge(pendingRequest.to, -1, (old, less) -> old + less == 0 ? null : old + less);
    return true;
  }

  private static void reportLost(Executor caller, Runnable lost) {
    Loop.<Runnable>reply(caller, Runnable::run, lost);
  }
}
