package io.dure.broker.topic;

import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.loop.Loop;
import java.util.Collection;
import java.util.Set;
import java.util.function.Function;

/**
 * Delays a Metadata response while a leader that it would name has just exited and is being
 * replaced. A client asks for metadata as soon as its connection closes, and after an outdated
 * response it backs off for longer than the rest of the election takes.
 *
 * <p>Later responses on the connection wait too. The wait is therefore counted from the exit, not
 * from the request, and a partition with too few remaining replicas causes none.
 *
 * <p>Confined to the connection's event loop. The waiting code has no lambdas, whose first use
 * would add milliseconds to a failover.
 *
 * <p>A response that describes more than 5,000 partitions does not wait.
 *
 * <p>The wait ends 300 ms after the exit. Cold code would take longer than the election's flushes,
 * so the build trains the JVM's startup cache with a failover.
 */
final class FailoverWait implements Runnable {
  private static final long MAX_WAIT_MS = 300;
  private static final long CHECK_INTERVAL_MS = 2;

  private final Cluster cluster;
  private final Loop loop;
  private final Function<ClusterImage, Collection<TopicImage>> topics;
  private final Runnable respond;
  private final long deadlineMs;

  /** The metadata and the lost peers with which a leader was last found missing. */
  private long examinedOffset = -1;

  private Set<NodeId> examinedLost = Set.of();

  /**
   * @param topics returns the requested topics in an image
   */
  FailoverWait(
      Cluster cluster,
      Loop loop,
      Function<ClusterImage, Collection<TopicImage>> topics,
      Runnable respond) {
    this.cluster = cluster;
    this.loop = loop;
    this.topics = topics;
    this.respond = respond;
    this.deadlineMs = cluster.nowMs() + MAX_WAIT_MS;
  }

  /** Responds, which is at once unless a failover is in progress. */
  @Override
  public void run() {
    Set<NodeId> lost = cluster.peersLostWithin(MAX_WAIT_MS);
    ClusterImage image = cluster.image();
    boolean isUnchanged = image.endOffset() == examinedOffset && lost.equals(examinedLost);
    if (!lost.isEmpty()
        && cluster.nowMs() < deadlineMs
        && (isUnchanged || isAnyBeingReplaced(image, lost))) {
      examinedOffset = image.endOffset();
      examinedLost = lost;
      loop.schedule(CHECK_INTERVAL_MS, this);
    } else {
      respond.run();
    }
  }

  private boolean isAnyBeingReplaced(ClusterImage image, Set<NodeId> lost) {
    for (TopicImage topic : topics.apply(image)) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.leader().isPresent()
            && lost.contains(partition.leader().get())
            && remainingReplicas(partition, image, lost)
                >= Math.min(partition.commitQuorum(), partition.votingSet().requiredResponses())) {
          return true;
        }
      }
    }
    return false;
  }

  private static int remainingReplicas(
      PartitionImage partition, ClusterImage image, Set<NodeId> lost) {
    int remaining = 0;
    for (NodeId replica : partition.voters()) {
      remaining += image.isLive(replica) && !lost.contains(replica) ? 1 : 0;
    }
    return remaining;
  }
}
