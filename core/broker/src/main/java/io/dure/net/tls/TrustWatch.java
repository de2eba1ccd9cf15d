package io.dure.net.tls;

/**
 * Detects that the certificate of an open connection is no longer trusted because its CA was
 * removed from the truststore. The certificate is verified again only after such a removal, so the
 * check is cheap enough for every request. Confined to the connection's event loop.
 */
public final class TrustWatch {
  /** The reason logged when such a connection is closed. */
  public static final String WITHDRAWN = "the peer's certificate is no longer trusted";

  private final Tls tls;
  private final TlsTransport connection;

  /** Starts at 0, because a removal may have happened during the handshake. */
  private int checkedWithdrawals;

  private boolean withdrawn;

  public TrustWatch(Tls tls, TlsTransport connection) {
    this.tls = tls;
    this.connection = connection;
  }

  /** Returns whether the certificate is still trusted. Once false, it stays false. */
  public boolean verify() {
    int withdrawals = tls.trustRemovals();
    if (withdrawals != checkedWithdrawals) {
      checkedWithdrawals = withdrawals;
      withdrawn = withdrawn || !tls.trusts(connection);
    }
    return !withdrawn;
  }
}
