package io.dure.server;

import io.dure.runtime.Node;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of the process on SIGTERM and SIGINT: other brokers take over the leaderships first, so
 * that clients need not wait until the absence of this broker is noticed; then everything is closed
 * in order.
 */
final class Shutdown {
  private static final Logger log = LoggerFactory.getLogger(Shutdown.class);
  private static final long CLOSE_WITHIN_MS = 8_000;
  private static final long HAND_OVER_WITHIN_MS = 5_000;

  private final Supplier<Optional<Node>> node;
  private final FatalErrors fatalErrors;
  private final List<Runnable> closings;

  /**
   * @param node empty while the broker is starting
   * @param closings run in this order once the node is closed
   */
  Shutdown(Supplier<Optional<Node>> node, FatalErrors fatalErrors, List<Runnable> closings) {
    this.node = node;
    this.fatalErrors = fatalErrors;
    this.closings = List.copyOf(closings);
  }

  /** Ends the process, with status 0 if the node was closed in time. */
  void run() {
    handOver();
    fatalErrors.ignore();
    boolean clean = close();
    closings.forEach(Runnable::run);
    if (!clean) {
      log.warn("not everything could be closed within {} ms", CLOSE_WITHIN_MS);
    }
    Runtime.getRuntime().halt(clean ? 0 : 1);
  }

  private void handOver() {
    var done = new CountDownLatch(1);
    node.get()
        .ifPresentOrElse(
            here -> here.handOver(HAND_OVER_WITHIN_MS, done::countDown), done::countDown);
    try {
      if (!done.await(HAND_OVER_WITHIN_MS + 1_000, TimeUnit.MILLISECONDS)) {
        log.warn("the leaderships of this node were not handed over in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean close() {
    var closed = new CountDownLatch(1);
    node.get().ifPresentOrElse(here -> here.close(closed::countDown), closed::countDown);
    try {
      return closed.await(CLOSE_WITHIN_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
