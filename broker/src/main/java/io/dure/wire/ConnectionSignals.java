package io.dure.wire;

/**
 * Events of a client's connection during and after a request, and its pauses. Owned by the event
 * loop of the connection; everything passed to it runs there.
 */
public interface ConnectionSignals {
  /** For requests without a connection of their own: it has no events. */
  ConnectionSignals NONE =
      new ConnectionSignals() {
        @Override
        public void whenEnded(String name, Runnable then) {}

        @Override
        public void whenAwaited(Runnable then) {}

        @Override
        public long pause(long ms) {
          return 0;
        }

        @Override
        public void leave() {}
      };

  /**
   * Runs {@code then} once when the connection is closed by either side, or at once if it already
   * is. Replaces what was registered under the same name. A connection keeps only the last few
   * names, so correctness must not depend on this call.
   */
  void whenEnded(String name, Runnable then);

  /**
   * Runs {@code then} at most once, when the client gains nothing from a delayed answer: it has
   * sent another request, which waits for this one, or has closed the connection.
   */
  void whenAwaited(Runnable then);

  /**
   * Takes no further request from the connection for this time. Requests that have been read,
   * wholly or in part, are still served, so that they take no memory while they wait. Returns by
   * how many milliseconds that lengthens a pause.
   */
  long pause(long ms);

  /**
   * Closes the connection when the answers that were given so far are sent. A client asks for the
   * cluster's metadata where it is connected, and would otherwise ask this node for ever.
   */
  void leave();
}
