package io.dure.runtime.peer;

import io.dure.base.NodeId;
import io.dure.rpc.TypedRequest;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Sends requests to the nodes of the cluster, including this one. Callable from any thread.
 * Deadlines are monotonic, and callbacks run through {@code caller}.
 */
public interface BrokerRequests {
  /**
   * Sends a request once. {@code done} gets the response, which is empty if the node has none.
   * {@code lost} runs instead if the deadline passes, the node is unreachable or its process ends;
   * the node may have executed the request nevertheless.
   */
  <R> void request(
      NodeId to,
      TypedRequest<R> request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<R>> done,
      Runnable lost);

  /** For callers to which a lost response is the same as an empty one. */
  default <R> void request(
      NodeId to,
      TypedRequest<R> request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<R>> done) {
    request(to, request, deadlineMs, caller, done, () -> done.accept(Optional.empty()));
  }

  /**
   * Sends a request to the active controller, and repeats it until a controller responds. The
   * response is empty if the deadline passes first.
   */
  <R> void requestController(
      TypedRequest<R> request, long deadlineMs, Executor caller, Consumer<Optional<R>> done);
}
