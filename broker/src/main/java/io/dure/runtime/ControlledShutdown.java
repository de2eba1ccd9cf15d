package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.metadata.MetadataHost;
import io.dure.runtime.peer.PeerMessage;

/**
 * Hands the leadership of a broker's partitions over before its process ends. It asks the
 * controller for other leaders until this node leads no partition that another replica could lead.
 * Then, if this node is the controller, it has another node take over. Accessed only from the
 * metadata loop.
 */
final class ControlledShutdown {
  private static final long REPEAT_MS = 50;

  /**
   * For so long after the last leadership this node still answers clients that have outdated
   * metadata.
   */
  private static final long LINGER_MS = 300;

  private final LoopContext context;
  private final MetadataHost metadata;
  private final long deadlineMs;
  private final Runnable then;
  private long lingerUntilMs = Long.MIN_VALUE;
  private boolean metadataIsLast;

  ControlledShutdown(LoopContext context, MetadataHost metadata, long deadlineMs, Runnable then) {
    this.context = context;
    this.metadata = metadata;
    this.deadlineMs = deadlineMs;
    this.then = then;
  }

  void step() {
    long nowMs = context.clock().nowMs();
    boolean leads =
        metadata.published().incarnation().isPresent() && isNeeded(metadata.published().image());
    if (leads) {
      lingerUntilMs = nowMs + LINGER_MS;
    } else if (!metadataIsLast) {
      metadataIsLast = true;
      metadata.handOver();
    }
    boolean done = !leads && !metadata.isTransferringLeadership() && nowMs >= lingerUntilMs;
    if (done || nowMs >= deadlineMs) {
      then.run();
    } else {
      sendStopping();
      context.loop().schedule(REPEAT_MS, this::step);
    }
  }

  /**
   * Sends the message until the end, because a new controller does not know of it yet and would
   * appoint this node again.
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

  private boolean isNeeded(ClusterImage image) {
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
