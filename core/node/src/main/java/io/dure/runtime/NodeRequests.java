package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.codec.MalformedData;
import io.dure.rpc.RequestCodec;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.BrokerRequests;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes the requests of this node, passes them to the clients on the metadata loop, and decodes
 * the responses.
 */
record NodeRequests(Loop metadataLoop, BrokerRpcClient brokers, ControllerRpcClient controller)
    implements BrokerRequests {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRequests.class);

  @Override
  public <R> void request(
      NodeId to,
      TypedRequest<R> request,
      long deadlineMs,
      Executor caller,
      Consumer<Optional<R>> done,
      Runnable lost) {
    ByteBuffer bytes = RequestCodec.encode(request);
    metadataLoop.run(
        () -> brokers.add(to, bytes, deadlineMs, caller, decoding(request, done, lost), lost));
  }

  @Override
  public <R> void requestController(
      TypedRequest<R> request, long deadlineMs, Executor caller, Consumer<Optional<R>> done) {
    ByteBuffer bytes = RequestCodec.encode(request);
    Runnable lost = () -> done.accept(Optional.empty());
    metadataLoop.run(
        () -> controller.add(bytes, deadlineMs, caller, decoding(request, done, lost)));
  }

  /**
   * Wraps a callback with response decoding. A response that cannot be decoded is treated as lost.
   */
  private static <R> Consumer<Optional<ByteBuffer>> decoding(
      TypedRequest<R> request, Consumer<Optional<R>> done, Runnable lost) {
    return bytes -> {
      Optional<R> response;
      try {
        response = bytes.map(present -> RequestCodec.decodeResponse(request, present));
      } catch (MalformedData e) {
        LOG.warn(
            "received a malformed response to {}: {}",
            request.getClass().getSimpleName(),
            e.getMessage());
        lost.run();
        return;
      }
      done.accept(response);
    };
  }
}
