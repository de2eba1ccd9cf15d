package io.dure.sim.broker;

import io.dure.base.CheckFailed;
import io.dure.base.DiskException;
import io.dure.base.StepException;
import io.dure.codec.Schema;
import io.dure.net.SentResponses;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.RequestCodec;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimLoop;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.sim.broker.CompleteBrokers.Broker;
import io.dure.wire.AdminFrame;
import io.dure.wire.ClientCall;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;
import io.dure.wire.Responder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * The connections of one client to all brokers. Each request and response is encoded, and passes
 * the broker's dispatcher with the permissions and quotas of the client's user. A response is
 * delayed by its throttle time, for which a real client would delay its next request.
 */
public final class Connections {
  /** A longer delay would exceed the timeout of the request. */
  private static final long MAX_THROTTLE_MS = 300;

  private static final long TIMEOUT_MS = 1_200;
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  /** The error response to an admin request. */
  public static final class Rejection extends StepException {
    private static final long serialVersionUID = 1;

    public final Errors error;

    private Rejection(Errors error, String message) {
      super(error + ": " + message);
      this.error = error;
    }
  }

  final CompleteBrokers brokers;
  private final SimRng rng;
  private final String user;

  /** The transactional IDs for which an InitProducerId request may still be waiting in a broker. */
  final Set<String> unansweredInits = new HashSet<>();

  private long throttledResponses;

  Connections(CompleteBrokers brokers, SimRng rng, String user) {
    this.brokers = brokers;
    this.rng = rng;
    this.user = user;
  }

  long throttledResponses() {
    return throttledResponses;
  }

  /** Sends a Kafka request. The step fails without a broker, or after a timeout. */
  public <R extends ApiMessage> Async<R> call(
      Optional<Broker> to, int version, ApiMessage request) {
    return call(to, TIMEOUT_MS, (short) version, request);
  }

  @SuppressWarnings("unchecked") // each handler returns the response type of its API
  public <R extends ApiMessage> Async<R> call(
      Optional<Broker> to, long timeoutMs, short version, ApiMessage request) {
    return exchange(
            to,
            timeoutMs,
            version,
            (broker, exchange) -> {
              ByteBufferAccessor bytes = MessageUtil.toByteBufferAccessor(request, version);
              int sizeBytes = bytes.remaining();
              ApiMessage received = ApiMessageType.fromApiKey(request.apiKey()).newRequest();
              received.read(bytes, version);
              var call =
                  new Request(
                      ApiKeys.forId(request.apiKey()),
                      version,
                      received,
                      user,
                      ADDRESS,
                      broker.sim().endpoint(),
                      "User:" + user,
                      ClientSoftware.UNKNOWN,
                      exchange,
                      loopOf(broker),
                      sizeBytes);
              broker.handlers().dispatcher().dispatch(call, exchange);
            })
        .map(it -> (R) it);
  }

  /** Sends an admin request to any broker. An error response is a {@link Rejection}. */
  public <R> Async<R> call(AdminRequest<R> request) {
    return exchange(
            brokers.any(),
            TIMEOUT_MS,
            (short) 0,
            (broker, exchange) -> {
              ByteBuffer body = Schema.of(AdminRequest.class).encode(request);
              var call =
                  new ClientCall.Admin(
                      body,
                      user,
                      ADDRESS,
                      broker.sim().endpoint(),
                      "User:" + user,
                      ClientSoftware.UNKNOWN,
                      exchange,
                      loopOf(broker),
                      body.remaining());
              broker.handlers().dispatcher().dispatchAdmin(call, exchange);
            })
        .map(AdminFrame.Response.class::cast)
        .map(it -> {
          if (it.errorCode() != 0) {
            throw new Rejection(Errors.forCode(it.errorCode()), it.message());
          }
          return RequestCodec.decodeResponse(request, it.body());
        });
  }

  private SimLoop loopOf(Broker broker) {
    return broker.sim().loopOf(user.hashCode());
  }

  private Async<Object> exchange(
      Optional<Broker> to, long timeoutMs, short version, BiConsumer<Broker, Exchange> send) {
    return (done, failed) -> {
      var exchange = new Exchange(to, version, result -> result.run(done, failed));
      brokers.scheduler.afterMs(to.isPresent() ? timeoutMs : 0, () -> exchange.fail("no response"));
      to.ifPresent(broker -> loopOf(broker).execute(() -> send.accept(broker, exchange)));
    };
  }

  /** The connection, as the handler of one request sees it. */
  private final class Exchange implements Responder.Admin, ConnectionSignals {
    private final Optional<Broker> broker;
    private final short version;
    private final Consumer<Async<Object>> client;
    private long throttleMs;
    private boolean isComplete;

    Exchange(Optional<Broker> broker, short version, Consumer<Async<Object>> client) {
      this.broker = broker;
      this.version = version;
      this.client = client;
    }

    private void complete(Async<Object> result) {
      if (!isComplete) {
        isComplete = true;
        brokers.scheduler.afterUs(rng.between(100, 2_000), () -> client.accept(result));
      }
    }

    void fail(String reason) {
      complete(Async.failure(new StepException(reason)));
    }

    @Override
    public void respond(ApiMessage response) {
      try {
        ApiMessage received = SentResponses.received(response, version);
        throttledResponses += throttleMs > 0 ? 1 : 0;
        brokers.scheduler.afterMs(
            Math.min(throttleMs, MAX_THROTTLE_MS),
            () -> {
              if (!broker.orElseThrow().sim().isDead()) {
                complete(Async.of(received));
              }
            });
      } catch (IOException | DiskException e) {
        fail(e.toString());
      } catch (CheckFailed e) {
        // A reassignment can close the log between the read and its response.
        if (!String.valueOf(e.getMessage()).endsWith(" was closed")) {
          throw e;
        }
        fail(e.toString());
      }
    }

    @Override
    public void respond(AdminFrame.Response response) {
      complete(Async.of(response));
    }

    @Override
    public void completeWithoutResponse() {}

    @Override
    public void closeConnection(String reason) {
      // The dispatcher catches the exceptions of handlers, which would hide them from the run.
      Violation.require(!reason.contains("handler for"), "every request is handled", () -> reason);
      fail(reason);
    }

    @Override
    public long pause(long ms) {
      throttleMs = Math.max(throttleMs, ms);
      return ms;
    }

    @Override
    public void whenClosed(String name, Runnable then) {}

    @Override
    public void whenAwaited(Runnable then) {}

    @Override
    public void closeAfterResponses() {}

    @Override
    public boolean tryPromptRefresh(long failureMs) {
      return false;
    }
  }
}
