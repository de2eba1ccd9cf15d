package io.dure.broker.topic;

import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.loop.Loop;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Delays a Metadata response while a leader that it would name has just exited and is being
 * replaced. A client asks for metadata as soon as its connection closes, and after an outdated
 * response it backs off for longer than the rest of the election takes.
 *
 * <p>Later responses on the connection wait too. The wait is therefore counted from the exit, not
 * from the request, and a partition with too few remaining replicas causes none.
 *
 * @param topics returns the requested topics in an image
 */
record FailoverWait(Cluster cluster, Loop loop, Function<ClusterImage, Stream<TopicImage>> topics) {
  static final long MAX_WAIT_MS = 300;
  private static final long CHECK_INTERVAL_MS = 2;

  /** Runs {@code then} on the loop, which is at once unless a failover is in progress. */
  void run(Runnable then) {
    Set<NodeId> lost = cluster.peersLostWithin(MAX_WAIT_MS);
    if (lost.isEmpty()) {
      then.run();
    } else {
      check(lost, cluster.nowMs() + MAX_WAIT_MS, then);
    }
  }

  private void check(Set<NodeId> lost, long deadlineMs, Runnable then) {
    ClusterImage image = cluster.image();
    if (topics
        .apply(image)
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(partition -> isBeingReplaced(partition, image, lost))) {
      awaitChange(image, lost, deadlineMs, then);
    } else {
      then.run();
    }
  }

  private void awaitChange(
      ClusterImage examined, Set<NodeId> lost, long deadlineMs, Runnable then) {
    Set<NodeId> nowLost = cluster.peersLostWithin(MAX_WAIT_MS);
    if (cluster.nowMs() >= deadlineMs) {
      then.run();
    } else if (cluster.image().endOffset() != examined.endOffset() || !nowLost.equals(lost)) {
      check(nowLost, deadlineMs, then);
    } else {
      loop.schedule(CHECK_INTERVAL_MS, () -> awaitChange(examined, lost, deadlineMs, then));
    }
  }

  private static boolean isBeingReplaced(
      PartitionImage partition, ClusterImage image, Set<NodeId> lost) {
    return partition.leader().filter(lost::contains).isPresent()
        && partition.replicas().stream()
                .filter(it -> image.isLive(it) && !lost.contains(it))
                .count()
            >= partition.commitQuorum();
  }
}
