package io.dure.broker.request;

import io.dure.base.Endpoint;
import io.dure.metadata.BrokerImage;
import java.util.Optional;

/** The addresses at which clients reach the brokers. Callable from any thread. */
public interface ClientAddresses {
  /** Every broker has one address, for all clients. */
  ClientAddresses ONE_EACH = (broker, _) -> Optional.of(broker.endpoint());

  /**
   * The address of {@code broker} for a client that reached this node at {@code arrivedAt}: that of
   * the same listener. Empty if the broker has no such listener, or this node has not met it since
   * its own start; clients ask again then.
   */
  Optional<Endpoint> of(BrokerImage broker, Endpoint arrivedAt);
}
