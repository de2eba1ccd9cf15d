package io.dure.wire;

/**
 * Exposes the events of a client connection during and after a request, and allows pausing it.
 * Owned by the connection's event loop; all callbacks run on that loop.
 */
public interface ConnectionSignals {
  /** An instance that has no events, for requests that have no dedicated connection. */
  ConnectionSignals NONE =
      new ConnectionSignals() {
        @Override
        public void whenClosed(String name, Runnable then) {}

        @Override
        public void whenAwaited(Runnable then) {}

        @Override
        public long pause(long ms) {
          return ms;
        }

        @Override
        public void closeAfterResponses() {}

        @Override
        public boolean tryPromptRefresh(long failureMs) {
          return false;
        }
      };

  /**
   * Runs {@code then} once when either side closes the connection, or immediately if it is already
   * closed. Replaces any callback registered under the same name. A connection keeps only the last
   * few names, so correctness must not depend on this callback.
   */
  void whenClosed(String name, Runnable then);

  /** Returns the counters of the client that sent the connection's latest request. */
  default ClientActivity activity() {
    return ClientActivity.NONE;
  }

  /** Raises the time for which the connection may be idle to at least {@code ms}. */
  default void allowIdle(long ms) {}

  /**
   * Runs {@code then} at most once, when delaying the response no longer benefits the client: it
   * has sent another request that is blocked behind this one, or has closed the connection.
   */
  void whenAwaited(Runnable then);

  /**
   * Stops reading new requests from the connection for the given time. Requests that have been
   * fully or partly read are still served, so that they do not hold memory while they wait. Returns
   * the number of milliseconds by which the pause was extended.
   */
  long pause(long ms);

  /**
   * Sets whether the started requests are delayed, so that the connection must not start further
   * ones, which would hold memory or overtake them. Ending this state may start them at once.
   */
  default void setBacklogged(boolean backlogged) {}

  /** Starts no further request of the connection until the returned action has run. */
  default Runnable holdLaterRequests() {
    return () -> {};
  }

  /**
   * Records that the client writes batches without a producer ID, so that a broker that stops or is
   * drained must let it leave first.
   */
  default void onUnsequencedWrite(boolean isAcknowledged) {}

  /** Returns the throttle time with which a produce response makes room to end the connection. */
  default int requestedPauseMs() {
    return 0;
  }

  /**
   * Closes the connection once the responses completed so far have been sent. A client requests
   * cluster metadata over its existing connections, and would otherwise keep querying this node
   * indefinitely.
   */
  void closeAfterResponses();

  /**
   * Records that the client is prompted to refresh its metadata because of a failure at the given
   * monotonic time. Returns false if it has already been prompted on this connection for that
   * failure or a later one.
   */
  boolean tryPromptRefresh(long failureMs);
}
