package io.dure.wire;

import java.net.InetAddress;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Receives the requests of all connections. The network calls it on the connection's event loop.
 */
public interface RequestSink {
  /**
   * Starts one request and returns without blocking; blocking work runs on other threads. The
   * answer may be given during the call or later.
   */
  void dispatch(Request request, Responder responder);

  /** As {@link #dispatch}, for the admin API. */
  default void dispatchAdmin(ClientCall.Admin request, Responder.Admin responder) {
    responder.hangUp("no handler for " + AdminFrame.NAME);
  }

  /**
   * The APIs that have a handler. Only these are announced; a request for another one closes its
   * connection.
   */
  Set<ApiKeys> served();

  /**
   * Counts a new connection of a client. Returns how many milliseconds its first request has to
   * wait, because clients at this address connect more often than they may.
   */
  default long connectionWaitMs(InetAddress from) {
    return 0;
  }
}
