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
 * Holds the response to a request at its position in the {@link RequestPipeline} until it is sent.
 * A handler may respond on any thread; the outcome is confined to the connection's event loop.
 */
final class ResponseSlot implements Responder.Admin {
  private static final Logger log = LoggerFactory.getLogger(ResponseSlot.class);

  /**
   * The outcome of a request. {@code NoResponse} means that the client expects no response ({@code
   * acks=0}).
   */
  sealed interface Outcome {
    record Pending() implements Outcome {}

    record Frame(ResponseFrame frame) implements Outcome {}

    record NoResponse() implements Outcome {}

    record Disconnect(String reason) implements Outcome {}
  }

  private static final Outcome PENDING = new Outcome.Pending();
  private static final Outcome NO_RESPONSE = new Outcome.NoResponse();

  private final RequestPipeline pipeline;
  private final short apiKey;
  private final short version;
  private final int correlationId;
  private final int frameBytes;
  private final long decodedBytes;
  private final long startNs;
  private Outcome outcome = PENDING;
  private boolean expectsResponse = true;

  ResponseSlot(
      RequestPipeline pipeline,
      short apiKey,
      short version,
      int correlationId,
      int frameBytes,
      long decodedBytes,
      long startNs) {
    this.pipeline = pipeline;
    this.apiKey = apiKey;
    this.version = version;
    this.correlationId = correlationId;
    this.frameBytes = frameBytes;
    this.decodedBytes = decodedBytes;
    this.startNs = startNs;
  }

  int frameBytes() {
    return frameBytes;
  }

  /** Returns the memory acquired for the decoded request. */
  long decodedBytes() {
    return decodedBytes;
  }

  short apiKey() {
    return apiKey;
  }

  /** Returns the time at which the request started; see {@link io.dure.base.Clock#nowNs}. */
  long startNs() {
    return startNs;
  }

  /** Returns false for a produce request with acks=0. */
  boolean expectsResponse() {
    return expectsResponse;
  }

  void expectNoResponse() {
    expectsResponse = false;
  }

  boolean isDone() {
    return !Identity.same(outcome, PENDING);
  }

  Outcome outcome() {
    return outcome;
  }

  @Override
  public void respond(ApiMessage response) {
    send(max -> ResponseFrame.encode(ApiKeys.forId(apiKey), version, correlationId, response, max));
  }

  @Override
  public void respond(AdminFrame.Response response) {
    send(max -> AdminFrame.response(correlationId, response, max));
  }

  private String apiName() {
    return apiKey == AdminFrame.API_KEY ? AdminFrame.NAME : ApiKeys.forId(apiKey).name;
  }

  /**
   * @param encode receives the maximum heap size of the response
   */
  private void send(LongFunction<ResponseFrame> encode) {
    try {
      done(new Outcome.Frame(encode.apply(pipeline.maxResponseBytes())));
    } catch (ResponseFrame.TooLarge e) {
      pipeline.onResponseTooLarge(apiName());
      done(new Outcome.Disconnect(""));
    } catch (RuntimeException e) {
      log.error("failed to serialize the {} response (version {})", apiName(), version, e);
      done(new Outcome.Disconnect("failed to serialize a response in version " + version));
    }
  }

  @Override
  public void completeWithoutResponse() {
    done(NO_RESPONSE);
  }

  @Override
  public void closeConnection(String reason) {
    done(new Outcome.Disconnect(reason));
  }

  private void done(Outcome how) {
    pipeline
        .sockets()
        .loop()
        .run(() -> {
          if (!Identity.same(outcome, PENDING)) {
            log.error("the {} request (version {}) was completed twice", apiName(), version);
            return;
          }
          outcome = how;
          pipeline.onDone(this);
        });
  }
}
