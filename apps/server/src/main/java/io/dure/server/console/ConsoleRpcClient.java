package io.dure.server.console;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.console.Console;
import io.dure.rpc.AdminRequest.DescribeLagHistory;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.peer.RequestHandlers;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests for this broker's console, and dispatches incoming console requests to it. */
public final class ConsoleRpcClient {
  private static final Logger log = LoggerFactory.getLogger(ConsoleRpcClient.class);

  private static final long REQUEST_TIMEOUT_MS = 2_000;
  private static final int MAX_CONCURRENT = 32;

  private final Executor threads;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);
  private volatile Optional<NodeClient> client = Optional.empty();

  /**
   * @param threads runs the console's handlers, which may block
   */
  public ConsoleRpcClient(Executor threads) {
    this.threads = threads;
  }

  /** Sets the client for requests to other brokers. */
  public void connect(NodeClient nodes) {
    client = Optional.of(nodes);
  }

  /** Returns the client, or empty before {@link #connect} is called. */
  public Optional<NodeClient> client() {
    return client;
  }

  /**
   * Sends a request and blocks for the response. Returns empty on a timeout, or if the broker does
   * not support the request.
   */
  <R> Optional<R> request(NodeId to, TypedRequest<R> request) {
    return client.flatMap(nodes -> nodes.request(to, request, REQUEST_TIMEOUT_MS));
  }

  @SuppressWarnings(
      "unchecked") // the console responds to each request with that request's response type
  public void registerWith(RequestHandlers handlers, Console console) {
    for (Class<?> type : ConsoleRequest.class.getPermittedSubclasses()) {
      register(handlers, (Class<ConsoleRequest<Object>>) type, console::handle);
    }
    register(handlers, DescribeLagHistory.class, it -> Optional.of(console.lagHistory(it)));
  }

  private <R, Q extends TypedRequest<R>> void register(
      RequestHandlers handlers, Class<Q> type, Function<Q, Optional<R>> handler) {
    handlers.register(
        type,
        (request, respond) -> {
          if (permits.tryAcquire()) {
            threads.execute(() -> handle(handler, request, respond));
          } else {
            respond.accept(Optional.empty());
          }
        });
  }

  private <Q, R> void handle(
      Function<Q, Optional<R>> handler, Q request, Consumer<Optional<R>> respond) {
    Optional<R> response = Optional.empty();
    try {
      response = handler.apply(request);
    } catch (RuntimeException e) {
      log.error("failed to handle console request {}", request, e);
    } finally {
      permits.release();
      respond.accept(response);
    }
  }
}
