package io.dure.broker.request;

import io.dure.base.Endpoint;
import io.dure.metadata.Access;
import io.dure.runtime.loop.Loop;
import io.dure.security.Author;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;
import java.util.Optional;

/**
 * The metadata of a request, taken from its header and its connection.
 *
 * @param origin the kind of sender
 * @param version the API version, which is one of the advertised versions
 * @param clientId the client ID from the request header; empty if the client did not send one
 * @param clientHost the client's IP address as text; empty for a request from another node
 * @param clientPort the client's port
 * @param principal the client's principal in Kafka's notation: {@code User:NAME}, or {@code
 *     User:ANONYMOUS} if unauthenticated
 * @param access the client's permissions
 * @param allowance the client's remaining quota
 * @param software the name and version of the client software, from ApiVersions
 * @param arrivedAt the address at which the client reached this node; has an empty host for a
 *     request from another node
 * @param signals reports connection events, such as a disconnect
 * @param loop the event loop that owns the connection
 */
public record RequestContext(
    Origin origin,
    short version,
    String clientId,
    String clientHost,
    int clientPort,
    String principal,
    Access access,
    Allowance allowance,
    ClientSoftware software,
    Endpoint arrivedAt,
    ConnectionSignals signals,
    Loop loop) {
  /** The client ID of console users, which also selects their quotas. */
  public static final String CONSOLE_CLIENT_ID = "dure-console";

  /** The ways in which a request can arrive. */
  public enum Origin {
    CLIENT,
    /** The web console of any broker, on behalf of its user. */
    CONSOLE,
    /** The schema registry's HTTP listener on this broker, on behalf of its user. */
    REGISTRY,
    /** A node of the cluster, on its own behalf. */
    NODE
  }

  /**
   * A placeholder for the local address of a request without a connection. It never appears in a
   * response.
   */
  private static final Endpoint NO_ENDPOINT = new Endpoint("", 0);

  /** Returns the context for a request from another node of the cluster. */
  public static RequestContext ofNode(short version, Loop home) {
    return new RequestContext(
        Origin.NODE,
        version,
        "",
        "",
        0,
        Request.ANONYMOUS,
        Access.ALL,
        Allowance.UNLIMITED,
        ClientSoftware.UNKNOWN,
        NO_ENDPOINT,
        ConnectionSignals.NONE,
        home);
  }

  /**
   * Returns the context for a request that a user has sent over HTTP.
   *
   * @param host empty if the console requires no login
   */
  public static RequestContext ofUser(
      Origin origin,
      short version,
      String principal,
      String host,
      Access access,
      Allowance allowance,
      Loop home) {
    return new RequestContext(
        origin,
        version,
        CONSOLE_CLIENT_ID,
        host,
        0,
        principal,
        access,
        allowance,
        ClientSoftware.UNKNOWN,
        NO_ENDPOINT,
        ConnectionSignals.NONE,
        home);
  }

  /** Returns the context for a request of another API that is made on the client's behalf. */
  public RequestContext withVersion(short other) {
    return new RequestContext(
        origin,
        other,
        clientId,
        clientHost,
        clientPort,
        principal,
        access,
        allowance,
        software,
        arrivedAt,
        signals,
        loop);
  }

  /** Returns the client as the audit log names it. */
  public String actor() {
    return switch (origin) {
      case CONSOLE -> consoleActor(principal, clientHost);
      case REGISTRY -> "%s, registry at %s".formatted(principal, clientHost);
      case CLIENT, NODE -> "%s, %s at %s:%d".formatted(principal, clientId, clientHost, clientPort);
    };
  }

  /** Returns a console user as the audit log names it. */
  private static String consoleActor(String principal, String host) {
    return host.isEmpty()
        ? "console without login"
        : "%s, console at %s".formatted(principal, host);
  }

  /** Returns the client, or empty for a request that no user has sent. */
  public Optional<Author> author() {
    return clientHost.isEmpty() ? Optional.empty() : Optional.of(new Author(principal, clientHost));
  }

  public boolean isFromNode() {
    return origin == Origin.NODE;
  }
}
