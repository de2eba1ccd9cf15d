package io.dure.wire;

import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends the answer to one request. Callable from any thread; exactly one of its methods must be
 * called, once. The answers on a connection are sent in the order of its requests, in whatever
 * order they are given here. If the connection is closed, the answer is dropped.
 */
public interface Responder {
  /** Encodes the response in the version of the request, on the caller's thread, and sends it. */
  void answer(ApiMessage response);

  /** Completes a request that gets no response (a produce request with acks=0). */
  void answerNothing();

  /**
   * Logs the reason and closes the connection, after the answers to earlier requests have been
   * sent.
   */
  void hangUp(String reason);

  /** The responder of a request of the admin API. */
  interface Admin extends Responder {
    void answer(AdminFrame.Response response);
  }
}
