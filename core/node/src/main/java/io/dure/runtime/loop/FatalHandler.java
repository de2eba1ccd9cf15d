package io.dure.runtime.loop;

/**
 * Called once when the node cannot continue: a flush or another disk operation has failed, or an
 * invariant is violated. The process must exit without further changes to its data. The other nodes
 * decide the outcome of unacknowledged writes.
 */
public interface FatalHandler {
  void stop(String reason, Throwable cause);
}
