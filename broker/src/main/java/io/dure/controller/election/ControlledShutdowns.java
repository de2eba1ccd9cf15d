package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;

/**
 * Moves leadership away from a process that is shutting down, by planned elections, while it still
 * responds. The process repeats its request until it no longer leads any partition, so little state
 * is needed here.
 */
public final class ControlledShutdowns {
  private final ControllerContext context;
  private final PartitionElections partitionElections;

  public ControlledShutdowns(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
  }

  public void onShutdownRequested(ControllerEvent.ShutdownRequested event) {
    boolean current =
        context
            .image()
            .broker(event.node())
            .filter(broker -> broker.incarnation().equals(event.incarnation()))
            .isPresent();
    if (!current) {
      return;
    }
    context.markStopping(event.node(), event.incarnation());
    int moved = 0;
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (moved < context.settings().maxRecordsPerBatch()
            && canTransferLeadership(partition, event.node())) {
          moved++;
          partitionElections.startPlanned(partition);
        }
      }
    }
  }

  private boolean canTransferLeadership(PartitionImage partition, NodeId from) {
    return partition.leader().filter(from::equals).isPresent()
        && !partitionElections.isOpen(partition.id())
        && partition.replicas().stream()
            .anyMatch(node ->
                context.mayLead(node)
                    && context.image().isLive(node)
                    && partition.inSync().contains(node));
  }
}
