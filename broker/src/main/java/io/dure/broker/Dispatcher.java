package io.dure.broker;

import io.dure.base.Check;
import io.dure.broker.admin.AdminApi;
import io.dure.broker.quota.ClientQuotas;
import io.dure.broker.request.Access;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.BlockingHandler;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.security.Authorization;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.RpcHandler;
import io.dure.wire.AdminFrame;
import io.dure.wire.ClientCall;
import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import io.dure.wire.Responder;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Table from API to handler. Immutable once built; each request is dispatched on the event loop of
 * its connection.
 *
 * <p>A request waits until it is known what its sender may do (see {@link Authorization#of}). If a
 * handler throws, only the connection of that request is closed, and the exception is logged.
 */
public final class Dispatcher implements RequestSink {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /**
   * How long a request waits for the access lists. A node that has a majority has them within some
   * 10 ms; the client of another one is to try the next. Produce requests do not wait, as a later
   * one could overtake them; a node without access lists leads no partition either.
   */
  private static final int MAX_WAIT_MS = 3_000;

  private static final int LOOK_EVERY_MS = 20;

  private final Map<ApiKeys, Handler<ApiMessage, ApiMessage>> handlers;
  private final Optional<AdminApi> admin;
  private final Authorization authorization;
  private final ClientQuotas quotas;

  private Dispatcher(
      Map<ApiKeys, Handler<ApiMessage, ApiMessage>> handlers,
      Optional<AdminApi> admin,
      Authorization authorization,
      ClientQuotas quotas) {
    this.handlers = Collections.unmodifiableMap(new EnumMap<>(handlers));
    this.admin = admin;
    this.authorization = authorization;
    this.quotas = quotas;
  }

  /**
   * @param blocking runs handlers that may block, each request on its own thread
   */
  public static Builder builder(Executor blocking) {
    return new Builder(blocking);
  }

  @Override
  public Set<ApiKeys> served() {
    return handlers.keySet();
  }

  @Override
  public long connectionWaitMs(InetAddress from) {
    return quotas.connectionWaitMs(from);
  }

  /** The handler of an API; empty if the API is not served. */
  Optional<Handler<ApiMessage, ApiMessage>> handlerOf(ApiKeys api) {
    return Optional.ofNullable(handlers.get(api));
  }

  @Override
  public void dispatch(Request request, Responder responder) {
    Handler<ApiMessage, ApiMessage> handler = handlers.get(request.api());
    if (handler == null) {
      responder.hangUp("no handler for " + request.api());
      return;
    }
    Check.that(request.loop() instanceof Loop, "a connection lives on an event loop");
    serve(
        request,
        request.api().name(),
        request.version(),
        responder,
        0,
        context -> handler.handle(request.body(), context, new Way(responder)));
  }

  @Override
  public void dispatchAdmin(ClientCall.Admin request, Responder.Admin responder) {
    if (admin.isEmpty()) {
      RequestSink.super.dispatchAdmin(request, responder);
      return;
    }
    serve(
        request,
        AdminFrame.NAME,
        (short) 0,
        responder,
        0,
        context -> admin.get().handleEncoded(request.body(), context, responder::answer));
  }

  private void serve(
      ClientCall request,
      String api,
      short version,
      Responder responder,
      int waitedMs,
      Consumer<RequestContext> handler) {
    String host = request.remote().getAddress().getHostAddress();
    Optional<Access> access =
        switch (request) {
          case Request kafka -> authorization.of(kafka.api(), request.principal(), host);
          case ClientCall.Admin _ -> authorization.ofAdmin(request.principal(), host);
        };
    if (access.isPresent()) {
      RequestContext context = context(request, version, host, access.get());
      try {
        handler.accept(context);
      } catch (RuntimeException e) {
        LOG.error("{} failed; its connection is closed", api, e);
        responder.hangUp("the handler of " + api + " failed: " + e);
      }
      context.allowance().countTime();
    } else if (waitedMs < MAX_WAIT_MS
        && !(request instanceof Request it && it.api() == ApiKeys.PRODUCE)) {
      ((Loop) request.loop())
          .schedule(
              LOOK_EVERY_MS,
              () -> serve(request, api, version, responder, waitedMs + LOOK_EVERY_MS, handler));
    } else {
      responder.hangUp(
          "this node does not know yet what "
              + request.principal()
              + " may do, as it has not reached a majority of the metadata quorum since its start");
    }
  }

  private RequestContext context(ClientCall request, short version, String host, Access access) {
    Allowance allowance =
        quotas.of(request.principal(), request.clientId(), request.sizeBytes(), request.signals());
    return new RequestContext(
        version,
        request.clientId(),
        host,
        request.remote().getPort(),
        request.principal(),
        access,
        allowance,
        request.software(),
        request.arrivedAt(),
        request.signals(),
        (Loop) request.loop());
  }

  /**
   * Serves requests of other nodes with the same handlers.
   *
   * @param home the event loop that calls the handlers
   */
  public RpcHandler forNodes(Loop home) {
    return (request, answer) -> home.run(() -> take(request, home, answer));
  }

  private void take(ByteBuffer request, Loop home, Consumer<Optional<ByteBuffer>> answer) {
    ForwardedRequestCodec.Asked asked;
    try {
      asked = ForwardedRequestCodec.asked(request.duplicate());
    } catch (RuntimeException e) {
      LOG.warn("what another node asks cannot be read", e);
      answer.accept(Optional.empty());
      return;
    }
    Handler<ApiMessage, ApiMessage> handler = handlers.get(asked.api());
    var way = new WayToNode(asked, answer);
    if (handler == null) {
      way.hangUp("no handler for " + asked.api());
      return;
    }
    var context = RequestContext.ofNode(asked.version(), home);
    try {
      handler.handle(asked.body(), context, way);
    } catch (RuntimeException e) {
      LOG.error("{} of another node failed", asked.api(), e);
      way.silence();
    }
  }

  private record WayToNode(ForwardedRequestCodec.Asked asked, Consumer<Optional<ByteBuffer>> answer)
      implements Reply<ApiMessage> {
    @Override
    public void send(ApiMessage response) {
      answer.accept(Optional.of(ForwardedRequestCodec.response(response, asked.version())));
    }

    @Override
    public void silence() {
      answer.accept(Optional.empty());
    }

    @Override
    public void hangUp(String reason) {
      LOG.warn("{} of another node is not answered: {}", asked.api(), reason);
      silence();
    }
  }

  private record Way(Responder responder) implements Reply<ApiMessage> {
    @Override
    public void send(ApiMessage response) {
      responder.answer(response);
    }

    @Override
    public void silence() {
      responder.answerNothing();
    }

    @Override
    public void hangUp(String reason) {
      responder.hangUp(reason);
    }
  }

  /** Builder of the table. Each API can be added once. */
  public static final class Builder {
    private final Executor blocking;
    private final Map<ApiKeys, Handler<ApiMessage, ApiMessage>> handlers =
        new EnumMap<>(ApiKeys.class);

    private Optional<AdminApi> admin = Optional.empty();

    private Builder(Executor blocking) {
      this.blocking = blocking;
    }

    /** Adds Dure's admin API, which is not announced. */
    public Builder admin(AdminApi api) {
      admin = Optional.of(api);
      return this;
    }

    /** Adds a handler that never blocks. */
    @SuppressWarnings("unchecked") // the codec makes the body from the same API key
    public <Q extends ApiMessage, R extends ApiMessage> Builder on(
        ApiKeys api, Handler<Q, R> handler) {
      Check.that(!handlers.containsKey(api), "%s has a handler already", api);
      handlers.put(api, (Handler<ApiMessage, ApiMessage>) handler);
      return this;
    }

    /** Adds a handler that may block; it runs on the executor for blocking tasks. */
    public <Q extends ApiMessage, R extends ApiMessage> Builder blocking(
        ApiKeys api, BlockingHandler<Q, R> handler) {
      Handler<Q, R> elsewhere =
          (request, context, reply) ->
              blocking.execute(() -> {
                try {
                  reply.send(handler.answer(request, context));
                } catch (RuntimeException e) {
                  LOG.error("{} failed; its connection is closed", api, e);
                  reply.hangUp("the handler of " + api + " failed: " + e);
                }
              });
      return on(api, elsewhere);
    }

    /** Adds ApiVersions, which announces all APIs in the table, and builds the dispatcher. */
    public Dispatcher build(Cluster cluster, Authorization authorization, ClientQuotas quotas) {
      Set<ApiKeys> served = EnumSet.of(ApiKeys.API_VERSIONS);
      served.addAll(handlers.keySet());
      on(ApiKeys.API_VERSIONS, new ApiVersionsHandler(cluster, served));
      return new Dispatcher(handlers, admin, authorization, quotas);
    }
  }
}
