package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.model.MirrorSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The connections from this broker to a mirror's source cluster, as an ordinary client.
 * Thread-safe.
 *
 * <p>A link connects on demand, authenticates, negotiates API versions and obeys the source's
 * throttle times. If it expects a cluster ID, it verifies the ID on each new connection before it
 * sends a request.
 */
public interface SourceLink extends AutoCloseable {
  /** Opens links. */
  @FunctionalInterface
  interface Factory {
    /** Returns immediately. Invalid settings cause every request to fail. */
    SourceLink open(MirrorSource source, Optional<String> clusterId);
  }

  /** The purpose of a connection. A waiting fetch would delay other requests on its connection. */
  enum Channel {
    METADATA,
    COPY,
    VERIFY
  }

  /**
   * A request, which is sent in the highest version of the range that the source supports.
   *
   * @param body returns the request for a version; may be called on any thread
   * @param timeoutMs the time limit, including the time to connect
   */
  record Call(
      ApiKeys api, int minVersion, int maxVersion, IntFunction<ApiMessage> body, int timeoutMs) {}

  /** A response. Its record batches are writable, and belong to the receiver. */
  record Response(short version, ApiMessage body) {}

  /** Sends a request once. {@code done} runs exactly once on {@code caller}, and never inline. */
  void send(
      Endpoint broker,
      Channel channel,
      Call call,
      Executor caller,
      Consumer<SourceResult<Response>> done);

  /** Returns the size of the largest response that the link can receive. */
  default int maxResponseBytes() {
    return Integer.MAX_VALUE;
  }

  /** Closes the connections without blocking. Pending requests fail. */
  @Override
  void close();
}
