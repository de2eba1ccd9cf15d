package io.dure.broker.request;

import java.util.List;

/** A durable log of changes, and of the clients that requested them. Thread-safe; may block. */
public interface Audit {
  /**
   * Writes one line for each message. The lines are durable when this method returns.
   *
   * @param client the client's principal, client ID and address
   */
  void writeAll(String client, List<String> messages);

  /** Writes one line; see {@link #writeAll}. */
  default void write(String client, String message) {
    writeAll(client, List.of(message));
  }
}
