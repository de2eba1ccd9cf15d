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
import io.dure.sim.SimNode;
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
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /** The failure of a request that has timed out, and that a broker may still handle. */
  public static final String NO_RESPONSE = "no response";

  private static final long TIMEOUT_MS = 1_200;
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  /** The error response to a request. */
  public static final class Rejection extends StepException {
    private static final long serialVersionUID = 1;

    public final Errors error;

    Rejection(Errors error, String message) {
      super(message.isEmpty() ? error.name() : error + ": " + message);
      this.error = error;
    }
  }

  final CompleteBrokers brokers;
  private final SimRng rng;
  private final String user;

  /** For each transactional ID, the InitProducerId requests that may still take effect. */
  final Map<String, Integer> unansweredInits = new HashMap<>();

  private final Map<SimNode, Connection> open = new LinkedHashMap<>();
  private final Map<SimNode, SimSocket> sockets = new HashMap<>();
  private boolean hasSockets;
  private long unreadRequests;

  Connections(CompleteBrokers brokers, SimRng rng, String user) {
    this.brokers = brokers;
    this.rng = rng;
    this.user = user;
  }

  /** Lets the requests of this client, which only produces, wait in a {@link SimSocket}. */
  public Connections withSockets() {
    hasSockets = true;
    return this;
  }

  /** Returns the number of requests that have waited behind others in a socket. */
  public long unreadRequests() {
    return unreadRequests;
  }

  private SimSocket socketAt(Broker broker) {
    return sockets.computeIfAbsent(
        broker.sim(),
        it -> new SimSocket(it.loopOf(user.hashCode()), broker.handlers().dispatcher()));
  }

  Optional<SimSocket> findSocket(SimNode process) {
    return Optional.ofNullable(sockets.get(process));
  }

  /** Closes all connections, as a client does when it exits. The next request opens a new one. */
  public void disconnect() {
    List.copyOf(open.values()).forEach(Connection::close);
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
                      exchange.connection,
                      exchange.connection.loop,
                      sizeBytes);
              Runnable start = () -> broker.handlers().dispatcher().dispatch(call, exchange);
              if (!hasSockets) {
                start.run();
              } else if (socketAt(broker).receive(sizeBytes, start)) {
                unreadRequests++;
              }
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
                      exchange.connection,
                      exchange.connection.loop,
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

  private Async<Object> exchange(
      Optional<Broker> to, long timeoutMs, short version, BiConsumer<Broker, Exchange> send) {
    return (done, failed) -> {
      if (to.isEmpty()) {
        brokers.scheduler.afterMs(1, () -> failed.accept(new StepException("no broker")));
        return;
      }
      Connection connection = open.computeIfAbsent(to.get().sim(), Connection::new);
      var exchange = new Exchange(connection, version, result -> result.run(done, failed));
      brokers.scheduler.afterMs(timeoutMs, () -> exchange.fail(NO_RESPONSE));
      connection.loop.execute(() -> send.accept(to.get(), exchange));
    };
  }

  /** One request that waits for its response. */
  private final class Exchange implements Responder.Admin {
    private final Connection connection;
    private final short version;
    private final Consumer<Async<Object>> client;

    private boolean isComplete;

    Exchange(Connection connection, short version, Consumer<Async<Object>> client) {
      this.connection = connection;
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
      if (!isComplete) {
        connection.close();
      }
      complete(Async.failure(new StepException(reason)));
    }

    @Override
    public void respond(ApiMessage response) {
      try {
        ApiMessage received = SentResponses.received(response, version);
        long throttleMs = connection.takeThrottleMs();
        brokers.throttledResponses += throttleMs > 0 ? 1 : 0;
        brokers.scheduler.afterMs(
            Math.min(throttleMs, MAX_THROTTLE_MS),
            () -> {
              if (!connection.process.isDead()) {
                complete(Async.of(received));
              }
            });
      } catch (IOException | UncheckedIOException | DiskException e) {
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
      // After a fatal error, a real process would have exited before that.
      Violation.require(
          !reason.contains("handler for") || connection.process.isDead(),
          "every request is handled",
          () -> reason);
      fail(reason);
    }
  }

  /** A connection to one process, as its handlers see it. */
  private final class Connection implements ConnectionSignals {
    private final SimNode process;
    private final SimLoop loop;
    private final Map<String, Runnable> closeListeners = new LinkedHashMap<>();
    private long throttleMs;
    private boolean isClosed;

    Connection(SimNode process) {
      this.process = process;
      loop = process.loopOf(user.hashCode());
    }

    void close() {
      if (open.remove(process, this)) {
        loop.execute(() -> {
          isClosed = true;
          closeListeners.values().forEach(Runnable::run);
        });
      }
    }

    long takeThrottleMs() {
      long taken = throttleMs;
      throttleMs = 0;
      return taken;
    }

    @Override
    public long pause(long ms) {
      throttleMs = Math.max(throttleMs, ms);
      findSocket(process).ifPresent(it -> it.pause(ms));
      return ms;
    }

    @Override
    public void whenClosed(String name, Runnable then) {
      if (isClosed) {
        then.run();
      } else {
        closeListeners.put(name, then);
      }
    }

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
