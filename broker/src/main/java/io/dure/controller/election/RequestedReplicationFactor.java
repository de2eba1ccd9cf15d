package io.dure.controller.election;

import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;

/**
 * Stores the replication factor that was requested for a partition which now has fewer replicas, so
 * that the balancer adds the others once there are brokers for them.
 */
public final class RequestedReplicationFactor {
  private RequestedReplicationFactor() {}

  /**
   * Notes that a partition is left with {@code copies} replicas without a request for that.
   *
   * @param before the number of replicas that it should have had
   */
  public static void note(
      ControllerContext context, PartitionImage partition, int before, int copies) {
    boolean byDefault =
        context
            .image()
            .topic(partition.id().topic())
            .filter(TopicImage::copiesByDefault)
            .isPresent();
    // The balancer restores the default anyway, except where an operator placed the replicas.
    boolean remembered = byDefault && !partition.placedByHand();
    if (!remembered && copies < before && before > partition.askedCopies()) {
      context.note(new MetadataRecord.ReplicationFactorRequested(partition.id(), before));
    }
  }
}
