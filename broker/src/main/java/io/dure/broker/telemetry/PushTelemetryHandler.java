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
 * PushTelemetry (API key 72). The home loop decides whether to accept a push, another thread
 * decompresses and parses it, and the home loop stores the result.
 */
public final class PushTelemetryHandler
    implements Handler<PushTelemetryRequestData, PushTelemetryResponseData> {
  /**
   * Maximum number of pushes being parsed; others are refused. One is enough, as clients push every
   * few minutes, and parsing a highly compressed push may take a hundred megabytes.
   */
  static final int MAX_BEING_READ = 1;

  /** Limit for a decompressed push, as a multiple of the maximum size of a push. */
  private static final int UNPACKED_TIMES = 8;

  private final Telemetry telemetry;
  private final Cluster cluster;
  private final Loop home;
  private final Executor unpackers;
  private int beingRead;

  public PushTelemetryHandler(Telemetry telemetry, Cluster cluster, Loop home, Executor unpackers) {
    this.telemetry = telemetry;
    this.cluster = cluster;
    this.home = home;
    this.unpackers = unpackers;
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
    if (!empty && beingRead >= MAX_BEING_READ) {
      reply.send(answer(WireError.THROTTLING_QUOTA_EXCEEDED));
      return;
    }
    WireError refusal = telemetry.push(request, clientIdentity, cluster.nowMs());
    if (refusal != WireError.NONE || empty) {
      reply.send(answer(refusal));
      return;
    }
    beingRead++;
    unpackers.execute(() -> read(request, clientIdentity, reply));
  }

  /**
   * Parses a push on a thread of its own. Even if a library throws, the client gets a response and
   * the next push can be parsed.
   */
  private void read(
      PushTelemetryRequestData request,
      ClientIdentity clientIdentity,
      Reply<PushTelemetryResponseData> reply) {
    PushedMetrics.Read read = new PushedMetrics.Read.Malformed("not read");
    try {
      read =
          PushedMetrics.read(
              request.metrics(), request.compressionType(), telemetry.maxBytes() * UNPACKED_TIMES);
    } finally {
      PushedMetrics.Read found = read;
      home.execute(() -> {
        beingRead--;
        reply.send(answer(kept(found, clientIdentity)));
      });
    }
  }

  private WireError kept(PushedMetrics.Read read, ClientIdentity clientIdentity) {
    return switch (read) {
      case PushedMetrics.Read.Metrics(PushedMetrics pushed) -> {
        telemetry.keep(clientIdentity, pushed);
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
