package io.dure.net.login;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How clients log in at one listener.
 *
 * @param mechanisms the mechanisms that are allowed ({@code sasl.enabled.mechanisms})
 * @param jaas users and passwords as Kafka's settings have them ({@code sasl.jaas.config}), for
 *     each mechanism that has some
 * @param tokens how tokens are checked, as Kafka's settings {@code sasl.oauthbearer.…}; empty
 *     without {@link Mechanism#OAUTHBEARER}
 * @param betweenBrokers the mechanism by which brokers log in at each other ({@code
 *     sasl.mechanism.inter.broker.protocol}); empty: the first whose {@code jaas} has a username
 * @param maxSessionMs after this time a client has to log in again; 0: never ({@code
 *     connections.max.reauth.ms})
 * @param maxFrameBytes size of the largest request before the login ({@code
 *     sasl.server.max.receive.size})
 * @param failureDelayMs time after which a failed login is answered ({@code
 *     connection.failed.authentication.delay.ms})
 */
public record LoginSettings(
    List<Mechanism> mechanisms,
    Map<Mechanism, String> jaas,
    Map<String, String> tokens,
    Optional<Mechanism> betweenBrokers,
    long maxSessionMs,
    int maxFrameBytes,
    long failureDelayMs) {
  public LoginSettings {
    mechanisms = List.copyOf(mechanisms);
    jaas = Map.copyOf(jaas);
    tokens = Map.copyOf(tokens);
  }

  /** Does not show users and passwords. */
  @Override
  public String toString() {
    return "LoginSettings(" + mechanisms + ")";
  }
}
