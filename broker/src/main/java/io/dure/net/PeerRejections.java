package io.dure.net;

import java.io.IOException;
import javax.net.ssl.SSLException;

/** Explains why a running peer and this node do not accept each other's credentials. */
public final class PeerRejections {
  /** The peer closed the connection after a successful TLS handshake or login. */
  public static final String NOT_A_BROKER =
      "it does not accept this node as a broker, and its log has the reason. Check that this is its"
          + " inter-broker or controller listener, that it trusts this node's certificate for"
          + " clientAuth or has the same inter-broker username, and, with ACLs, that its super.users"
          + " has this node's principal";

  /** The peer closed the connection during the login, as it does before it knows all users. */
  public static final String LOGIN_CLOSED =
      "it closes the connection during the login; every broker needs the same username and password"
          + " in its sasl.jaas.config";

  /** A running server closed the connection at its first bytes. */
  public static final String OTHER_PROTOCOL =
      "a server is running there, but it closes this node's connection at once. Check that it is a"
          + " Dure node, that this is its inter-broker or controller listener, that the listener has"
          + " the same security protocol on both nodes, and, with ACLs and PLAINTEXT, that its"
          + " super.users has User:ANONYMOUS";

  /** A connection that is closed later than this may have been waiting in a proxy. */
  public static final int AT_ONCE_MS = 1_000;

  private PeerRejections() {}

  /** Whether TLS itself failed, and not the connection below it. */
  public static boolean isRejection(SSLException e) {
    Throwable cause = e.getCause();
    boolean broken = cause instanceof IOException && !(cause instanceof SSLException);
    return !broken && !String.valueOf(e.getMessage()).contains("terminated the handshake");
  }

  /** The cause of a failed handshake, with the remedy. */
  public static String ofHandshake(SSLException e) {
    return ("the TLS handshake failed: %s. Each node's ssl.truststore must have the CA of the other"
            + " nodes, and each certificate must be valid for serverAuth, clientAuth and the"
            + " advertised host name (see ssl.endpoint.identification.algorithm)")
        .formatted(e.getMessage());
  }
}
