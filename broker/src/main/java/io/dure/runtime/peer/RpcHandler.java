package io.dure.runtime.peer;

import io.dure.rpc.PeerRequest;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** Handles the Kafka requests of other nodes. The package {@code broker} implements it. */
public interface RpcHandler {
  /** As {@link RequestHandlers.Handler#handle}, with a request's bytes and a response's body. */
  void handle(ByteBuffer request, Consumer<Optional<ByteBuffer>> answer);

  /** Makes this the handler of {@link PeerRequest.Kafka}. */
  default void registerWith(RequestHandlers handlers) {
    handlers.register(
        PeerRequest.Kafka.class,
        (kafka, respond) ->
            handle(
                kafka.request(),
                body -> respond.accept(body.map(PeerRequest.Kafka.Response::new))));
  }
}
