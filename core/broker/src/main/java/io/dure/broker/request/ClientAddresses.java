package io.dure.broker.request;

import io.dure.base.Endpoint;
import io.dure.metadata.BrokerImage;
import java.util.Optional;

/** The broker addresses advertised to clients. Thread-safe. */
public interface ClientAddresses {
  /**
   * Returns the address of {@code broker} on the listener through which a client reached this node
   * at {@code arrivedAt}. Returns empty if the broker has no such listener or this node has not
   * been in contact with it since startup, in which case clients retry.
   */
  Optional<Endpoint> of(BrokerImage broker, Endpoint arrivedAt);
}
