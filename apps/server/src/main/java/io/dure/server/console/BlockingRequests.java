package io.dure.server.console;

import io.dure.broker.request.Denial;
import io.dure.operations.ClusterClient;
import io.dure.wire.WireError;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a bounded number of admin requests that block, each on its own thread. Thread-safe. */
final class BlockingRequests {
  private static final Logger log = LoggerFactory.getLogger(BlockingRequests.class);

  private final String noun;
  private final Executor threads;
  private final Semaphore permits;

  /**
   * @param noun what a request is called in error messages
   * @param maxPending the number that may be in progress; further ones are rejected
   */
  BlockingRequests(String noun, int maxPending, Executor threads) {
    this.noun = noun;
    this.threads = threads;
    this.permits = new Semaphore(maxPending);
  }

  /** Called on an event loop. */
  <R> void run(Supplier<R> work, Consumer<R> done, Consumer<Denial> rejected) {
    if (permits.tryAcquire()) {
      threads.execute(() -> complete(work, done, rejected));
    } else {
      String text = "Too many %ss are in progress on this broker. Try again later.".formatted(noun);
      rejected.accept(new Denial(WireError.THROTTLING_QUOTA_EXCEEDED, text));
    }
  }

  private <R> void complete(Supplier<R> work, Consumer<R> done, Consumer<Denial> rejected) {
    R response;
    try {
      response = work.get();
    } catch (ClusterClient.Rejected e) {
      rejected.accept(new Denial(WireError.REQUEST_TIMED_OUT, String.valueOf(e.getMessage())));
      return;
    } catch (RuntimeException e) {
      log.error("the {} failed", noun, e);
      String text = "The %s failed; see the broker's log.".formatted(noun);
      rejected.accept(new Denial(WireError.UNKNOWN_SERVER_ERROR, text));
      return;
    } finally {
      permits.release();
    }
    done.accept(response);
  }
}
