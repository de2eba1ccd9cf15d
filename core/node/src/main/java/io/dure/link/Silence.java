package io.dure.link;

/**
 * Decides when an open connection to a peer is dead. TCP would retransmit for about 15 minutes if a
 * firewall has forgotten the connection or the peer's machine has disappeared. The sender therefore
 * sends data at every check, and the receiver confirms that data has arrived.
 *
 * <p>The silence is counted in checks, so that a pause of this process counts as only one of them.
 *
 * <p>The receiver confirms only what has arrived, because an unconditional byte would hide a path
 * that loses only large packets. It closes a connection after 30 s without data, because the
 * sender's close may be lost.
 */
public final class Silence {
  /** The interval between checks. */
  public static final long CHECK_MS = 1_000;

  private static final int MAX_UNCONFIRMED_CHECKS = 3;

  /** The longest silence of a connection that remains open, if this process does not pause. */
  public static final long MAX_MS = (MAX_UNCONFIRMED_CHECKS + 1) * CHECK_MS;

  private int unconfirmedChecks;

  public void onConfirmation() {
    unconfirmedChecks = 0;
  }

  /** Counts a check, and returns whether the connection must be closed. */
  public boolean check() {
    return ++unconfirmedChecks > MAX_UNCONFIRMED_CHECKS;
  }
}
