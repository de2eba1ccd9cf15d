package io.dure.server.console;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Blocks a thread until an event loop has answered a query. For threads of the console; an event
 * loop must never block.
 */
final class LoopQuery {
  private static final long WAIT_MS = 2_000;

  private LoopQuery() {}

  /** Returns the answer; empty if there is none within {@value #WAIT_MS} ms. */
  static <T> Optional<T> ask(Consumer<Consumer<T>> question) {
    var answer = new CompletableFuture<T>();
    question.accept(answer::complete);
    try {
      return Optional.of(answer.get(WAIT_MS, TimeUnit.MILLISECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a loop could not be asked", e);
    }
  }
}
