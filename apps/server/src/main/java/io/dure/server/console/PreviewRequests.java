package io.dure.server.console;

import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.BrokerSettings;
import io.dure.operations.ClusterClient;
import io.dure.operations.GroupExplainer;
import io.dure.operations.NodeView;
import io.dure.operations.preview.Previewer;
import io.dure.operations.preview.Sender;
import io.dure.rpc.ExplainGroups;
import io.dure.rpc.PreviewChanges;
import java.util.concurrent.Executor;

/** Serves {@link PreviewChanges} and {@link ExplainGroups}. Thread-safe. */
public final class PreviewRequests {
  /** Each request may hold a few MiB of the heap. */
  private static final int MAX_PENDING = 16;

  private final Previewer previewer;
  private final GroupExplainer explainer;
  private final BlockingRequests previews;
  private final BlockingRequests explanations;

  /**
   * @param client the broker's own client
   * @param threads runs the requests, which block
   */
  public PreviewRequests(
      NodeView node, ClusterClient client, BrokerSettings settings, Executor threads) {
    var startup =
        new Previewer.Startup(
            settings.staticDefaults(), settings.backup().retentionMs(), settings.deleteTopics());
    this.previewer = new Previewer(node, client, startup);
    this.explainer = new GroupExplainer(node, client);
    this.previews = new BlockingRequests("preview", MAX_PENDING, threads);
    this.explanations = new BlockingRequests("lookup", MAX_PENDING, threads);
  }

  public void addTo(Operations table) {
    table
        .read(
            PreviewChanges.class,
            Permission.topic(DESCRIBE)
                .when("to see what a change would do; likewise for groups, settings and ACLs"),
            (request, context, done, rejected) -> {
              var sender =
                  new Sender(
                      context.principal(),
                      context.clientHost(),
                      context.access(),
                      table.ownerOf(context).filter(_ -> !table.isAdministrator(context)));
              previews.run(
                  () -> new PreviewChanges.Response(previewer.preview(request.changes(), sender)),
                  done,
                  rejected);
            })
        .read(
            ExplainGroups.class,
            Permission.group(DESCRIBE).when("to count its hidden partitions"),
            (request, context, done, rejected) ->
                explanations.run(
                    () -> explainer.explain(request, context.principal(), context.access()),
                    done,
                    rejected));
  }
}
