package io.dure.cli.client;

import io.dure.client.KafkaExchange;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.Node;

/**
 * The brokers in a single broker's Metadata response. Client libraries connect to these addresses
 * immediately and do not report them if they are wrong.
 *
 * @param brokers the unfenced brokers
 */
public record RawMetadata(String cluster, List<Member> brokers, Optional<Integer> controller) {
  private static final int RESPONSE_TIMEOUT_MS = 3_000;

  public record Member(int id, String address) {}

  /** Fetches metadata, without topics, from the broker at the given address. */
  public static RawMetadata from(InetSocketAddress address, ClientSockets sockets)
      throws IOException {
    return from(address, sockets, RESPONSE_TIMEOUT_MS);
  }

  public static RawMetadata from(InetSocketAddress address, ClientSockets sockets, int timeoutMs)
      throws IOException {
    try (KafkaExchange connection = sockets.open(address, timeoutMs)) {
      KafkaExchange.Metadata metadata = connection.metadata();
      return new RawMetadata(
          metadata.clusterId(),
          metadata.brokers().stream().map(it -> new Member(it.id(), address(it))).toList(),
          metadata.controller());
    } catch (EOFException e) {
      if (!sockets.usesSasl() && !saslMechanisms(address, sockets).isEmpty()) {
        throw new AuthenticationRequiredException();
      }
      throw e;
    }
  }

  /** Returns the brokers including the fenced ones, if the broker at the address can list them. */
  List<Member> registered(InetSocketAddress address, ClientSockets sockets) {
    try (KafkaExchange connection = sockets.open(address, RESPONSE_TIMEOUT_MS)) {
      return connection.registeredBrokers().stream()
          .map(it -> new Member(it.id(), address(it)))
          .toList();
    } catch (IOException e) {
      return brokers;
    }
  }

  /**
   * Returns the mechanisms enabled on a listener, or an empty list if it does not use SASL.
   *
   * @param sockets must not use SASL
   */
  public static List<String> saslMechanisms(InetSocketAddress address, ClientSockets sockets)
      throws IOException {
    try (KafkaExchange connection = sockets.open(address, RESPONSE_TIMEOUT_MS)) {
      return connection.saslMechanisms();
    }
  }

  /**
   * Thrown if the listener requires SASL authentication but the client is not configured for it.
   */
  static final class AuthenticationRequiredException extends SaslException {
    private static final long serialVersionUID = 1L;

    AuthenticationRequiredException() {
      super("authentication is required");
    }
  }

  public static String address(Node node) {
    return (node.host().indexOf(':') < 0 ? node.host() : "[" + node.host() + "]")
        + ":"
        + node.port();
  }
}
