package io.dure.console.metrics;

import io.dure.http.Page;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.NodeView;
import java.util.List;

/**
 * Serves {@code /health/live}, which reports that the process is running, {@code /health/ready},
 * which reports whether the broker is serving clients, and {@code /health/synced}, which also waits
 * for its replicas to catch up after the start. A negative response is 503. The response lists the
 * reasons, one per line, if the client may also read the console.
 */
public final class HealthPages implements Page {
  private final NodeView nodeView;
  private final boolean includesReasons;

  public HealthPages(NodeView nodeView, boolean includesReasons) {
    this.nodeView = nodeView;
    this.includesReasons = includesReasons;
  }

  @Override
  public Response handle(Query query) {
    return switch (query.path()) {
      case "/health/live" -> Response.text(200, "live\n");
      case "/health/ready" -> ready(nodeView.waitsFor());
      case "/health/synced" -> ready(waitsForReplicas());
      default ->
          Response.text(404, "not found; use /health/live, /health/ready or /health/synced\n");
    };
  }

  private List<String> waitsForReplicas() {
    List<String> missing = nodeView.waitsFor();
    int unsynced = nodeView.unsyncedReplicas();
    return missing.isEmpty() && unsynced > 0
        ? List.of("replicas that are not in sync yet: " + unsynced)
        : missing;
  }

  private Response ready(List<String> missing) {
    if (missing.isEmpty()) {
      return Response.text(200, "ready\n");
    }
    return !includesReasons
        ? Response.text(503, "not ready\n")
        : Response.text(503, "not ready:\n" + String.join("\n", missing) + "\n");
  }
}
