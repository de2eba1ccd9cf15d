package io.dure.broker;

import io.dure.base.NodeId;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.RequestContext;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PeerRequest.UserKafka;
import io.dure.rpc.TypedRequest;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * An in-process client that sends Kafka requests to any node, including this one. The requests are
 * served by the same handlers as client requests. Calls block until the response arrives.
 * Thread-safe.
 */
public final class NodeClient {
  /**
   * Additional time to wait after the deadline. This node completes every request by its deadline
   * unless it is shutting down.
   */
  private static final long GRACE_MS = 1_000;

  private final Cluster cluster;
  private final Supplier<Operations> operations;

  /**
   * @param operations records the changes that the requests make
   */
  public NodeClient(Cluster cluster, Supplier<Operations> operations) {
    this.operations = operations;
    this.cluster = cluster;
  }

  /**
   * Sends a request with all permissions, without retrying. Returns empty if no response arrives
   * within {@code timeoutMs}, in which case the node may still have executed the request.
   */
  @SuppressWarnings("unchecked") // the codec decodes the body using the same API key
  public <R extends ApiMessage> Optional<R> send(
      NodeId node, ApiKeys api, int version, ApiMessage body, long timeoutMs) {
    Optional<R> response =
        request(node, new PeerRequest.Kafka(encode((short) version, body)), timeoutMs)
            .map(it -> (R) ForwardedRequestCodec.response(api, (short) version, it.body()));
    response.ifPresent(it -> operations.get().record("the broker", body, it));
    return response;
  }

  /** Like {@link #send}, with the permissions and quotas of a console user. */
  public Optional<UserKafka.Response> sendAs(
      UserKafka.User user, NodeId node, short version, ApiMessage body, long timeoutMs) {
    return request(node, new UserKafka(user, encode(version, body)), timeoutMs);
  }

  private static ByteBuffer encode(short version, ApiMessage body) {
    return ForwardedRequestCodec.request(
        ApiKeys.forId(body.apiKey()), version, RequestContext.CONSOLE_CLIENT_ID, body);
  }

  /** Sends a typed request. See {@link #send}. */
  public <R> Optional<R> request(NodeId node, TypedRequest<R> request, long timeoutMs) {
    var response = new CompletableFuture<Optional<R>>();
    cluster
        .requests()
        .request(node, request, cluster.nowMs() + timeoutMs, Runnable::run, response::complete);
    try {
      return response.get(timeoutMs + GRACE_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return Optional.empty(); // this node is shutting down
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted while waiting for a response from a broker", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the request to broker " + node.value() + " failed", e);
    }
  }
}
