package io.dure.console.api;

import io.dure.console.access.UserPermissions;
import io.dure.metadata.ClusterImage;
import io.dure.operations.NodeView;
import java.util.function.Supplier;

/**
 * Decides which topics the counts for one user cover.
 *
 * @param nodeView the node as the user sees it
 * @param wholeImage also has the topics that the user may not see
 */
record VisibleTopics(
    NodeView nodeView, Supplier<ClusterImage> wholeImage, UserPermissions permissions) {
  /**
   * Returns the image for the totals of the cluster and its brokers. These name no topic, so they
   * include the hidden ones if the user may describe the cluster.
   */
  ClusterImage forTotals() {
    return permissions.showsCluster() ? wholeImage.get() : nodeView.image();
  }

  /**
   * Marks counts that cover only the visible topics. A user who may not describe the cluster does
   * not learn whether there are others.
   */
  Omissions omittedFrom(String... counts) {
    boolean mayOmit =
        !permissions.showsCluster()
            || wholeImage.get().topics().size() > nodeView.image().topics().size();
    return new Omissions().mark(mayOmit, Omissions.Reason.HIDDEN_TOPICS, counts);
  }
}
