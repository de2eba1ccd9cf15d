package io.dure.console.metrics;

import io.dure.console.http.Answer;
import io.dure.console.http.Page;
import io.dure.console.http.Query;
import io.dure.console.node.NodeView;
import java.util.List;

/**
 * Serves {@code /health/live}, which shows that the process runs, and {@code /health/ready}, which
 * shows whether the node serves clients. If it does not, the answer is 503, with the reasons, one
 * per line, where the console is open to everybody.
 */
public final class HealthPages implements Page {
  private final NodeView nodeView;
  private final boolean tellsReasons;

  public HealthPages(NodeView nodeView, boolean tellsReasons) {
    this.nodeView = nodeView;
    this.tellsReasons = tellsReasons;
  }

  @Override
  public Answer answer(Query query) {
    return switch (query.path()) {
      case "/health/live" -> Answer.text(200, "live\n");
      case "/health/ready" -> ready();
      default -> Answer.text(404, "/health/live and /health/ready are here\n");
    };
  }

  private Answer ready() {
    List<String> missing = nodeView.waitsFor();
    if (missing.isEmpty()) {
      return Answer.text(200, "ready\n");
    }
    return !tellsReasons
        ? Answer.text(503, "not ready\n")
        : Answer.text(503, "not ready:\n" + String.join("\n", missing) + "\n");
  }
}
