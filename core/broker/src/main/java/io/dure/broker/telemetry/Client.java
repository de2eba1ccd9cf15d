package io.dure.broker.telemetry;

import io.dure.broker.telemetry.Subscriptions.ClientSubscription;
import io.dure.wire.WireError;

/**
 * The subscription and rate limit of a client. Confined to the home loop.
 *
 * <p>A request that arrives too early is rejected. After the client has received its subscription,
 * its first push may arrive at any time, since clients add random jitter to it. Later pushes may
 * arrive up to a tenth of the interval early, because clocks and network delays vary and a rejected
 * push is lost. A client that was instructed to refetch its subscription may do so immediately.
 */
final class Client {
  private static final int MIN_INTERVAL_TENTHS = 9;

  private final String name;
  private final String software;
  private String address;
  private ClientSubscription subscription;
  private long subscriptionRequestedMs = Long.MIN_VALUE / 2;
  private long pushedMs = Long.MIN_VALUE / 2;
  private boolean subscribedSincePush;
  private boolean mayRefetch;
  private boolean terminated;
  private boolean hasReported;

  Client(ClientIdentity clientIdentity, ClientSubscription subscription) {
    this.name = ClientMetricsStore.truncate(clientIdentity.clientId());
    this.software =
        ClientMetricsStore.truncate(
            clientIdentity.software().name() + " " + clientIdentity.software().version());
    this.address = clientIdentity.address();
    this.subscription = subscription;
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

  ClientSubscription subscription() {
    return subscription;
  }

  /** Sets the current subscription. If it has changed, the client may fetch it immediately. */
  void updateSubscription(ClientSubscription now, ClientIdentity clientIdentity) {
    address = clientIdentity.address();
    if (!now.equals(subscription)) {
      subscription = now;
      mayRefetch = true;
    }
  }

  long lastSeenMs() {
    return Math.max(subscriptionRequestedMs, pushedMs);
  }

  /** Records a subscription request. Returns NONE if it is allowed now, or the error otherwise. */
  WireError onSubscriptionRequest(long nowMs) {
    boolean due = nowMs - lastSeenMs() >= minIntervalMs();
    if (!due && !mayRefetch) {
      return WireError.THROTTLING_QUOTA_EXCEEDED;
    }
    subscriptionRequestedMs = nowMs;
    subscribedSincePush = true;
    mayRefetch = false;
    return WireError.NONE;
  }

  /**
   * Records a push. Returns NONE if it is allowed now, or the error otherwise. The final push of a
   * terminating client may arrive early.
   */
  WireError push(boolean isLast, long nowMs) {
    if (terminated) {
      return WireError.INVALID_REQUEST;
    }
    mayRefetch = false;
    boolean due = subscribedSincePush || nowMs - pushedMs >= minIntervalMs();
    if (!due && !isLast) {
      return WireError.THROTTLING_QUOTA_EXCEEDED;
    }
    pushedMs = nowMs;
    subscribedSincePush = false;
    return WireError.NONE;
  }

  /**
   * Allows the client to refetch its subscription immediately, as required by the error that it
   * receives.
   */
  void allowRefetch() {
    mayRefetch = true;
  }

  void terminate() {
    terminated = true;
  }

  /** Records that the client has reported metrics. Returns true only on the first call. */
  boolean markReported() {
    boolean first = !hasReported;
    hasReported = true;
    return first;
  }

  private long minIntervalMs() {
    return subscription.intervalMs() * (long) MIN_INTERVAL_TENTHS / 10;
  }
}
