package io.dure.runtime.peer;

import io.dure.base.NodeId;
import io.dure.rpc.TypedRequest;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Sends requests to the nodes of the cluster, including this one. Callable from any thread.
 * Deadlines use the monotonic clock, and callbacks run on {@code caller}.
 */
public interface BrokerRequests {
  /**
   * Sends a request once. {@code done} receives the response, which is empty if the node has no
   * result. {@code lost} runs instead if the deadline expires, the node is unreachable or its
   * process exits; the node may still have executed the request.
   */
  <R> void request(
      NodeId to,
      TypedRequest<R> request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<R>> done,
      Runnable lost);

  /** Sends a request once, treating a lost response as an empty one. */
  default <R> void request(
      NodeId to,
      TypedRequest<R> request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<R>> done) {
    request(to, request, deadlineMs, caller, done, () -> done.accept(Optional.empty()));
  }

  /**
   * Sends a request to the active controller, retrying until a controller responds. The response is
   * empty if the deadline expires first.
   */
  <R> void requestController(
      TypedRequest<R> request, long deadlineMs, Executor caller, Consumer<Optional<R>> done);
}
