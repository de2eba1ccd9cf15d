package io.dure.server.secure;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.pki.FingerprintTrust;
import io.dure.pki.JoinToken;
import io.dure.pki.TrustedCas;
import io.dure.text.ErrorText;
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
 * Fetches the cluster's CAs from a member, for a new node with a join token. The token is sent only
 * to nodes of the cluster that created it. Confined to the main thread. Calls block.
 */
final class JoinClient {
  private static final Logger log = LoggerFactory.getLogger(JoinClient.class);
  private static final int CONNECT_TIMEOUT_MS = 1_500;
  private static final int RESPONSE_TIMEOUT_MS = 10_000;
  private static final int RETRY_MS = 200;
  private static final int LOG_EVERY_ROUNDS = 50;
  private static final int MAX_RESPONSE_BYTES = 1 << 16;

  private final JoinToken token;
  private final List<Endpoint> members;

  /**
   * @param members the addresses of members; addresses of non-members are harmless
   */
  JoinClient(JoinToken token, List<Endpoint> members) {
    this.token = token;
    this.members = members;
  }

  /**
   * Tries the members in turn until one responds. Like any other new node, it waits indefinitely.
   */
  TrustedCas fetch() throws ConfigException, GeneralSecurityException, InterruptedException {
    SSLSocketFactory tls = FingerprintTrust.sockets(token);
    for (int round = 0; ; round++) {
      for (Endpoint member : members) {
        try {
          return TrustedCas.read(request(member, tls));
        } catch (IOException e) {
          if (FingerprintTrust.isUnknownCa(e)) {
            throw new ConfigException(
                ("the broker at %s does not belong to the cluster that created this join"
                        + " token; create a token on a broker of that cluster ("
                        + DURE
                        + " token), or specify another address with --join")
                    .formatted(member));
          }
          if (round % LOG_EVERY_ROUNDS == 0) {
            log.info("cannot join through {} yet: {}", member, ErrorText.of(e));
          }
        }
      }
      Thread.sleep(RETRY_MS);
    }
  }

  private String request(Endpoint member, SSLSocketFactory tls)
      throws IOException, ConfigException {
    try (var plain = new Socket()) {
      plain.connect(new InetSocketAddress(member.host(), member.port()), CONNECT_TIMEOUT_MS);
      plain.setSoTimeout(RESPONSE_TIMEOUT_MS);
      try (var socket = (SSLSocket) tls.createSocket(plain, member.host(), member.port(), true)) {
        socket.startHandshake();
        socket.getOutputStream().write(JoinRequest.requestFrame(token.text()).array());
        return switch (JoinRequest.readResponse(receive(socket))) {
          case JoinRequest.Response.Accepted(String authority) -> authority;
          case JoinRequest.Response.Undecided _ ->
              throw new IOException(
                  "that broker cannot verify the token without a controller; see its log for"
                      + " a solution");
          case JoinRequest.Response.Rejected _ ->
              throw new ConfigException(
                  ("the broker at %s rejected join token %s (expiry time %s); it may have"
                          + " expired, been revoked or been used up, and that broker's log has the"
                          + " reason. Create a new token on a broker of the cluster: "
                          + DURE
                          + " token")
                      .formatted(member, token.id(), token.expiry()));
        };
      }
    }
  }

  private static ByteBuffer receive(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    int bytes = in.readInt();
    if ((bytes != 0 && bytes < Integer.BYTES) || bytes > MAX_RESPONSE_BYTES) {
      throw new IOException("invalid response size of " + bytes + " bytes");
    }
    var body = new byte[bytes];
    in.readFully(body);
    return ByteBuffer.wrap(body);
  }
}
