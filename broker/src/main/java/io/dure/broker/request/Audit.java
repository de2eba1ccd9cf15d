package io.dure.broker.request;

/**
 * Durable log of requests that may lose records, with the client of each. Callable from any thread;
 * may block.
 */
public interface Audit {
  /**
   * Writes one line, which is durable on return.
   *
   * @param who the client's principal, id and address
   */
  void note(String who, String what);
}
