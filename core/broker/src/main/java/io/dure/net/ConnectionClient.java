package io.dure.net;

import io.dure.wire.ClientActivity;
import io.dure.wire.ClientSoftware;
import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import java.net.InetSocketAddress;

/**
 * Identifies the client of a connection, and keeps it linked to its row in the table of clients.
 * Confined to the connection's event loop.
 */
final class ConnectionClient {
  private final InetSocketAddress remote;
  private final Runnable disconnect;
  private String principal = Request.ANONYMOUS;

  /** The software in the connection's last ApiVersions request. */
  private ClientSoftware software = ClientSoftware.UNKNOWN;

  private String clientId = "";
  private ClientActivity activity = ClientActivity.NONE;

  /** Whether {@link #activity} belongs to the current principal and software. */
  private boolean isLinked;

  private boolean isClosed;

  /**
   * @param disconnect closes the connection; called on any thread
   */
  ConnectionClient(InetSocketAddress remote, Runnable disconnect) {
    this.remote = remote;
    this.disconnect = disconnect;
  }

  /** Returns the user in Kafka's notation. */
  String principal() {
    return principal;
  }

  void setPrincipal(String sender) {
    isLinked &= sender.equals(principal);
    principal = sender;
  }

  ClientSoftware software() {
    return software;
  }

  void setSoftware(ClientSoftware reported) {
    isLinked &= reported.equals(software);
    software = reported;
  }

  ClientActivity activity() {
    return activity;
  }

  /** Selects the row for a request. Each request has its own client ID, which rarely changes. */
  void link(RequestSink sink, String sentId) {
    String id = ClientActivity.shorten(sentId);
    if (!isClosed && (!isLinked || !id.equals(clientId))) {
      activity.close();
      activity = sink.onConnected(source(principal, id), disconnect);
      clientId = id;
      isLinked = true;
    }
  }

  void close() {
    isClosed = true;
    activity.close();
  }

  ClientActivity.Source source(String user, String id) {
    return new ClientActivity.Source(
        user, id, software, remote.getAddress().getHostAddress(), remote.getPort());
  }
}
