package io.dure.operations;

import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.rpc.ConsoleRequest;
import io.dure.rpc.ConsoleRequest.Rendered;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.TypedRequest;
import io.dure.text.JsonWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Sends requests to several brokers in parallel. Brokers that do not respond in time are omitted.
 */
public final class PeerConsoles {
  private PeerConsoles() {}

  /** Sends a request to all live nodes. Blocks. */
  public static <R> SortedMap<NodeId, R> all(NodeView nodeView, TypedRequest<R> request) {
    return all(nodeView, _ -> request);
  }

  /**
   * Sends a request like {@link #all(NodeView, TypedRequest)}, for requests that contain the target
   * node.
   */
  public static <R> SortedMap<NodeId, R> all(
      NodeView nodeView, Function<NodeId, TypedRequest<R>> request) {
    return each(
        nodeView,
        nodeView.image().brokers().stream()
            .filter(BrokerImage::live)
            .map(BrokerImage::node)
            .collect(Collectors.toMap(node -> node, request)));
  }

  /** Sends a separate request to each node. Blocks. */
  public static <R> SortedMap<NodeId, R> each(
      NodeView nodeView, Map<NodeId, ? extends TypedRequest<R>> requests) {
    Map<NodeId, Future<Optional<R>>> tasks = new TreeMap<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      requests.forEach((node, request) ->
          tasks.put(node, threads.submit(() -> nodeView.request(node, request))));
    }
    SortedMap<NodeId, R> responses = new TreeMap<>();
    tasks.forEach((node, task) -> {
      if (task.state() == Future.State.FAILED) {
        throw new IllegalStateException("a request to " + node + " failed", task.exceptionNow());
      }
      task.resultNow().ifPresent(response -> responses.put(node, response));
    });
    return responses;
  }

  /** Writes the array {@code nodes}, with the response of each live node under {@code name}. */
  public static void write(
      JsonWriter json, String name, NodeView nodeView, ConsoleRequest<Rendered> request) {
    json.array(
        "nodes",
        into ->
            all(nodeView, request)
                .forEach((node, response) ->
                    into.begin().put("node", node.value()).raw(name, response.json()).end()));
  }

  /**
   * Returns the leader of a partition, or empty if the partition does not exist or has no leader.
   */
  public static Optional<NodeId> leader(NodeView nodeView, String topic, int partition) {
    return nodeView
        .image()
        .topic(topic)
        .filter(found -> partition >= 0 && partition < found.partitions().size())
        .flatMap(found -> found.partitions().get(partition).leader());
  }

  /** Groups partitions by leader. Partitions that do not exist or have no leader are omitted. */
  public static Map<NodeId, List<TopicPartition>> byLeader(
      NodeView nodeView, Collection<TopicPartition> partitions) {
    Map<NodeId, List<TopicPartition>> byLeader = new HashMap<>();
    for (TopicPartition each : partitions) {
      leader(nodeView, each.topic(), each.partition())
          .ifPresent(leader -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(each));
    }
    return byLeader;
  }
}
