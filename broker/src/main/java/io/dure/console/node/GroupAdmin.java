package io.dure.console.node;

import io.dure.base.NodeId;
import io.dure.console.node.ClusterClient.Committed;
import io.dure.console.node.ClusterClient.Group;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Administers consumer groups as a client would, but without authorization. All methods block, and
 * throw {@link ClusterClient.Rejected} if the cluster rejects a request.
 */
public interface GroupAdmin {
  /**
   * Returns the committed offsets of several groups with one request. Groups that the broker does
   * not coordinate are omitted.
   */
  Map<String, List<Committed>> committed(NodeId coordinator, List<String> groups);

  /** Commits offsets for a group that has no members. */
  void commit(Group group, Map<TopicPartition, Long> offsets);

  void deleteOffsets(Group group, Collection<TopicPartition> partitions);

  /** Deletes a group that has no members, with its offsets. */
  void delete(Group group);
}
