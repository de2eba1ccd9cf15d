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
 * Sends this node's requests to the active controller until they receive a response or time out.
 * Accessed only from the metadata loop.
 *
 * <p>A replaced controller still responds to requests whose outcome it knows. A request is
 * therefore resent to another controller only if the first one reports that it did nothing, or is
 * unreachable. In the latter case the request may be executed twice.
 */
final class ControllerRpcClient {
  /**
   * The maximum number of in-flight requests. Further requests immediately receive an empty
   * response.
   */
  private static final int MAX = 5_000;

  /** The backoff after a node responds that it is not the controller. */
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
   * Creates the client.
   *
   * @param firstId a random number, so that responses to a previous process of this node never
   *     match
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

  void onResponse(NodeId from, PeerMessage.ControllerResponse controllerResponse) {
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
   * Resends the requests to {@code peer} after its process has exited or the connection was
   * reestablished.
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
