package org.apache.kafka.common.test;

import java.util.Map;

/** The listeners of the brokers of a test, and which users its clients are there. */
public interface BrokerListeners {
  /** One listener without logins. */
  BrokerListeners OPEN = new BrokerListeners() {};

  /** Further settings of the broker that listens at this port. */
  default Map<String, String> settings(int port) {
    return Map.of();
  }

  /** What an Admin client needs to do everything, besides an address. */
  default Map<String, Object> administrator() {
    return Map.of();
  }

  /**
   * Returns the port that clients are told.
   *
   * @param port at which the broker listens
   * @param listener its name; empty for the one by which everything is allowed
   */
  default int port(int port, String listener) {
    return port;
  }
}
