package io.dure.runtime.peer;

import io.dure.rpc.PeerRequest;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** Handles Kafka requests from other nodes. Implemented by the {@code broker} package. */
public interface RpcHandler {
  /** Like {@link RequestHandlers.Handler#handle}, for raw request bytes and a response body. */
  void handle(ByteBuffer request, Consumer<Optional<ByteBuffer>> response);

  /** Registers this object as the handler for {@link PeerRequest.Kafka}. */
  default void registerWith(RequestHandlers handlers) {
    handlers.register(
        PeerRequest.Kafka.class,
        (kafka, respond) ->
            handle(
                kafka.request(),
                body -> respond.accept(body.map(PeerRequest.Kafka.Response::new))));
  }
}
