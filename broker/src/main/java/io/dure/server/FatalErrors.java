package io.dure.server;

import io.dure.base.DiskException;
import io.dure.runtime.loop.FatalHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts the process, with status 1, at the first error that this broker cannot go on after. Safe
 * for all threads.
 */
final class FatalErrors implements FatalHandler {
  private static final Logger log = LoggerFactory.getLogger(FatalErrors.class);

  private volatile boolean ignored;

  @Override
  public void stop(String reason, Throwable cause) {
    if (ignored) {
      return;
    }
    if (cause instanceof DiskException) {
      log.error("this node stops: {}", reason); // the disk is at fault: a stack trace adds nothing
      log.debug("where it was noticed", cause);
    } else {
      log.error("this node stops: {}", reason, cause);
    }
    Runtime.getRuntime().halt(1);
  }

  /** Ignores errors from now on: while the node is closed, tasks may fail that still use a part. */
  void ignore() {
    ignored = true;
  }
}
