package io.dure.cli.cluster;

import io.dure.base.NodeId;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.client.Parallel;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.NodeStatus;
import io.dure.rpc.ReplicaReport;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.apache.kafka.common.KafkaException;

/**
 * Reads the status of individual nodes. A node is omitted if it does not respond, if the user is
 * not authorized, or if it is an Apache Kafka broker.
 */
record NodeReports(DureAdmin admin, int timeoutMs) {
  Map<Integer, NodeStatus> statuses(Collection<Integer> nodes) {
    Map<Integer, NodeStatus> statuses = new HashMap<>();
    Parallel.map(nodes, id -> call(new DescribeNode(NodeId.of(id))).map(it -> Map.entry(id, it)))
        .forEach(found -> found.ifPresent(it -> statuses.put(it.getKey(), it.getValue())));
    return statuses;
  }

  /** Returns one field of each node's status. */
  static <T> Map<Integer, T> each(
      Map<Integer, NodeStatus> statuses, Function<NodeStatus, T> field) {
    Map<Integer, T> values = new HashMap<>();
    statuses.forEach((node, status) -> values.put(node, field.apply(status)));
    return values;
  }

  /** Returns a node's open replicas of the given partitions. */
  Map<DescribeReplicas.Partition, ReplicaReport> replicas(
      int node, List<DescribeReplicas.Partition> partitions) {
    Map<DescribeReplicas.Partition, ReplicaReport> replicas = new HashMap<>();
    partitions.stream()
        .gather(Gatherers.windowFixed(DescribeReplicas.MAX_PARTITIONS))
        .map(batch -> call(new DescribeReplicas(NodeId.of(node), batch)))
        .takeWhile(Optional::isPresent)
        .forEach(response -> replicas.putAll(response.orElseThrow().replicas()));
    return replicas;
  }

  <R> Optional<R> call(AdminRequest<R> request) {
    try {
      return Optional.of(admin.call(request, timeoutMs));
    } catch (KafkaException | ExecutionException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException("interrupted");
    }
  }
}
