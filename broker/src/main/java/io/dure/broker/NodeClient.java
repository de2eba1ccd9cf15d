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
import java.util.Set;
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
   * The APIs that a console user may send to a broker of an earlier release. Their handlers check
   * all permissions before they find that this broker is not the leader or the coordinator.
   */
  private static final Set<ApiKeys> AUTHORIZED_ANYWHERE =
      Set.of(
          ApiKeys.PRODUCE,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.DELETE_RECORDS,
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.DELETE_GROUPS);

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
    return sendAsNode("the broker", node, (short) version, body, timeoutMs)
        .map(bytes -> (R) ForwardedRequestCodec.response(api, (short) version, bytes));
  }

  /**
   * Like {@link #send}, with the permissions and quotas of a console user. A broker of release
   * e10bb8d3 cannot apply those, so this broker's handler must accept the request first.
   */
  public Optional<UserKafka.Response> sendAs(
      UserKafka.User user, NodeId node, short version, ApiMessage body, long timeoutMs) {
    var request = new UserKafka(user, encode(version, body));
    Optional<Optional<UserKafka.Response>> response = exchange(node, request, timeoutMs);
    boolean isUnsupported = response.filter(Optional::isEmpty).isPresent();
    if (!isUnsupported || !AUTHORIZED_ANYWHERE.contains(ApiKeys.forId(body.apiKey()))) {
      return response.flatMap(it -> it);
    }
    String actor = RequestContext.consoleActor(user.principal(), user.host());
    return request(cluster.self(), request, timeoutMs)
        .flatMap(local ->
            local instanceof UserKafka.Handled
                ? sendAsNode(actor, node, version, body, timeoutMs).map(UserKafka.Handled::new)
                : Optional.of(local));
  }

  private Optional<ByteBuffer> sendAsNode(
      String actor, NodeId node, short version, ApiMessage body, long timeoutMs) {
    Optional<ByteBuffer> response =
        request(node, new PeerRequest.Kafka(encode(version, body)), timeoutMs)
            .map(PeerRequest.Kafka.Response::body);
    ApiKeys api = ApiKeys.forId(body.apiKey());
    response.ifPresent(it ->
        operations
            .get()
            .record(actor, body, ForwardedRequestCodec.response(api, version, it.duplicate())));
    return response;
  }

  private static ByteBuffer encode(short version, ApiMessage body) {
    return ForwardedRequestCodec.request(
        ApiKeys.forId(body.apiKey()), version, RequestContext.CONSOLE_CLIENT_ID, body);
  }

  /** Sends a typed request. See {@link #send}. */
  public <R> Optional<R> request(NodeId node, TypedRequest<R> request, long timeoutMs) {
    return exchange(node, request, timeoutMs).flatMap(it -> it);
  }

  /** Returns empty if the response is lost. The response is empty if the node has no handler. */
  private <R> Optional<Optional<R>> exchange(NodeId node, TypedRequest<R> request, long timeoutMs) {
    var response = new CompletableFuture<Optional<Optional<R>>>();
    cluster
        .requests()
        .request(
            node,
            request,
            cluster.nowMs() + timeoutMs,
            Runnable::run,
            it -> response.complete(Optional.of(it)),
            () -> response.complete(Optional.empty()));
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
