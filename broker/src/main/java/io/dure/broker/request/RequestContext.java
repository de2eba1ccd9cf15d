package io.dure.broker.request;

import io.dure.base.Endpoint;
import io.dure.runtime.loop.Loop;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;

/**
 * Metadata of a request: its header and its connection.
 *
 * @param version API version, one of those announced
 * @param clientId client id from the request header; empty if the client sent none
 * @param clientHost the client's IP address, as text; empty for a request of another node
 * @param clientPort the client's port
 * @param principal who the client is, in Kafka's notation: {@code User:NAME}, and {@code
 *     User:ANONYMOUS} without authentication
 * @param access what the client may do
 * @param allowance how much it may still use
 * @param software name and version of the client software, from ApiVersions
 * @param arrivedAt address at which the client reached this node; without a host for a request of
 *     another node
 * @param signals notifies of changes of the connection, such as its end
 * @param loop the event loop that owns the connection
 */
public record RequestContext(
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
  /**
   * Stands for the address at which a request of another node arrived; it appears in no response.
   */
  private static final Endpoint NOWHERE = new Endpoint("", 0);

  /** The context of a request that another node of the cluster sent. */
  public static RequestContext ofNode(short version, Loop home) {
    return new RequestContext(
        version,
        "",
        "",
        0,
        Request.ANONYMOUS,
        Access.ALL,
        Allowance.UNLIMITED,
        ClientSoftware.UNKNOWN,
        NOWHERE,
        ConnectionSignals.NONE,
        home);
  }

  public boolean isOfNode() {
    return clientHost.isEmpty();
  }
}
