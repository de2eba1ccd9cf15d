package io.dure.server;

import io.dure.base.Clock;
import io.dure.metadata.BrokerImage;
import io.dure.net.SocketLoop;
import io.dure.runtime.Node;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controlled shutdown on SIGTERM and SIGINT. Leadership is first transferred to other brokers, so
 * that clients do not have to wait for failure detection. Producers without idempotence then get
 * time to leave. Finally, all components are closed in order.
 */
final class Shutdown {
  private static final Logger log = LoggerFactory.getLogger(Shutdown.class);

  /** How long closing may make no progress. Its total time grows with the number of logs. */
  private static final long CLOSE_TIMEOUT_MS = 8_000;

  private static final long PROGRESS_CHECK_MS = 250;
  private static final long HAND_OVER_TIMEOUT_MS = 5_000;

  /** kafka-go never notices a closed connection, but refreshes its metadata every 6 s. */
  private static final long FAREWELL_MS = 6_500;

  /** Without other brokers, the clients only receive their outstanding responses. */
  private static final long LAST_FAREWELL_MS = 1_500;

  private static final long FORWARD_TIMEOUT_MS = 2_000;

  private final Supplier<Optional<Node>> node;
  private final List<SocketLoop> sockets;
  private final Clock clock;
  private final LongSupplier progress;
  private final FatalErrors fatalErrors;
  private final List<Runnable> closeActions;

  /**
   * @param node empty while the broker is starting
   * @param progress grows while the disk completes work
   * @param closeActions the actions to run, in order, if the node was closed in time
   */
  Shutdown(
      Supplier<Optional<Node>> node,
      List<SocketLoop> sockets,
      Clock clock,
      LongSupplier progress,
      FatalErrors fatalErrors,
      List<Runnable> closeActions) {
    this.node = node;
    this.sockets = sockets;
    this.clock = clock;
    this.progress = progress;
    this.fatalErrors = fatalErrors;
    this.closeActions = List.copyOf(closeActions);
  }

  /**
   * Terminates the process, with status 0 if it was asked to stop and the node was closed in time.
   *
   * @param failure the reason why the broker stops by itself
   */
  void run(Optional<String> failure) {
    node.get().filter(here -> here.withdrawal().reason().isEmpty()).ifPresent(this::handOver);
    fatalErrors.ignore();
    boolean clean = close();
    if (clean) {
      closeActions.forEach(Runnable::run);
    } else {
      log.warn("shutdown has made no progress for {} ms", CLOSE_TIMEOUT_MS);
    }
    failure.ifPresent(LogSetup::haltWith);
    LogSetup.halt(clean ? 0 : 1);
  }

  private void handOver(Node here) {
    if (!await(HAND_OVER_TIMEOUT_MS + 1_000, done -> here.handOver(HAND_OVER_TIMEOUT_MS, done))) {
      log.warn("timed out transferring partition leadership to other brokers");
    }
    boolean hasOthers = here.image().brokers().stream().filter(BrokerImage::live).count() > 1;
    long farewellMs = hasOthers ? FAREWELL_MS : LAST_FAREWELL_MS;
    if (!await(
        farewellMs + FORWARD_TIMEOUT_MS,
        done -> Farewell.start(sockets, clock, farewellMs, () -> here.afterForwarded(done)))) {
      log.warn("timed out forwarding batches to the new leaders");
    }
  }

  private boolean close() {
    var closed = new CountDownLatch(1);
    node.get().ifPresentOrElse(here -> here.close(closed::countDown), closed::countDown);
    long seen = progress.getAsLong();
    for (long idleMs = 0; idleMs < CLOSE_TIMEOUT_MS; ) {
      if (await(PROGRESS_CHECK_MS, closed)) {
        return true;
      }
      long now = progress.getAsLong();
      idleMs = now == seen ? idleMs + PROGRESS_CHECK_MS : 0;
      seen = now;
    }
    return false;
  }

  /** Starts a step, and returns whether it has run its callback in time. */
  private static boolean await(long timeoutMs, Consumer<Runnable> step) {
    var done = new CountDownLatch(1);
    step.accept(done::countDown);
    return await(timeoutMs, done);
  }

  private static boolean await(long timeoutMs, CountDownLatch done) {
    try {
      return done.await(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
