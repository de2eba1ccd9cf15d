package io.dure.net.peer;

import java.io.IOException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * Messages that explain why this broker and a running peer do not accept each other's credentials.
 */
public final class PeerRejections {
  /** The peer closed the connection after a successful TLS handshake or SASL authentication. */
  public static final String NOT_A_BROKER =
      "the peer does not accept this broker; see the peer's log for the reason. Check that"
          + " the address is its inter-broker or controller listener, that it trusts this"
          + " broker's certificate for clientAuth or has the same inter-broker username, and, if"
          + " ACLs are enabled, that its super.users contains this broker's principal";

  /**
   * The peer closed the connection during authentication, which it does until it has loaded all
   * users.
   */
  public static final String LOGIN_CLOSED =
      "the peer closed the connection during authentication; every broker needs the same"
          + " username and password in its sasl.jaas.config";

  /** A running server closed the connection after the first bytes. */
  public static final String OTHER_PROTOCOL =
      "a server is running at this address, but it closes the connection immediately. Check"
          + " that it is a Dure broker, that the address is its inter-broker or controller"
          + " listener, that the listener uses the same security protocol on both brokers, and,"
          + " if ACLs are used with PLAINTEXT, that its super.users contains User:ANONYMOUS";

  /** A connection that is closed later than this may have been waiting in a proxy. */
  public static final int IMMEDIATE_CLOSE_MS = 1_000;

  /** The JDK reports a mismatch of the host name only in the text of its exception. */
  private static final Pattern OTHER_NAME =
      Pattern.compile("No (subject alternative (DNS )?names?|name) matching");

  private PeerRejections() {}

  /** Returns whether TLS itself failed, rather than the underlying connection. */
  public static boolean isRejection(SSLException e) {
    Throwable cause = e.getCause();
    boolean broken = cause instanceof IOException && !(cause instanceof SSLException);
    return !broken && !String.valueOf(e.getMessage()).contains("terminated the handshake");
  }

  /** Returns whether the certificate is trusted, but not valid for the host name. */
  static boolean isOtherName(SSLException e) {
    return OTHER_NAME.matcher(String.valueOf(e.getMessage())).find();
  }

  /** Returns the cause of a failed handshake and how to fix it. */
  public static String ofHandshake(SSLException e) {
    if (isOtherName(e)) {
      return ("the TLS handshake failed: %s Either the name still resolves to the address of another"
              + " broker, or the certificate is not valid for the advertised host name (see"
              + " ssl.endpoint.identification.algorithm)")
          .formatted(String.valueOf(e.getMessage()).replaceFirst("\\.?$", "."));
    }
    return ("the TLS handshake failed: %s. Each broker's ssl.truststore must contain the CA of"
            + " the other brokers, and each certificate must be valid for serverAuth, clientAuth"
            + " and the advertised host name (see ssl.endpoint.identification.algorithm)")
        .formatted(e.getMessage());
  }
}
