package io.dure.broker;

import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.TypedRequest;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Client for code inside this process that sends Kafka requests to any node, including this one.
 * The nodes serve them with the same handlers as client requests. Calls block until the response
 * arrives. Thread-safe.
 */
public final class NodeClient {
  /** The client id of these requests, and of the console's users for their quotas. */
  public static final String CLIENT_ID = "dure-console";

  /**
   * Extra wait after the deadline. This node completes every request by its deadline unless it is
   * stopping.
   */
  private static final long GRACE_MS = 1_000;

  private final Cluster cluster;

  public NodeClient(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Sends a request once. Empty if no response came within {@code timeoutMs}; the node may have
   * executed the request all the same.
   */
  @SuppressWarnings("unchecked") // the codec makes the body from the same API key
  public <R extends ApiMessage> Optional<R> ask(
      NodeId node, ApiKeys api, int version, ApiMessage body, long timeoutMs) {
    ByteBuffer request = ForwardedRequestCodec.request(api, (short) version, CLIENT_ID, body);
    return request(node, new PeerRequest.Kafka(request), timeoutMs)
        .map(it -> (R) ForwardedRequestCodec.response(api, (short) version, it.body()));
  }

  /** As {@link #ask}, for a typed request. */
  public <R> Optional<R> request(NodeId node, TypedRequest<R> request, long timeoutMs) {
    var answer = new CompletableFuture<Optional<R>>();
    cluster
        .requests()
        .request(node, request, cluster.nowMs() + timeoutMs, Runnable::run, answer::complete);
    try {
      return answer.get(timeoutMs + GRACE_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return Optional.empty(); // this node is stopping
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted while a node was asked", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("asking node " + node.value() + " failed", e);
    }
  }
}
