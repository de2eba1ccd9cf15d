package io.dure.console.api;

import io.dure.http.Query;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.NodeView;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a request from reaching another topic than the one that the user saw. Requests name topics,
 * and a name can be reused, so any request may carry {@code expect.topic.NAME=ID}.
 *
 * @param nodeView the node as the user sees it, so that a hidden topic is like a missing one
 */
record Expectations(NodeView nodeView) {
  private static final String TOPIC = "expect.topic.";

  /** Returns the request without its expectations, or rejects it if one of them does not hold. */
  Query verify(Query query) {
    Map<String, String> others = new HashMap<>();
    query
        .values()
        .forEach((name, value) -> {
          if (name.startsWith(TOPIC)) {
            requireTopic(name.substring(TOPIC.length()), value);
          } else {
            others.put(name, value);
          }
        });
    return new Query(query.method(), query.path(), Map.copyOf(others), query.user());
  }

  private void requireTopic(String name, String id) {
    if (nodeView
        .image()
        .topic(name)
        .filter(it -> id.equals(it.id().value().toString()))
        .isEmpty()) {
      throw Rejected.of(
          409,
          "STALE",
          "topic %s has been deleted or recreated since it was shown; the request was not executed"
              .formatted(name));
    }
  }
}
