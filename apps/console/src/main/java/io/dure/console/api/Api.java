package io.dure.console.api;

import io.dure.console.access.UserPermissions;
import io.dure.console.access.VisibleNode;
import io.dure.console.node.Events;
import io.dure.console.records.RecordEditor;
import io.dure.http.Page;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.Doctor;
import io.dure.operations.GroupLag;
import io.dure.operations.NodeView;
import java.io.IOException;

/**
 * Serves the data of the pages as JSON under {@code /api/…} for one user. GET requests read. POST
 * requests modify, and have a form-encoded body. An error response is {@code {"error": …}}, with a
 * message that explains what to do.
 */
public final class Api implements Page {
  private final ClusterClient client;
  private final Routes routes;
  private final Expectations expectations;

  /**
   * @param client sends requests as the user
   */
  public Api(
      NodeView nodeView,
      ClusterClient client,
      Events events,
      GroupLag lag,
      Doctor doctor,
      RecordEditor editor,
      UserPermissions permissions,
      boolean mayWrite) {
    NodeView visible = permissions.allowsAll() ? nodeView : new VisibleNode(nodeView, permissions);
    this.client = client;
    this.expectations = new Expectations(visible);
    this.routes =
        new Routes(
            visible,
            nodeView::image,
            new ClusterReader(visible, client),
            events,
            lag,
            doctor,
            editor,
            permissions,
            mayWrite);
  }

  Routes routes() {
    return routes;
  }

  @Override
  public Response handle(Query query) throws IOException {
    Page read = routes.reads().get(query.path());
    Routes.Change change = routes.changes().get(query.path());
    try {
      if (query.isPost() && change != null) {
        return change.handle(expectations.verify(query), client);
      }
      return !query.isPost() && read != null
          ? read.handle(expectations.verify(query))
          : Response.rejected(404, query.method() + " " + query.path() + " is not supported");
    } catch (ClusterClient.Rejected e) {
      return response(e);
    }
  }

  public static Response response(ClusterClient.Rejected rejected) {
    var response =
        Response.rejected(
            rejected.status(), String.valueOf(rejected.getMessage()), rejected.code());
    return rejected.retryAfterSeconds() == 0
        ? response
        : response.with("Retry-After", String.valueOf(rejected.retryAfterSeconds()));
  }
}
