package io.dure.broker.forward;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.loop.Loop;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Forwards requests to the active controller, on whichever node it runs, and returns its responses.
 * A response is delayed until this node's image shows its changes, so that a client which continues
 * on this node finds, for example, the topic that it created; the delay is at most {@value
 * #SEE_WITHIN_MS} ms.
 */
public final class ControllerForwarder {
  /**
   * Minimum wait for a controller, in milliseconds. Electing a new one takes about a second; a
   * shorter wait would only make clients retry.
   */
  public static final int MIN_WAIT_MS = 3_000;

  static final int MAX_WAIT_MS = 30_000;
  public static final int SEE_WITHIN_MS = 1_000;
  private static final int LOOK_EVERY_MS = 4;

  private final Cluster cluster;

  public ControllerForwarder(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Calls {@code done} exactly once, on {@code loop}. */
  public <Q extends ApiMessage, R extends ApiMessage> void forward(
      ForwardedApi<Q, R> api,
      Q request,
      short version,
      String clientId,
      Loop loop,
      Consumer<R> done) {
    long deadlineMs =
        cluster.nowMs() + Math.clamp(api.timeoutMs(request), MIN_WAIT_MS, MAX_WAIT_MS);
    cluster.requestController(
        ForwardedRequestCodec.request(api.key(), version, clientId, request),
        deadlineMs,
        loop,
        bytes -> decided(api, request, version, bytes, loop, done));
  }

  @SuppressWarnings("unchecked") // the codec makes the body from the same API key
  private <Q extends ApiMessage, R extends ApiMessage> void decided(
      ForwardedApi<Q, R> api,
      Q request,
      short version,
      Optional<ByteBuffer> bytes,
      Loop loop,
      Consumer<R> done) {
    if (bytes.isEmpty()) {
      done.accept(
          api.refused(
              request,
              WireError.REQUEST_TIMED_OUT,
              "No active controller could be reached in time."));
      return;
    }
    R response = (R) ForwardedRequestCodec.response(api.key(), version, bytes.get());
    whenSeen(api, request, response, cluster.nowMs() + SEE_WITHIN_MS, loop, done);
  }

  private <Q extends ApiMessage, R extends ApiMessage> void whenSeen(
      ForwardedApi<Q, R> api, Q request, R response, long untilMs, Loop loop, Consumer<R> done) {
    ClusterImage image = cluster.image();
    if (api.isVisible(request, response, image)) {
      done.accept(response);
    } else if (cluster.nowMs() >= untilMs) {
      done.accept(api.unseen(request, response, image));
    } else {
      loop.schedule(LOOK_EVERY_MS, () -> whenSeen(api, request, response, untilMs, loop, done));
    }
  }
}
