package io.dure.controller.election;

import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;

/**
 * Stores the requested replication factor of a partition that now has fewer replicas, so that the
 * balancer adds the missing replicas once brokers are available.
 */
public final class RequestedReplicationFactor {
  private RequestedReplicationFactor() {}

  /**
   * Records that a partition was involuntarily reduced to {@code replicaCount} replicas.
   *
   * @param before the number of replicas that it should have had
   */
  public static void recordIfReduced(
      ControllerContext context, PartitionImage partition, int before, int replicaCount) {
    boolean byDefault =
        context
            .image()
            .topic(partition.id().topic())
            .filter(TopicImage::usesDefaultReplicationFactor)
            .isPresent();
    // The balancer restores the default anyway, except for manually assigned replicas.
    boolean remembered = byDefault && !partition.manuallyAssigned();
    if (!remembered && replicaCount < before && before > partition.requestedReplicationFactor()) {
      context.enqueue(new MetadataRecord.ReplicationFactorRequested(partition.id(), before));
    }
  }
}
