package io.dure.runtime.peer;

import io.dure.codec.MalformedData;
import io.dure.rpc.RequestCodec;
import io.dure.rpc.TypedRequest;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry of handlers for each type of {@link TypedRequest} received from a node. Thread-safe.
 */
public final class RequestHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(RequestHandlers.class);

  /** Handles the requests of one type. */
  @FunctionalInterface
  public interface Handler<Q, R> {
    /**
     * Handles a request on the metadata loop, and must return quickly. It must call {@code respond}
     * exactly once, at any time and from any thread, with an empty value if this node has no
     * response.
     */
    void handle(Q request, Consumer<Optional<R>> respond);
  }

  private final Map<Class<?>, Handler<?, ?>> handlers = new ConcurrentHashMap<>();

  /**
   * Registers the handler for a type. Until then, requests of that type receive an empty response.
   */
  public <R, Q extends TypedRequest<R>> void register(Class<Q> type, Handler<Q, R> handler) {
    handlers.put(type, handler);
  }

  @SuppressWarnings("unchecked") // register pairs each type with its handler
  public <R> void handle(TypedRequest<R> request, Consumer<Optional<R>> respond) {
    var handler = (Handler<TypedRequest<R>, R>) handlers.get(request.getClass());
    if (handler == null) {
      respond.accept(Optional.empty());
    } else {
      handler.handle(request, respond);
    }
  }

  /** Like {@link #handle}, for an encoded request and response. */
  public void handleEncoded(ByteBuffer bytes, Consumer<Optional<ByteBuffer>> respond) {
    TypedRequest<?> request;
    try {
      request = RequestCodec.decode(bytes);
    } catch (MalformedData e) {
      if (!(e instanceof MalformedData.UnknownType)) {
        LOG.warn("received a malformed request from another broker: {}", e.getMessage());
      }
      respond.accept(Optional.empty());
      return;
    }
    respondEncoded(request, respond);
  }

  private <R> void respondEncoded(TypedRequest<R> request, Consumer<Optional<ByteBuffer>> respond) {
    handle(
        request,
        response -> respond.accept(response.map(it -> RequestCodec.encodeResponse(request, it))));
  }
}
