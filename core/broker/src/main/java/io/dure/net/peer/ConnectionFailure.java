package io.dure.net.peer;

/**
 * The reason why a {@link PeerConnection} has closed.
 *
 * @param reason the cause and, if known, the remedy
 */
record ConnectionFailure(Kind kind, String reason) {
  enum Kind {
    /** No process listens at the address. */
    REFUSED,
    /** See {@link PeerEvents#onClosedImmediately}. */
    CLOSED_IMMEDIATELY,
    /** The server's certificate is for another host name. */
    OTHER_NAME,
    /** One side does not accept the other's certificate or principal. */
    NOT_TRUSTED,
    /** The server has rejected this broker's SASL credentials. */
    LOGIN_REJECTED,
    /** The server uses another version of the handshake. */
    OTHER_VERSION,
    /** The open connection was dead; see {@link io.dure.link.Silence}. */
    SILENT,
    OTHER
  }
}
