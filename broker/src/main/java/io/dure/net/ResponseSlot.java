package io.dure.net;

import io.dure.base.Identity;
import io.dure.wire.AdminFrame;
import io.dure.wire.Responder;
import io.dure.wire.ResponseFrame;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The response of one request, kept at its place in the {@link RequestPipeline} until it is sent. A
 * handler may answer on any thread; the outcome is confined to the connection's event loop.
 */
final class ResponseSlot implements Responder.Admin {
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
  private final short apiKey;
  private final short version;
  private final int correlationId;
  private final int frameBytes;
  private final long decodedBytes;
  private final long takenNs;
  private Outcome outcome = PENDING;

  ResponseSlot(
      RequestPipeline pipeline,
      short apiKey,
      short version,
      int correlationId,
      int frameBytes,
      long decodedBytes,
      long takenNs) {
    this.pipeline = pipeline;
    this.apiKey = apiKey;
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

  short apiKey() {
    return apiKey;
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
    send(max -> ResponseFrame.encode(ApiKeys.forId(apiKey), version, correlationId, response, max));
  }

  @Override
  public void answer(AdminFrame.Response response) {
    send(max -> AdminFrame.response(correlationId, response, max));
  }

  private String apiName() {
    return apiKey == AdminFrame.API_KEY ? AdminFrame.NAME : ApiKeys.forId(apiKey).name;
  }

  /**
   * @param encode gets the limit of the response on the heap
   */
  private void send(LongFunction<ResponseFrame> encode) {
    try {
      done(new Outcome.Frame(encode.apply(pipeline.maxResponseBytes())));
    } catch (ResponseFrame.TooLarge e) {
      pipeline.onResponseTooLarge(apiName());
      done(new Outcome.HangUp(""));
    } catch (RuntimeException e) {
      log.error("an answer to {} version {} cannot be written", apiName(), version, e);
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
            log.error("{} version {} was answered twice", apiName(), version);
            return;
          }
          outcome = how;
          pipeline.onDone(this);
        });
  }
}
