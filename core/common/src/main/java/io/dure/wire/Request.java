package io.dure.wire;

import io.dure.base.Endpoint;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A decoded request, with information about its sender.
 *
 * @param body an instance of the request class for {@code api}; it owns its buffers (a producer's
 *     batches), which are never reused
 * @param clientId the client ID that the client sent, or an empty string
 * @param remote the client's address
 * @param arrivedAt the address of this node to which the client connected
 * @param principal the sender in Kafka's notation, or {@link #ANONYMOUS} if unauthenticated
 * @param software the client software reported on this connection
 * @param signals the events of the client's connection
 * @param loop the event loop that owns the connection
 * @param sizeBytes the size of the whole frame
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
  /** The principal of unauthenticated clients. */
  public static final String ANONYMOUS = "User:ANONYMOUS";
}
