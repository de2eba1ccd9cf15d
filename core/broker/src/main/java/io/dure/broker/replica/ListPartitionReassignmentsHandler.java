package io.dure.broker.replica;

import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;

/**
 * ListPartitionReassignments (API key 46): lists the partitions that are being reassigned. Other
 * partitions, including unknown ones, are omitted.
 */
public final class ListPartitionReassignmentsHandler
    implements Handler<
        ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {
  private final Cluster cluster;

  public ListPartitionReassignmentsHandler(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void handle(
      ListPartitionReassignmentsRequestData request,
      RequestContext context,
      Reply<ListPartitionReassignmentsResponseData> reply) {
    ClusterImage image = cluster.image();
    var response = new ListPartitionReassignmentsResponseData().setErrorMessage(null);
    Optional<List<ListPartitionReassignmentsTopics>> requested =
        Optional.ofNullable(request.topics());
    if (requested.isEmpty()) {
      image.topics().forEach(topic -> add(response, topic.name(), topic.partitions()));
    } else {
      for (ListPartitionReassignmentsTopics topic : requested.get()) {
        image
            .topic(topic.name())
            .ifPresent(found -> add(response, topic.name(), of(found, topic.partitionIndexes())));
      }
    }
    reply.send(response);
  }

  private static List<PartitionImage> of(TopicImage topic, List<Integer> indexes) {
    return indexes.stream()
        .filter(index -> index >= 0 && index < topic.partitions().size())
        .map(topic.partitions()::get)
        .toList();
  }

  private static void add(
      ListPartitionReassignmentsResponseData response,
      String name,
      List<PartitionImage> partitions) {
    List<OngoingPartitionReassignment> changing = new ArrayList<>();
    for (PartitionImage partition : partitions) {
      if (isListed(partition)) {
        changing.add(
            new OngoingPartitionReassignment()
                .setPartitionIndex(partition.id().index())
                .setReplicas(values(partition.members()))
                .setAddingReplicas(values(partition.adding()))
                .setRemovingReplicas(values(partition.removing())));
      }
    }
    if (!changing.isEmpty()) {
      response.topics().add(new OngoingTopicReassignment().setName(name).setPartitions(changing));
    }
  }

  /**
   * Returns true if the reassignment should be listed. A balancer move that only reorders the
   * replicas is not listed, because it copies no data and tools reject new reassignments while any
   * reassignment is listed.
   */
  private static boolean isListed(PartitionImage partition) {
    return partition.isChanging()
        && (partition.manuallyAssigned()
            || !partition.adding().isEmpty()
            || !partition.removing().isEmpty());
  }

  private static List<Integer> values(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
