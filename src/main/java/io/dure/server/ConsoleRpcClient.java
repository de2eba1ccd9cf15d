package io.dure.server;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.rpc.PeerRequest.ConsoleQuery;
import io.dure.runtime.peer.RequestHandlers;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends questions of this broker's console to the consoles of other brokers, and has their
 * questions answered.
 */
final class ConsoleRpcClient {
  private static final Logger log = LoggerFactory.getLogger(ConsoleRpcClient.class);

  private static final long ANSWER_WITHIN_MS = 2_000;
  private static final int MAX_CONCURRENT = 32;

  private final Executor threads;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);
  private volatile Optional<NodeClient> client = Optional.empty();

  /**
   * @param threads run the console's answers, which may block
   */
  ConsoleRpcClient(Executor threads) {
    this.threads = threads;
  }

  /** Sets the client for requests to other brokers. */
  void connect(NodeClient nodes) {
    client = Optional.of(nodes);
  }

  /** Empty until {@link #connect}. */
  Optional<NodeClient> client() {
    return client;
  }

  /**
   * Returns the answer; empty if there is none in time, or the broker does not know such questions.
   * Blocks.
   */
  Optional<String> ask(NodeId to, String question) {
    return client
        .flatMap(nodes -> nodes.request(to, new ConsoleQuery(question), ANSWER_WITHIN_MS))
        .map(ConsoleQuery.Response::text);
  }

  void registerWith(RequestHandlers handlers, UnaryOperator<String> console) {
    handlers.register(
        ConsoleQuery.class,
        (request, respond) -> {
          if (permits.tryAcquire()) {
            threads.execute(() -> answer(console, request.query(), respond));
          } else {
            respond.accept(Optional.empty());
          }
        });
  }

  private void answer(
      UnaryOperator<String> console,
      String question,
      Consumer<Optional<ConsoleQuery.Response>> answer) {
    Optional<ConsoleQuery.Response> text = Optional.empty();
    try {
      text = Optional.of(new ConsoleQuery.Response(console.apply(question)));
    } catch (RuntimeException e) {
      log.error("another console's question failed: {}", question, e);
    } finally {
      permits.release();
      answer.accept(text);
    }
  }
}
