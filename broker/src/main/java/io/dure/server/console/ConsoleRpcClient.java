package io.dure.server.console;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.console.Console;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.peer.RequestHandlers;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the requests of this broker's console, and passes requests of all consoles to it. */
public final class ConsoleRpcClient {
  private static final Logger log = LoggerFactory.getLogger(ConsoleRpcClient.class);

  private static final long ANSWER_WITHIN_MS = 2_000;
  private static final int MAX_CONCURRENT = 32;

  private final Executor threads;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);
  private volatile Optional<NodeClient> client = Optional.empty();

  /**
   * @param threads run the console's handlers, which may block
   */
  public ConsoleRpcClient(Executor threads) {
    this.threads = threads;
  }

  /** Sets the client for requests to other brokers. */
  public void connect(NodeClient nodes) {
    client = Optional.of(nodes);
  }

  /** Empty until {@link #connect}. */
  public Optional<NodeClient> client() {
    return client;
  }

  /** Blocks. Empty if there is no response in time, or the broker does not know the request. */
  <R> Optional<R> request(NodeId to, TypedRequest<R> request) {
    return client.flatMap(nodes -> nodes.request(to, request, ANSWER_WITHIN_MS));
  }

  @SuppressWarnings("unchecked") // the console handles every request with its own response type
  public void registerWith(RequestHandlers handlers, Console console) {
    for (Class<?> type : ConsoleRequest.class.getPermittedSubclasses()) {
      handlers.register(
          (Class<ConsoleRequest<Object>>) type,
          (request, respond) -> {
            if (permits.tryAcquire()) {
              threads.execute(() -> handle(console, request, respond));
            } else {
              respond.accept(Optional.empty());
            }
          });
    }
  }

  private <R> void handle(
      Console console, ConsoleRequest<R> request, Consumer<Optional<R>> respond) {
    Optional<R> response = Optional.empty();
    try {
      response = console.handle(request);
    } catch (RuntimeException e) {
      log.error("a console's request failed: {}", request, e);
    } finally {
      permits.release();
      respond.accept(response);
    }
  }
}
