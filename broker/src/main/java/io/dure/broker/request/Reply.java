package io.dure.broker.request;

import org.apache.kafka.common.protocol.ApiMessage;

/** Completes one request. Exactly one of its methods is called, once, from any thread. */
public interface Reply<R extends ApiMessage> {
  void send(R response);

  /** Completes the request without a response (a produce request with acks=0). */
  void silence();

  /**
   * Closes the connection. For a client that expects no response this is the only way to report an
   * error.
   */
  void hangUp(String reason);
}
