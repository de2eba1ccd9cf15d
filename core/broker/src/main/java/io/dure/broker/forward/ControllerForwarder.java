package io.dure.broker.forward;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.PeerRequest.Kafka;
import io.dure.runtime.loop.Loop;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Forwards requests to the active controller, which may be on any node, and returns its responses.
 * A response is delayed for up to {@value #VISIBILITY_TIMEOUT_MS} ms until this node's image
 * reflects the changes, so that a client that keeps using this node finds, for example, the topic
 * that it just created.
 */
public final class ControllerForwarder {
  /**
   * The minimum time to wait for a controller, in milliseconds. An election takes about a second,
   * so a shorter wait would only cause clients to retry.
   */
  public static final int MIN_WAIT_MS = 3_000;

  static final int MAX_WAIT_MS = 30_000;
  public static final int VISIBILITY_TIMEOUT_MS = 1_000;
  private static final int CHECK_INTERVAL_MS = 4;

  private final Cluster cluster;

  public ControllerForwarder(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Forwards an authorized request. Calls {@code done} exactly once, on the client's loop. */
  public <Q extends ApiMessage, R extends ApiMessage> void forward(
      ForwardedApi<Q, R> api, Q request, short version, RequestContext client, Consumer<R> done) {
    var kafka =
        new Kafka(
            ForwardedRequestCodec.request(api.key(), version, client.clientId(), request),
            client.author());
    send(api, request, version, kafka, client.loop(), done);
  }

  /** Sends a request of this node. Calls {@code done} exactly once, on {@code loop}. */
  public <Q extends ApiMessage, R extends ApiMessage> void forward(
      ForwardedApi<Q, R> api,
      Q request,
      short version,
      String clientId,
      Loop loop,
      Consumer<R> done) {
    var kafka = new Kafka(ForwardedRequestCodec.request(api.key(), version, clientId, request));
    send(api, request, version, kafka, loop, done);
  }

  private <Q extends ApiMessage, R extends ApiMessage> void send(
      ForwardedApi<Q, R> api, Q request, short version, Kafka kafka, Loop loop, Consumer<R> done) {
    long deadlineMs =
        cluster.nowMs() + Math.clamp(api.timeoutMs(request), MIN_WAIT_MS, MAX_WAIT_MS);
    cluster.requestController(
        kafka, deadlineMs, loop, bytes -> onResponse(api, request, version, bytes, loop, done));
  }

  @SuppressWarnings("unchecked") // the codec decodes the body using the same API key
  private <Q extends ApiMessage, R extends ApiMessage> void onResponse(
      ForwardedApi<Q, R> api,
      Q request,
      short version,
      Optional<ByteBuffer> bytes,
      Loop loop,
      Consumer<R> done) {
    if (bytes.isEmpty()) {
      done.accept(
          api.rejected(
              request,
              WireError.REQUEST_TIMED_OUT,
              "Timed out waiting for the active controller."));
      return;
    }
    R response = (R) ForwardedRequestCodec.response(api.key(), version, bytes.get());
    awaitVisible(api, request, response, cluster.nowMs() + VISIBILITY_TIMEOUT_MS, loop, done);
  }

  private <Q extends ApiMessage, R extends ApiMessage> void awaitVisible(
      ForwardedApi<Q, R> api, Q request, R response, long untilMs, Loop loop, Consumer<R> done) {
    ClusterImage image = cluster.image();
    if (api.isVisible(request, response, image)) {
      done.accept(response);
    } else if (cluster.nowMs() >= untilMs) {
      done.accept(api.onVisibilityTimeout(request, response, image));
    } else {
      loop.schedule(
          CHECK_INTERVAL_MS, () -> awaitVisible(api, request, response, untilMs, loop, done));
    }
  }
}
