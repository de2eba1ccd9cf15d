package io.dure.broker.request;

/**
 * A durable log of requests that may lose records, and of the clients that sent them. Thread-safe;
 * may block.
 */
public interface Audit {
  /**
   * Writes a line, which is durable when this method returns.
   *
   * @param client the client's principal, client ID and address
   */
  void write(String client, String message);
}
