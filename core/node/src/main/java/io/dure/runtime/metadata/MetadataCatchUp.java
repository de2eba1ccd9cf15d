package io.dure.runtime.metadata;

import io.dure.rpc.PeerRequest.CommittedMetadataEnd;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.BrokerRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Waits until this node's image contains all metadata that was committed before the wait began.
 * Accessed only from the metadata loop.
 *
 * <p>One request to the controller is in flight at a time. The callers that arrive meanwhile share
 * the next one, because the response to the earlier one may predate them.
 */
public final class MetadataCatchUp {
  /** Allows for the election of a controller. */
  static final long TIMEOUT_MS = 2_000;

  private record Waiter(Executor caller, Consumer<Boolean> done) {}

  private final LoopContext context;
  private final MetadataView metadata;
  private final BrokerRequests requests;
  private List<Waiter> current = List.of();
  private final List<Waiter> next = new ArrayList<>();
  private long deadlineMs;

  /** The offset that the current waiters need, once the controller has reported it. */
  private Optional<Long> awaitedEnd = Optional.empty();

  public MetadataCatchUp(LoopContext context, MetadataView metadata, BrokerRequests requests) {
    this.context = context;
    this.metadata = metadata;
    this.requests = requests;
  }

  /** {@code done} receives false if no controller responds or the image lags for too long. */
  public void await(Executor caller, Consumer<Boolean> done) {
    next.add(new Waiter(caller, done));
    requestIfIdle();
  }

  private void requestIfIdle() {
    if (!current.isEmpty() || next.isEmpty()) {
      return;
    }
    current = List.copyOf(next);
    next.clear();
    deadlineMs = context.clock().nowMs() + TIMEOUT_MS;
    requests.requestController(
        new CommittedMetadataEnd(), deadlineMs, context.loop(), this::onResponse);
  }

  private void onResponse(Optional<CommittedMetadataEnd.Response> response) {
    awaitedEnd = response.map(CommittedMetadataEnd.Response::offset);
    if (awaitedEnd.isEmpty()) {
      complete(false);
    } else {
      onTick();
    }
  }

  public void onTick() {
    if (awaitedEnd.isEmpty()) {
      return;
    }
    boolean hasCaughtUp = metadata.image().endOffset() >= awaitedEnd.get();
    if (hasCaughtUp || context.clock().nowMs() >= deadlineMs) {
      complete(hasCaughtUp);
    }
  }

  private void complete(boolean hasCaughtUp) {
    List<Waiter> waiters = current;
    current = List.of();
    awaitedEnd = Optional.empty();
    waiters.forEach(it -> Loop.reply(it.caller(), it.done(), hasCaughtUp));
    requestIfIdle();
  }
}
