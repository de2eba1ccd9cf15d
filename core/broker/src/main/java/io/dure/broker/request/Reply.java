package io.dure.broker.request;

import java.util.function.Consumer;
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

  /** Returns a reply that passes the response to {@code sender}, which must complete this one. */
  default Reply<R> onSend(Consumer<R> sender) {
    Reply<R> outer = this;
    return new Reply<>() {
      @Override
      public void send(R response) {
        sender.accept(response);
      }

      @Override
      public void completeWithoutResponse() {
        outer.completeWithoutResponse();
      }

      @Override
      public void closeConnection(String reason) {
        outer.closeConnection(reason);
      }
    };
  }
}
