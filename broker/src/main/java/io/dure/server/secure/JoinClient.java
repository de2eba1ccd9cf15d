package io.dure.server.secure;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.pki.Authorities;
import io.dure.pki.FingerprintTrust;
import io.dure.pki.JoinToken;
import io.dure.wire.JoinRequest;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the cluster's certificate authorities from a member, for a new node with a join token. The
 * token goes to nodes of the cluster that made it only. Confined to the main thread; blocks.
 */
final class JoinClient {
  private static final Logger log = LoggerFactory.getLogger(JoinClient.class);
  private static final int CONNECT_MS = 1_500;
  private static final int ANSWER_MS = 10_000;
  private static final int RETRY_MS = 200;
  private static final int LOGGED_EVERY = 50;
  private static final int MAX_ANSWER_BYTES = 1 << 16;

  private final JoinToken token;
  private final List<Endpoint> members;

  /**
   * @param members addresses of members; others among them do no harm
   */
  JoinClient(JoinToken token, List<Endpoint> members) {
    this.token = token;
    this.members = members;
  }

  /**
   * Asks the members in turn until one has answered. Waits without limit, as other new nodes do for
   * their members.
   */
  Authorities fetch() throws ConfigException, GeneralSecurityException, InterruptedException {
    SSLSocketFactory tls = FingerprintTrust.sockets(token);
    for (int round = 0; ; round++) {
      for (Endpoint member : members) {
        try {
          return Authorities.read(ask(member, tls));
        } catch (IOException e) {
          if (FingerprintTrust.isUnknownAuthority(e)) {
            throw new ConfigException(
                ("the node at %s does not belong to the cluster that made this join token; make one on a node of its cluster ("
                        + DURE
                        + " token), or name another address with --join")
                    .formatted(member));
          }
          if (round % LOGGED_EVERY == 0) {
            log.info("{} does not let this node in yet: {}", member, e.toString());
          }
        }
      }
      Thread.sleep(RETRY_MS);
    }
  }

  private String ask(Endpoint member, SSLSocketFactory tls) throws IOException, ConfigException {
    try (var plain = new Socket()) {
      plain.connect(new InetSocketAddress(member.host(), member.port()), CONNECT_MS);
      plain.setSoTimeout(ANSWER_MS);
      try (var socket = (SSLSocket) tls.createSocket(plain, member.host(), member.port(), true)) {
        socket.startHandshake();
        socket.getOutputStream().write(JoinRequest.requestFrame(token.text()).array());
        return switch (JoinRequest.readAnswer(receive(socket))) {
          case JoinRequest.Answer.Accepted(String authority) -> authority;
          case JoinRequest.Answer.Undecided _ ->
              throw new IOException(
                  "it cannot check the token without a controller; its log has the remedy");
          case JoinRequest.Answer.Refused _ ->
              throw new ConfigException(
                  ("the node at %s does not take join token %s, which ends at %s and may have been revoked or used up (that node's log has the reason); make another on a node of the cluster: "
                          + DURE
                          + " token")
                      .formatted(member, token.id(), token.end()));
        };
      }
    }
  }

  private static ByteBuffer receive(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    int bytes = in.readInt();
    if ((bytes != 0 && bytes < Integer.BYTES) || bytes > MAX_ANSWER_BYTES) {
      throw new IOException("an answer of " + bytes + " bytes");
    }
    var body = new byte[bytes];
    in.readFully(body);
    return ByteBuffer.wrap(body);
  }
}
