package io.dure.wire;

import io.dure.base.Endpoint;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One decoded request, with what is known about its sender.
 *
 * @param body an instance of the request class of {@code api}; its buffers (a producer's batches)
 *     belong to it and are never reused
 * @param clientId the client id that the client has sent; empty if none
 * @param remote the client's address
 * @param arrivedAt the address of this node that the client used
 * @param principal the sender in Kafka's notation; {@link #ANONYMOUS} without authentication
 * @param software the client's program, as it was named on this connection
 * @param signals events of the client's connection
 * @param loop the event loop that owns the connection
 * @param sizeBytes size of the whole frame
 */
public record Request(
    ApiKeys api,
    short version,
    ApiMessage body,
    String clientId,
    InetSocketAddress remote,
    Endpoint arrivedAt,
    String principal,
    ClientSoftware software,
    ConnectionSignals signals,
    Executor loop,
    int sizeBytes)
    implements ClientCall {
  /** The principal of clients without authentication. */
  public static final String ANONYMOUS = "User:ANONYMOUS";
}
