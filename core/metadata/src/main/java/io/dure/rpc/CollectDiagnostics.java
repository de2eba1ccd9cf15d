package io.dure.rpc;

import io.dure.base.NodeId;
import io.dure.codec.Id;
import java.util.List;

/**
 * Requests what a bug report needs of one node, without secrets or records. A broker forwards the
 * request to that node.
 */
@Id(190)
public record CollectDiagnostics(NodeId node) implements AdminRequest<CollectDiagnostics.Response> {
  /**
   * The parts are texts for people.
   *
   * @param nodes all nodes of the cluster, including those that are offline
   */
  public record Response(
      List<Integer> nodes,
      String process,
      String settings,
      String metrics,
      String log,
      String threads) {}
}
