package io.dure.wire;

import java.net.InetAddress;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Receives the requests from all connections. The network layer calls it on the connection's event
 * loop.
 */
public interface RequestSink {
  /**
   * Starts handling a request and returns without blocking; blocking work runs on other threads.
   * The response may be sent during the call or later.
   */
  void dispatch(Request request, Responder responder);

  /** Like {@link #dispatch}, but for the admin API. */
  default void dispatchAdmin(ClientCall.Admin request, Responder.Admin responder) {
    responder.closeConnection("no handler for " + AdminFrame.NAME);
  }

  /**
   * Returns the APIs that have a handler. Only these are advertised; a request for any other API
   * closes the connection.
   */
  Set<ApiKeys> served();

  /**
   * Adds a connection to the table of clients.
   *
   * @param disconnect closes the connection; called on any thread
   */
  default ClientActivity onConnected(ClientActivity.Source source, Runnable disconnect) {
    return ClientActivity.NONE;
  }

  default void onFailedLogin(ClientActivity.Source source) {}

  /** Returns whether the disk has time for a produce request now, and counts the request if so. */
  default boolean tryAdmitWrite(int sizeBytes) {
    return true;
  }

  /**
   * Records a new client connection. Returns the number of milliseconds for which its first request
   * is throttled because this address exceeds its connection rate quota.
   */
  default long connectionWaitMs(InetAddress from) {
    return 0;
  }
}
