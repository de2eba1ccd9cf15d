package io.dure.cli.client;

import io.dure.wire.KafkaExchange;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.Node;

/**
 * The brokers in one broker's response to a Metadata request. A client library connects to these
 * addresses at once, and does not show them if they are wrong.
 *
 * @param brokers those that are not fenced
 */
public record RawMetadata(String cluster, List<Member> brokers, Optional<Integer> controller) {
  private static final int ANSWER_MS = 3_000;

  public record Member(int id, String address) {}

  /** Asks the broker at an address; requests no topics. */
  public static RawMetadata from(InetSocketAddress address, ClientSockets sockets)
      throws IOException {
    try (Socket plain = ClientSockets.connectPlain(address, ANSWER_MS);
        Socket socket = sockets.secure(plain, address)) {
      sockets.logIn(socket);
      KafkaExchange.Metadata metadata = new KafkaExchange(socket, "").metadata();
      return new RawMetadata(
          metadata.clusterId(),
          metadata.brokers().stream().map(it -> new Member(it.id(), address(it))).toList(),
          metadata.controller());
    } catch (EOFException e) {
      if (!sockets.logsIn() && !SaslLogin.mechanisms(address, sockets).isEmpty()) {
        throw new LoginRequiredException();
      }
      throw e;
    }
  }

  /** The port answers only who has logged in, and this client does not. */
  static final class LoginRequiredException extends SaslException {
    private static final long serialVersionUID = 1L;

    LoginRequiredException() {
      super("it wants a login");
    }
  }

  public static String address(Node node) {
    return (node.host().indexOf(':') < 0 ? node.host() : "[" + node.host() + "]")
        + ":"
        + node.port();
  }
}
