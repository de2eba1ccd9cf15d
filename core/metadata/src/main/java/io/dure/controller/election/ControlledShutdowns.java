package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.PartitionScan;
import io.dure.controller.state.Work;
import io.dure.metadata.PartitionImage;
import java.util.List;
import java.util.Set;

/**
 * Moves leadership away from a process that is shutting down, by planned elections, while it still
 * responds. The process repeats its request until it no longer leads any partition, so little state
 * is needed here.
 *
 * <p>The process repeats that request for up to five seconds.
 */
public final class ControlledShutdowns {
  private final ControllerContext context;
  private final PartitionElections partitionElections;
  private final BrokerScans scans;

  /** The number of elections that the current scan has started. */
  private int moved;

  public ControlledShutdowns(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
    scans = new BrokerScans(context, this::scan);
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
    scans.request(List.of(event.node()));
  }

  private Job scan(Set<NodeId> stopping) {
    moved = 0;
    return new PartitionScan(
        context,
        (_, partition) -> {
          if (moved < context.settings().maxRecordsPerBatch() * stopping.size()
              && partition
                  .leader()
                  .filter(stopping::contains)
                  .filter(context::isStopping)
                  .isPresent()
              && canTransferLeadership(partition)) {
            moved++;
            partitionElections.startPlanned(partition);
          }
        });
  }

  private boolean canTransferLeadership(PartitionImage partition) {
    context.backlog().spend(Work.LOOKUP);
    return !partitionElections.isOpen(partition.id())
        && partition.replicas().stream()
            .anyMatch(node ->
                context.mayLead(node)
                    && context.image().isLive(node)
                    && partition.inSync().contains(node));
  }
}
