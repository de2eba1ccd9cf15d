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
 * Controlled shutdown on SIGTERM and SIGINT. Leadership is first transferred to other brokers, so
 * that clients do not have to wait for failure detection. Then all components are closed in order.
 */
final class Shutdown {
  private static final Logger log = LoggerFactory.getLogger(Shutdown.class);
  private static final long CLOSE_TIMEOUT_MS = 8_000;
  private static final long HAND_OVER_TIMEOUT_MS = 5_000;

  private final Supplier<Optional<Node>> node;
  private final FatalErrors fatalErrors;
  private final List<Runnable> closeActions;

  /**
   * @param node empty while the broker is starting
   * @param closeActions the actions to run, in order, if the node was closed in time
   */
  Shutdown(Supplier<Optional<Node>> node, FatalErrors fatalErrors, List<Runnable> closeActions) {
    this.node = node;
    this.fatalErrors = fatalErrors;
    this.closeActions = List.copyOf(closeActions);
  }

  /**
   * Terminates the process, with status 0 if it was asked to stop and the node was closed in time.
   *
   * @param failure the reason why the broker stops by itself
   */
  void run(Optional<String> failure) {
    handOver();
    fatalErrors.ignore();
    boolean clean = close();
    if (clean) {
      closeActions.forEach(Runnable::run);
    } else {
      log.warn("shutdown did not complete within {} ms", CLOSE_TIMEOUT_MS);
    }
    failure.ifPresent(LogSetup::haltWith);
    LogSetup.halt(clean ? 0 : 1);
  }

  private void handOver() {
    var done = new CountDownLatch(1);
    node.get()
        .filter(here -> here.withdrawal().reason().isEmpty())
        .ifPresentOrElse(
            here -> here.handOver(HAND_OVER_TIMEOUT_MS, done::countDown), done::countDown);
    try {
      if (!done.await(HAND_OVER_TIMEOUT_MS + 1_000, TimeUnit.MILLISECONDS)) {
        log.warn("timed out transferring partition leadership to other brokers");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean close() {
    var closed = new CountDownLatch(1);
    node.get().ifPresentOrElse(here -> here.close(closed::countDown), closed::countDown);
    try {
      return closed.await(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
