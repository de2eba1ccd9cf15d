package io.dure.broker;

import io.dure.base.Check;
import io.dure.broker.operation.AdminFrames;
import io.dure.broker.operation.Operations;
import io.dure.broker.quota.ClientQuotas;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.security.Authorization;
import io.dure.metadata.Access;
import io.dure.runtime.clients.ClientTable;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.RpcHandler;
import io.dure.text.ErrorText;
import io.dure.wire.AdminFrame;
import io.dure.wire.ClientActivity;
import io.dure.wire.ClientCall;
import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import io.dure.wire.Responder;
import io.dure.wire.WireError;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes each request to its handler in the table of operations. Each request is dispatched on the
 * event loop of its connection.
 *
 * <p>A request is delayed until the sender's permissions are known (see {@link Authorization#of})
 * and its API is {@linkplain Operations#isAvailable(ApiKeys) available}. If that takes too long,
 * the connection is closed, which is the only failure that every client retries in every API. If a
 * handler throws an exception, the exception is logged and only that request's connection is
 * closed.
 */
public final class Dispatcher implements RequestSink {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /**
   * The maximum time that a request waits for the metadata to be loaded. A node that can reach a
   * majority of the quorum loads it within tens of milliseconds; otherwise the client should try
   * another node. Produce requests do not wait, because a node that has not loaded the metadata
   * does not lead any partition.
   */
  private static final int MAX_WAIT_MS = 3_000;

  private static final int CHECK_INTERVAL_MS = 20;

  private final Operations table;
  private final Authorization authorization;
  private final ClientQuotas quotas;
  private final ClientTable clients;
  private final IntPredicate admitsWrite;

  /**
   * @param admitsWrite implements {@link #tryAdmitWrite}
   */
  Dispatcher(
      Operations table,
      Authorization authorization,
      ClientQuotas quotas,
      ClientTable clients,
      IntPredicate admitsWrite) {
    this.table = table;
    this.authorization = authorization;
    this.quotas = quotas;
    this.clients = clients;
    this.admitsWrite = admitsWrite;
  }

  @Override
  public Set<ApiKeys> served() {
    return table.served();
  }

  @Override
  public boolean tryAdmitWrite(int sizeBytes) {
    return admitsWrite.test(sizeBytes);
  }

  @Override
  public long connectionWaitMs(InetAddress from) {
    return quotas.connectionWaitMs(from);
  }

  @Override
  public ClientActivity onConnected(ClientActivity.Source source, Runnable disconnect) {
    return clients.connect(source, disconnect);
  }

  @Override
  public void onFailedLogin(ClientActivity.Source source) {
    clients.onFailedLogin(source);
  }

  @Override
  public void dispatch(Request request, Responder responder) {
    Handler<ApiMessage, ApiMessage> handler = table.handlerOf(request.api()).orElse(null);
    if (handler == null) {
      responder.closeConnection("no handler for " + request.api());
      return;
    }
    Check.that(request.loop() instanceof Loop, "a connection must be owned by an event loop");
    serve(
        request,
        request.api().name(),
        request.version(),
        responder,
        0,
        context -> handler.handle(request.body(), context, new ClientReply(responder, request)));
  }

  @Override
  public void dispatchAdmin(ClientCall.Admin request, Responder.Admin responder) {
    ClientActivity activity = request.signals().activity();
    Consumer<AdminFrame.Response> respond =
        response -> {
          if (response.errorCode() != WireError.NONE.code()) {
            activity.onError(WireError.of(response.errorCode()), AdminFrame.NAME, "");
          }
          responder.respond(response);
        };
    serve(
        request,
        AdminFrame.NAME,
        (short) 0,
        responder,
        0,
        context -> new AdminFrames(table).handle(request.body(), context, respond));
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
    boolean isAvailable = !(request instanceof Request kafka) || table.isAvailable(kafka.api());
    if (access.isPresent() && isAvailable) {
      RequestContext context = context(request, version, host, access.get());
      try {
        handler.accept(context);
      } catch (RuntimeException e) {
        LOG.error("failed to handle {} request; closing the connection", api, e);
        responder.closeConnection("the handler for " + api + " failed: " + ErrorText.of(e));
      }
      context.allowance().countTime();
      if (waitedMs > 0) {
        request.signals().setBacklogged(false);
      }
    } else if (waitedMs < MAX_WAIT_MS
        && !(request instanceof Request it && it.api() == ApiKeys.PRODUCE)) {
      // Otherwise a later offset commit could overtake this one.
      request.signals().setBacklogged(true);
      ((Loop) request.loop())
          .schedule(
              CHECK_INTERVAL_MS,
              () -> serve(request, api, version, responder, waitedMs + CHECK_INTERVAL_MS, handler));
    } else if (access.isPresent()) {
      responder.closeConnection(Operations.STARTING);
    } else {
      responder.closeConnection(
          "cannot authorize "
              + request.principal()
              + " yet because this broker has not reached a majority of the metadata quorum"
              + " since startup");
    }
  }

  private RequestContext context(ClientCall request, short version, String host, Access access) {
    Allowance allowance =
        quotas.of(request.principal(), request.clientId(), request.sizeBytes(), request.signals());
    return new RequestContext(
        RequestContext.Origin.CLIENT,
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
   * Returns a handler that serves requests from other nodes using the same API handlers.
   *
   * @param home the event loop that calls the handlers
   */
  public RpcHandler forNodes(Loop home) {
    return (request, response) -> home.run(() -> handleNodeRequest(request, home, response));
  }

  private void handleNodeRequest(
      ByteBuffer request, Loop home, Consumer<Optional<ByteBuffer>> response) {
    ForwardedRequestCodec.DecodedRequest decoded;
    try {
      decoded = ForwardedRequestCodec.decodeRequest(request.duplicate());
    } catch (RuntimeException e) {
      LOG.warn("failed to parse a request from another broker", e);
      response.accept(Optional.empty());
      return;
    }
    Handler<ApiMessage, ApiMessage> handler = table.handlerOf(decoded.api()).orElse(null);
    var reply = new NodeReply(decoded, response);
    if (handler == null) {
      reply.closeConnection("no handler for " + decoded.api());
      return;
    }
    if (!table.isAvailable(decoded.api())) {
      reply.completeWithoutResponse();
      return;
    }
    var context = RequestContext.ofNode(decoded.version(), home);
    try {
      handler.handle(decoded.body(), context, reply);
    } catch (RuntimeException e) {
      LOG.error("failed to handle {} request from another broker", decoded.api(), e);
      reply.completeWithoutResponse();
    }
  }

  /** Passes the encoded response to a request that did not arrive on a client connection. */
  record NodeReply(
      ForwardedRequestCodec.DecodedRequest decoded, Consumer<Optional<ByteBuffer>> answer)
      implements Reply<ApiMessage> {
    @Override
    public void send(ApiMessage response) {
      answer.accept(Optional.of(ForwardedRequestCodec.response(response, decoded.version())));
    }

    @Override
    public void completeWithoutResponse() {
      answer.accept(Optional.empty());
    }

    @Override
    public void closeConnection(String reason) {
      LOG.warn("not responding to {} request from another broker: {}", decoded.api(), reason);
      completeWithoutResponse();
    }
  }
}
