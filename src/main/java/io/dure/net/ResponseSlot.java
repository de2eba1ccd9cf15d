package io.dure.net;

import io.dure.base.Identity;
import io.dure.wire.Responder;
import io.dure.wire.ResponseFrame;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The response of one request, kept at its place in the {@link RequestPipeline} until it is sent. A
 * handler may answer on any thread; the outcome is confined to the connection's event loop.
 */
final class ResponseSlot implements Responder {
  private static final Logger log = LoggerFactory.getLogger(ResponseSlot.class);

  /** How a request ended. {@code Silence}: the client wants no response ({@code acks=0}). */
  sealed interface Outcome {
    record Pending() implements Outcome {}

    record Frame(ResponseFrame frame) implements Outcome {}

    record Silence() implements Outcome {}

    record HangUp(String reason) implements Outcome {}
  }

  private static final Outcome PENDING = new Outcome.Pending();
  private static final Outcome SILENCE = new Outcome.Silence();

  private final RequestPipeline pipeline;
  private final ApiKeys api;
  private final short version;
  private final int correlationId;
  private final int frameBytes;
  private final long decodedBytes;
  private final long takenNs;
  private Outcome outcome = PENDING;

  ResponseSlot(
      RequestPipeline pipeline,
      ApiKeys api,
      short version,
      int correlationId,
      int frameBytes,
      long decodedBytes,
      long takenNs) {
    this.pipeline = pipeline;
    this.api = api;
    this.version = version;
    this.correlationId = correlationId;
    this.frameBytes = frameBytes;
    this.decodedBytes = decodedBytes;
    this.takenNs = takenNs;
  }

  int frameBytes() {
    return frameBytes;
  }

  /** The memory that was taken for the decoded request. */
  long decodedBytes() {
    return decodedBytes;
  }

  ApiKeys api() {
    return api;
  }

  /** When the request was started; see {@link io.dure.base.Clock#nowNs}. */
  long takenNs() {
    return takenNs;
  }

  boolean isDone() {
    return !Identity.same(outcome, PENDING);
  }

  Outcome outcome() {
    return outcome;
  }

  @Override
  public void answer(ApiMessage response) {
    try {
      done(
          new Outcome.Frame(
              ResponseFrame.encode(
                  api, version, correlationId, response, pipeline.maxResponseBytes())));
    } catch (ResponseFrame.TooLarge e) {
      pipeline.onResponseTooLarge(api);
      done(new Outcome.HangUp(""));
    } catch (RuntimeException e) {
      log.error("an answer to {} version {} cannot be written", api.name, version, e);
      done(new Outcome.HangUp("an answer that cannot be written in version " + version));
    }
  }

  @Override
  public void answerNothing() {
    done(SILENCE);
  }

  @Override
  public void hangUp(String reason) {
    done(new Outcome.HangUp(reason));
  }

  private void done(Outcome how) {
    pipeline
        .sockets()
        .loop()
        .run(() -> {
          if (!Identity.same(outcome, PENDING)) {
            log.error("{} version {} was answered twice", api.name, version);
            return;
          }
          outcome = how;
          pipeline.onDone(this);
        });
  }
}
