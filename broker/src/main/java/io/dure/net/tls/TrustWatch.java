package io.dure.net.tls;

/**
 * Detects that the certificate of an open connection has lost its trust, because its CA was removed
 * from the trust store. The certificate is verified again only after such a removal, so the check
 * is cheap enough for every request. Confined to the connection's event loop.
 */
public final class TrustWatch {
  /** The reason for closing such a connection, for the log. */
  public static final String WITHDRAWN = "its certificate is no longer trusted";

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
    int withdrawals = tls.withdrawals();
    if (withdrawals != checkedWithdrawals) {
      checkedWithdrawals = withdrawals;
      withdrawn = withdrawn || !tls.trusts(connection);
    }
    return !withdrawn;
  }
}
