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
  /**
   * The time after which a connection that has only logged in gets a row. The Java client tells its
   * software in the first request after its login, and a broker sends its hello then.
   */
  static final long SILENT_MS = 1_000;

  private final InetSocketAddress remote;
  private final Runnable disconnect;
  private String principal = Request.ANONYMOUS;

  /** The software in the connection's last ApiVersions request. */
  private ClientSoftware software = ClientSoftware.UNKNOWN;

  private String clientId = "";
  private int passwordId;
  private ClientActivity activity = ClientActivity.NONE;

  /** Whether {@link #activity} belongs to the current values. */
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

  void setPasswordId(int id) {
    isLinked &= id == passwordId;
    passwordId = id;
  }

  ClientSoftware software() {
    return software;
  }

  void setSoftware(ClientSoftware reported) {
    isLinked &= reported.equals(software);
    software = reported;
  }

  void setClientId(String sentId) {
    String id = ClientActivity.shorten(sentId);
    isLinked &= id.equals(clientId);
    clientId = id;
  }

  void linkIfAuthenticated(RequestSink sink) {
    if (!principal.equals(Request.ANONYMOUS)) {
      link(sink, clientId);
    }
  }

  ClientActivity activity() {
    return activity;
  }

  /** Selects the row for a request. Each request has its own client ID, which rarely changes. */
  void link(RequestSink sink, String sentId) {
    setClientId(sentId);
    if (!isClosed && !isLinked) {
      activity.close();
      activity = sink.onConnected(source(principal, clientId), disconnect);
      activity.onLogin(passwordId);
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
