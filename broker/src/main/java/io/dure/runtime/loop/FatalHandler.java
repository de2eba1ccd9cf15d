package io.dure.runtime.loop;

/**
 * Called once when the node cannot go on: a flush has failed, the disk refuses something, or an
 * invariant is broken. The process must end without changing its data any further. The other nodes
 * decide about what was not acknowledged.
 */
public interface FatalHandler {
  void stop(String reason, Throwable cause);
}
