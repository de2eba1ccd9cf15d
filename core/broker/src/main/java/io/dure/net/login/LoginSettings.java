package io.dure.net.login;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The SASL settings of a listener.
 *
 * @param mechanisms the enabled mechanisms ({@code sasl.enabled.mechanisms})
 * @param jaas the users and passwords of each mechanism that has any, in Kafka's format ({@code
 *     sasl.jaas.config})
 * @param tokens the token validation settings ({@code sasl.oauthbearer.…}); empty unless {@link
 *     Mechanism#OAUTHBEARER} is enabled
 * @param interBrokerMechanism the inter-broker mechanism ({@code
 *     sasl.mechanism.inter.broker.protocol}); if empty, the first mechanism whose {@code jaas} has
 *     a username
 * @param maxSessionMs the time after which a client must re-authenticate, or 0 for never ({@code
 *     connections.max.reauth.ms})
 * @param maxFrameBytes the maximum request size before authentication ({@code
 *     sasl.server.max.receive.size})
 * @param failureDelayMs the delay before responding to a failed authentication ({@code
 *     connection.failed.authentication.delay.ms})
 */
public record LoginSettings(
    List<Mechanism> mechanisms,
    Map<Mechanism, String> jaas,
    Map<String, String> tokens,
    Optional<Mechanism> interBrokerMechanism,
    long maxSessionMs,
    int maxFrameBytes,
    long failureDelayMs) {
  public LoginSettings {
    mechanisms = List.copyOf(mechanisms);
    jaas = Map.copyOf(jaas);
    tokens = Map.copyOf(tokens);
  }

  /** Omits users and passwords. */
  @Override
  public String toString() {
    return "LoginSettings(" + mechanisms + ")";
  }
}
