package io.dure.wire;

import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends the response to one request. May be called from any thread; exactly one of its methods must
 * be called, once. Responses on a connection are sent in request order, regardless of the order in
 * which they are completed. If the connection is closed, the response is dropped.
 */
public interface Responder {
  /** Encodes the response in the request's version on the calling thread, and sends it. */
  void respond(ApiMessage response);

  /** Completes a request that gets no response (a produce request with acks=0). */
  void completeWithoutResponse();

  /**
   * Logs the reason and closes the connection after the responses to earlier requests have been
   * sent.
   */
  void closeConnection(String reason);

  /** The responder for an admin API request. */
  interface Admin extends Responder {
    void respond(AdminFrame.Response response);
  }
}
