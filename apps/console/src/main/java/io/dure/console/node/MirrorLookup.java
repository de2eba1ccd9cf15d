package io.dure.console.node;

import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.MirrorReport;
import java.util.List;
import java.util.Optional;

/** Reads the reports of mirrors through this broker. Blocks unless the cluster has no mirror. */
public final class MirrorLookup {
  private MirrorLookup() {}

  /**
   * Returns the reports, or empty if this broker does not respond in time.
   *
   * @param name empty for all mirrors
   */
  public static Optional<List<MirrorReport>> reports(NodeView nodeView, Optional<String> name) {
    return nodeView.image().mirrors().all().isEmpty()
        ? Optional.of(List.of())
        : nodeView
            .request(nodeView.self(), new DescribeMirrors(name))
            .map(DescribeMirrors.Response::mirrors);
  }

  /** Returns the name of the mirror that keeps a topic read-only, if there is one. */
  public static Optional<String> copying(ClusterImage image, TopicImage topic) {
    return image
        .mirrors()
        .topic(topic.id())
        .filter(it -> !it.phase().isWritable())
        .flatMap(it -> image.mirrors().mirror(it.mirror()))
        .map(MirrorImage::name);
  }
}
