package io.dure.broker;

import io.dure.broker.operation.Operations;
import io.dure.runtime.peer.RequestHandlers;

/**
 * A feature that is built on the broker's handlers. The server knows it only through this class.
 */
public interface BrokerFeature {
  /** Adds the feature's Kafka APIs, admin requests and peer requests, before the node starts. */
  void register(Operations table, RequestHandlers peers);

  /** Starts the feature's background work. */
  void start();

  /** Called after each change of the metadata, on any thread. */
  default void onImage() {}

  /** Releases the feature's connections without waiting. Called on any thread. */
  default void close() {}
}
