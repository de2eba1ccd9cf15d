package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.metadata.MetadataHost;
import io.dure.runtime.peer.PeerMessage;
import java.util.function.BooleanSupplier;

/**
 * Transfers the leadership of a broker's partitions before its process exits. Requests new leaders
 * from the controller until this node leads no partition that another replica could lead. If this
 * node is the controller, it then transfers that role as well. Accessed only from the metadata
 * loop.
 */
final class ControlledShutdown {
  private static final long REPEAT_MS = 50;

  /**
   * How long this node keeps responding to clients with stale metadata after its last leadership
   * has moved.
   */
  private static final long LINGER_MS = 300;

  private final LoopContext context;
  private final MetadataHost metadata;
  private final long deadlineMs;
  private final BooleanSupplier isClosed;
  private final Runnable then;
  private long lingerUntilMs = Long.MIN_VALUE;
  private boolean metadataTransferStarted;

  ControlledShutdown(
      LoopContext context,
      MetadataHost metadata,
      long deadlineMs,
      BooleanSupplier isClosed,
      Runnable then) {
    this.isClosed = isClosed;
    this.context = context;
    this.metadata = metadata;
    this.deadlineMs = deadlineMs;
    this.then = then;
  }

  void step() {
    long nowMs = context.clock().nowMs();
    boolean leads =
        metadata.published().incarnation().isPresent()
            && leadsTransferablePartition(metadata.published().image());
    if (leads) {
      lingerUntilMs = nowMs + LINGER_MS;
    } else if (!metadataTransferStarted) {
      metadataTransferStarted = true;
      metadata.handOver();
    }
    boolean done = !leads && !metadata.isTransferringLeadership() && nowMs >= lingerUntilMs;
    if (done || nowMs >= deadlineMs) {
      sendStoppingUntilClosed();
      then.run();
    } else {
      sendStopping();
      context.loop().schedule(REPEAT_MS, this::step);
    }
  }

  private void sendStoppingUntilClosed() {
    if (!isClosed.getAsBoolean()) {
      sendStopping();
      context.loop().schedule(REPEAT_MS, this::sendStoppingUntilClosed);
    }
  }

  /**
   * Sends the Stopping message. It is repeated until shutdown completes, because a new controller
   * is unaware of the shutdown and would elect this node again.
   */
  private void sendStopping() {
    metadata
        .published()
        .incarnation()
        .ifPresent(life ->
            metadata
                .published()
                .leader()
                .ifPresent(
                    leader -> context.sender().send(leader, new PeerMessage.Stopping(life))));
  }

  private boolean leadsTransferablePartition(ClusterImage image) {
    NodeId self = context.settings().self();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.leader().filter(self::equals).isPresent()
            && partition.replicas().stream()
                .anyMatch(node ->
                    !node.equals(self)
                        && image.isLive(node)
                        && !image.isDrained(node)
                        && context.peerLiveness().reachable(node)
                        && partition.inSync().contains(node))) {
          return true;
        }
      }
    }
    return false;
  }
}
