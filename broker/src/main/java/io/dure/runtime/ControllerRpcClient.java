package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.PeerMessage;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Sends requests of this node to the active controller, whichever node that is, until they are
 * answered or time out. Accessed only from the metadata loop.
 *
 * <p>A controller that is replaced still answers the requests whose outcome it knows. So a request
 * goes to another controller only if the first one says that it has done nothing, or is
 * unreachable. In the latter case it may be carried out twice.
 */
final class ControllerRpcClient {
  /** Bound of the requests under way. More get an empty response at once. */
  private static final int MAX = 5_000;

  /** Pause after a node has answered that it is not the controller. */
  private static final long RETRY_MS = 50;

  private static final class PendingRequest {
    private final ByteBuffer request;
    private final long deadlineMs;
    private final Executor caller;
    private final Consumer<Optional<ByteBuffer>> done;
    private Optional<NodeId> sentTo = Optional.empty();
    private long notBeforeMs;

    PendingRequest(
        ByteBuffer request, long deadlineMs, Executor caller, Consumer<Optional<ByteBuffer>> done) {
      this.request = request;
      this.deadlineMs = deadlineMs;
      this.caller = caller;
      this.done = done;
    }
  }

  private final LoopContext context;
  private final MetadataView metadata;
  private final Map<Long, PendingRequest> pending = new LinkedHashMap<>();
  private long nextId;

  /**
   * @param firstId a random number, so that no response to a previous process of this node matches
   */
  ControllerRpcClient(LoopContext context, MetadataView metadata, long firstId) {
    this.context = context;
    this.metadata = metadata;
    this.nextId = firstId;
  }

  void add(
      ByteBuffer request, long deadlineMs, Executor caller, Consumer<Optional<ByteBuffer>> done) {
    if (pending.size() >= MAX) {
      Loop.reply(caller, done, Optional.empty());
      return;
    }
    long id = nextId++;
    PendingRequest pendingRequest = new PendingRequest(request, deadlineMs, caller, done);
    pending.put(id, pendingRequest);
    send(id, pendingRequest, context.clock().nowMs());
  }

  void onAnswer(NodeId from, PeerMessage.ControllerResponse controllerResponse) {
    PendingRequest pendingRequest = pending.get(controllerResponse.id());
    if (pendingRequest == null || !pendingRequest.sentTo.equals(Optional.of(from))) {
      return;
    }
    if (controllerResponse.response().isPresent()) {
      pending.remove(controllerResponse.id());
      Loop.reply(pendingRequest.caller, pendingRequest.done, controllerResponse.response());
    } else {
      pendingRequest.sentTo = Optional.empty();
      pendingRequest.notBeforeMs = context.clock().nowMs() + RETRY_MS;
    }
  }

  /**
   * Sends the requests to {@code peer} again: its process has ended, or the connection is a new
   * one.
   */
  void onPeerReset(NodeId peer) {
    for (PendingRequest pendingRequest : pending.values()) {
      if (pendingRequest.sentTo.equals(Optional.of(peer))) {
        pendingRequest.sentTo = Optional.empty();
      }
    }
  }

  void onTick(long nowMs) {
    if (pending.isEmpty()) {
      return;
    }
    Iterator<Map.Entry<Long, PendingRequest>> all = pending.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Long, PendingRequest> each = all.next();
      if (each.getValue().deadlineMs <= nowMs) {
        all.remove();
        PendingRequest pendingRequest = each.getValue();
        context
            .loop()
            .execute(
                () -> Loop.reply(pendingRequest.caller, pendingRequest.done, Optional.empty()));
      } else {
        send(each.getKey(), each.getValue(), nowMs);
      }
    }
  }

  private void send(long id, PendingRequest pendingRequest, long nowMs) {
    Optional<NodeId> leader = metadata.leader();
    if (leader.isEmpty()
        || leader.equals(pendingRequest.sentTo)
        || nowMs < pendingRequest.notBeforeMs
        || pendingRequest.sentTo.filter(context.peerLiveness()::reachable).isPresent()) {
      return;
    }
    pendingRequest.sentTo = leader;
    context
        .sender()
        .send(
            leader.get(),
            new PeerMessage.ControllerRequest(id, pendingRequest.request.duplicate()));
  }
}
