package io.dure.server;

import io.dure.runtime.Node;
import io.dure.runtime.loop.FatalHandler;
import io.dure.runtime.stall.Withdrawal;
import io.dure.text.ErrorText;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that watches the event loops and the flushes. While the node is withdrawn, it
 * disconnects the clients, which would otherwise wait for their request timeouts. It performs no
 * file I/O and waits for no other thread.
 */
final class Watchdog implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Watchdog.class);

  /** Leaves a peer enough time for a handshake, before which it counts as a client. */
  private static final int CHECKS_PER_DISCONNECT = 5;

  private final Runnable disconnectClients;
  private final FatalHandler fatal;
  private volatile boolean closed;

  Watchdog(Runnable disconnectClients, FatalHandler fatal) {
    this.disconnectClients = disconnectClients;
    this.fatal = fatal;
  }

  void start(Node node) {
    Thread.ofPlatform()
        .name("watchdog")
        .daemon(true)
        .uncaughtExceptionHandler(
            (_, e) -> fatal.stop("the watchdog failed: " + ErrorText.of(e), e))
        .start(() -> watch(node));
  }

  private void watch(Node node) {
    long withdrawnChecks = 0;
    while (pause()) {
      node.checkForStalls();
      Optional<String> reason = node.withdrawal().reason();
      if (reason.isPresent()) {
        if (withdrawnChecks == 0) {
          log.warn(
              "{}. The other brokers take over its partitions. Check the disk and the load",
              reason.get());
        }
        if (withdrawnChecks++ % CHECKS_PER_DISCONNECT == 0) {
          disconnectClients.run();
        }
      } else if (withdrawnChecks > 0) {
        withdrawnChecks = 0;
        log.info("this broker returns to the cluster");
      }
    }
  }

  private boolean pause() {
    try {
      Thread.sleep(Withdrawal.CHECK_MS);
      return !closed;
    } catch (InterruptedException e) {
      return false;
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
