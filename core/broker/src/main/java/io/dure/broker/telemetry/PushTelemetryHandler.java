package io.dure.broker.telemetry;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.runtime.loop.Loop;
import io.dure.wire.PushedMetrics;
import io.dure.wire.WireError;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;

/**
 * PushTelemetry (API key 72): accepts client metrics. The home loop decides whether to accept a
 * push, another thread decompresses and parses it, and the home loop stores the result.
 */
public final class PushTelemetryHandler
    implements Handler<PushTelemetryRequestData, PushTelemetryResponseData> {
  /**
   * The maximum number of pushes parsed concurrently. Additional pushes are rejected. One is
   * enough, because clients push only every few minutes, and parsing a highly compressed push may
   * use a hundred megabytes.
   */
  static final int MAX_CONCURRENT_PARSES = 1;

  /** The maximum size of a decompressed push, as a multiple of the maximum push size. */
  private static final int MAX_DECOMPRESSION_RATIO = 8;

  private final Telemetry telemetry;
  private final Cluster cluster;
  private final Loop home;
  private final Executor decoders;
  private int parsesInProgress;

  public PushTelemetryHandler(Telemetry telemetry, Cluster cluster, Loop home, Executor decoders) {
    this.telemetry = telemetry;
    this.cluster = cluster;
    this.home = home;
    this.decoders = decoders;
  }

  @Override
  public void handle(
      PushTelemetryRequestData request,
      RequestContext context,
      Reply<PushTelemetryResponseData> reply) {
    home.run(() -> decide(request, ClientIdentity.of(request.clientInstanceId(), context), reply));
  }

  private void decide(
      PushTelemetryRequestData request,
      ClientIdentity clientIdentity,
      Reply<PushTelemetryResponseData> reply) {
    boolean empty = !request.metrics().hasRemaining();
    if (!empty && parsesInProgress >= MAX_CONCURRENT_PARSES) {
      reply.send(answer(WireError.THROTTLING_QUOTA_EXCEEDED));
      return;
    }
    WireError rejection = telemetry.push(request, clientIdentity, cluster.nowMs());
    if (rejection != WireError.NONE || empty) {
      reply.send(answer(rejection));
      return;
    }
    parsesInProgress++;
    decoders.execute(() -> read(request, clientIdentity, reply));
  }

  /**
   * Parses a push on a separate thread. Even if a library throws an exception, the client receives
   * a response and the next push can be parsed.
   */
  private void read(
      PushTelemetryRequestData request,
      ClientIdentity clientIdentity,
      Reply<PushTelemetryResponseData> reply) {
    PushedMetrics.Read read = new PushedMetrics.Read.Malformed("the payload could not be parsed");
    try {
      read =
          PushedMetrics.read(
              request.metrics(),
              request.compressionType(),
              telemetry.maxBytes() * MAX_DECOMPRESSION_RATIO);
    } finally {
      PushedMetrics.Read found = read;
      home.execute(() -> {
        parsesInProgress--;
        reply.send(answer(store(found, clientIdentity)));
      });
    }
  }

  private WireError store(PushedMetrics.Read read, ClientIdentity clientIdentity) {
    return switch (read) {
      case PushedMetrics.Read.Metrics(PushedMetrics pushed) -> {
        telemetry.store(clientIdentity, pushed);
        yield WireError.NONE;
      }
      case PushedMetrics.Read.TooLarge _ -> WireError.TELEMETRY_TOO_LARGE;
      case PushedMetrics.Read.Malformed _ -> WireError.INVALID_RECORD;
    };
  }

  private static PushTelemetryResponseData answer(WireError error) {
    return new PushTelemetryResponseData().setErrorCode(error.code());
  }
}
