package io.dure.broker.request;

import io.dure.metadata.ClusterImage;
import io.dure.runtime.loop.Loop;
import java.util.function.Predicate;

/**
 * Waits for changes that the controller has just made, and that this node's image may not have yet:
 * a client may ask one broker for the topic that another one has created for it.
 */
public final class MetadataLag {
  /**
   * Maximum wait in milliseconds. By then every broker has the controller's changes, unless it is
   * cut off.
   */
  private static final long MAX_WAIT_MS = 200;

  private static final long LOOK_AGAIN_MS = 10;

  private MetadataLag() {}

  /**
   * Runs {@code then} once: as soon as the image passes the test, which may be at once, or after
   * {@value #MAX_WAIT_MS} ms.
   *
   * @param loop the event loop that calls this, and runs {@code then}
   */
  public static void await(
      Cluster cluster, Loop loop, Predicate<ClusterImage> isComplete, Runnable then) {
    await(cluster, loop, isComplete, then, cluster.nowMs() + MAX_WAIT_MS);
  }

  private static void await(
      Cluster cluster, Loop loop, Predicate<ClusterImage> isComplete, Runnable then, long untilMs) {
    if (isComplete.test(cluster.image()) || cluster.nowMs() >= untilMs) {
      then.run();
    } else {
      loop.schedule(LOOK_AGAIN_MS, () -> await(cluster, loop, isComplete, then, untilMs));
    }
  }
}
