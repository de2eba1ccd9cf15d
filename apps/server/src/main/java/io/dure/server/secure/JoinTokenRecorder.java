package io.dure.server.secure;

import io.dure.broker.request.Cluster;
import io.dure.controller.api.CommandResult.Result;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.rpc.PeerRequest.ChangeJoinToken;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reports join token events to the controller. Calls block. Thread-safe. */
record JoinTokenRecorder(Cluster cluster) {
  private static final long TIMEOUT_MS = 3_000;

  /** An additional timeout for a node that is shutting down and no longer runs its timers. */
  private static final long GRACE_MS = 1_000;

  /** Returns the controller's decision, or empty on a timeout. */
  Optional<Result> record(JoinTokenEvent event, JoinTokenImage token) {
    if (!cluster.hasCaughtUp()) {
      return Optional.empty();
    }
    var response = new CompletableFuture<Optional<ChangeJoinToken.Response>>();
    cluster
        .requests()
        .requestController(
            new ChangeJoinToken(event, token, cluster.wallMs()),
            cluster.nowMs() + TIMEOUT_MS,
            Runnable::run,
            response::complete);
    return response
        .completeOnTimeout(Optional.empty(), TIMEOUT_MS + GRACE_MS, TimeUnit.MILLISECONDS)
        .join()
        .map(it -> new Result(WireError.of(it.errorCode()), it.message()))
        .filter(result -> result.error() != WireError.NOT_CONTROLLER);
  }
}
