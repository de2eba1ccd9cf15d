package io.dure.operations;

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
}
