package io.dure.server.console;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Blocks a thread until an event loop has responded to a query. For console threads only; an event
 * loop must never block.
 */
final class LoopQuery {
  private static final long TIMEOUT_MS = 2_000;

  private LoopQuery() {}

  /**
   * Returns the result of the query, or empty if it does not arrive within {@value #TIMEOUT_MS} ms.
   */
  static <T> Optional<T> run(Consumer<Consumer<T>> request) {
    var response = new CompletableFuture<T>();
    request.accept(response::complete);
    try {
      return Optional.of(response.get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the event loop query failed", e);
    }
  }
}
