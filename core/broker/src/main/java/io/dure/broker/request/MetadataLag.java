package io.dure.broker.request;

import io.dure.metadata.ClusterImage;
import io.dure.runtime.loop.Loop;
import java.util.function.Predicate;

/**
 * Waits for recent controller changes that this node's image may not contain yet. For example, a
 * client may query one broker for a topic that it just created through another.
 */
public final class MetadataLag {
  /**
   * The maximum wait in milliseconds. Every broker receives the controller's changes within this
   * time unless it is partitioned from the controller.
   */
  private static final long MAX_WAIT_MS = 200;

  private static final long CHECK_INTERVAL_MS = 10;

  private MetadataLag() {}

  /**
   * Runs {@code then} once, as soon as the image satisfies the predicate (possibly immediately), or
   * after {@value #MAX_WAIT_MS} ms.
   *
   * @param loop the calling event loop, which also runs {@code then}
   */
  public static void await(
      Cluster cluster, Loop loop, Predicate<ClusterImage> isComplete, Runnable then) {
    await(cluster, loop, isComplete, then, cluster.nowMs() + MAX_WAIT_MS);
  }

  /** Like {@link #await(Cluster, Loop, Predicate, Runnable)}, with a deadline. */
  public static void await(
      Cluster cluster, Loop loop, Predicate<ClusterImage> isComplete, Runnable then, long untilMs) {
    if (isComplete.test(cluster.image()) || cluster.nowMs() >= untilMs) {
      then.run();
    } else {
      loop.schedule(CHECK_INTERVAL_MS, () -> await(cluster, loop, isComplete, then, untilMs));
    }
  }
}
