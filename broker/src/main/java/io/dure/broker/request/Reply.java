package io.dure.broker.request;

import org.apache.kafka.common.protocol.ApiMessage;

/** Completes a request. Exactly one of the methods must be called, once, from any thread. */
public interface Reply<R extends ApiMessage> {
  void send(R response);

  /** Completes the request without a response (a produce request with acks=0). */
  void completeWithoutResponse();

  /**
   * Closes the connection. This is the only way to report an error to a client that expects no
   * response.
   */
  void closeConnection(String reason);
}
