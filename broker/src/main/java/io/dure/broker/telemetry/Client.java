package io.dure.broker.telemetry;

import io.dure.broker.telemetry.Subscriptions.Wanted;
import io.dure.wire.WireError;

/**
 * Rate limit and subscription of one client. Confined to the home loop.
 *
 * <p>A request that comes too early is refused. After the client has received its subscription, its
 * first push may come at any time, since clients spread their first pushes randomly. Later pushes
 * may come a tenth of the interval early, as clocks and networks are not exact and a refused push
 * is lost. If the client was told to fetch its subscription again, it may do so at once.
 */
final class Client {
  private static final int TENTHS = 9;

  private final String name;
  private final String software;
  private String address;
  private Wanted wanted;
  private long askedMs = Long.MIN_VALUE / 2;
  private long pushedMs = Long.MIN_VALUE / 2;
  private boolean askedSincePush;
  private boolean mayAskAgain;
  private boolean left;
  private boolean told;

  Client(ClientIdentity clientIdentity, Wanted wanted) {
    this.name = ClientMetricsStore.shortened(clientIdentity.clientId());
    this.software =
        ClientMetricsStore.shortened(
            clientIdentity.software().name() + " " + clientIdentity.software().version());
    this.address = clientIdentity.address();
    this.wanted = wanted;
  }

  String name() {
    return name;
  }

  String software() {
    return software;
  }

  String address() {
    return address;
  }

  Wanted wanted() {
    return wanted;
  }

  /** Sets the current subscription. If it has changed, the client may fetch it at once. */
  void want(Wanted now, ClientIdentity clientIdentity) {
    address = clientIdentity.address();
    if (!now.equals(wanted)) {
      wanted = now;
      mayAskAgain = true;
    }
  }

  long lastSeenMs() {
    return Math.max(askedMs, pushedMs);
  }

  /** Checks whether the client may fetch its subscription now; NONE if so. */
  WireError ask(long nowMs) {
    boolean due = nowMs - lastSeenMs() >= patienceMs();
    if (!due && !mayAskAgain) {
      return WireError.THROTTLING_QUOTA_EXCEEDED;
    }
    askedMs = nowMs;
    askedSincePush = true;
    mayAskAgain = false;
    return WireError.NONE;
  }

  /**
   * Checks whether the client may push now; NONE if so. The last push of a client that closes may
   * come early.
   */
  WireError push(boolean isLast, long nowMs) {
    if (left) {
      return WireError.INVALID_REQUEST;
    }
    mayAskAgain = false;
    boolean due = askedSincePush || nowMs - pushedMs >= patienceMs();
    if (!due && !isLast) {
      return WireError.THROTTLING_QUOTA_EXCEEDED;
    }
    pushedMs = nowMs;
    askedSincePush = false;
    return WireError.NONE;
  }

  /**
   * Lets the client fetch its subscription at once, as the error that it receives tells it to do
   * so.
   */
  void isToAskAgain() {
    mayAskAgain = true;
  }

  void leave() {
    left = true;
  }

  /** True at the first call only. */
  boolean tellsForTheFirstTime() {
    boolean first = !told;
    told = true;
    return first;
  }

  private long patienceMs() {
    return wanted.intervalMs() * (long) TENTHS / 10;
  }
}
