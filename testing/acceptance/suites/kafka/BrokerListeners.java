package org.apache.kafka.common.test;

import java.util.Map;

/** The listeners of a test's brokers, and the principals that its clients have on them. */
public interface BrokerListeners {
  /** A single listener without authentication. */
  BrokerListeners OPEN = new BrokerListeners() {};

  /** Returns additional settings for the broker that listens on the given port. */
  default Map<String, String> settings(int port) {
    return Map.of();
  }

  /** Returns the settings of a superuser Admin client, excluding the address. */
  default Map<String, Object> administrator() {
    return Map.of();
  }

  /**
   * Returns the port that is advertised to clients.
   *
   * @param port the port on which the broker listens
   * @param listener the listener name; empty for the superuser listener
   */
  default int port(int port, String listener) {
    return port;
  }
}
