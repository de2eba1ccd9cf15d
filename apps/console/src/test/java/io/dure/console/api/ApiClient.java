package io.dure.console.api;

import io.dure.console.FakeNode;
import io.dure.console.access.UserPermissions;
import io.dure.console.node.Events;
import io.dure.console.node.UserClients;
import io.dure.console.records.RecordEditor;
import io.dure.console.records.UserDecoders;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.http.login.Accounts;
import io.dure.http.login.ConsoleUser;
import io.dure.metadata.ClusterImage;
import io.dure.operations.ClusterClient;
import io.dure.operations.Doctor;
import io.dure.operations.GroupLag;
import io.dure.operations.NodeView;
import io.dure.schema.SchemaDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Calls the API as one user. A result is the status, a space, and the body. */
public final class ApiClient {
  private final Api api;

  /** Creates a client of a fake node without ACLs. */
  ApiClient(FakeNode node, boolean mayWrite) {
    this(
        node,
        new UserPermissions(new ConsoleUser("User:ann", "127.0.0.1", false), Optional.empty()),
        mayWrite);
  }

  ApiClient(FakeNode node, UserPermissions permissions, boolean mayWrite) {
    this(node, node, permissions, mayWrite);
  }

  public ApiClient(
      NodeView node, UserClients clients, UserPermissions permissions, boolean mayWrite) {
    var lag = new GroupLag(node, clients.clientOf(Optional.empty()));
    ClusterClient client = clients.clientOf(Optional.of(permissions.user()));
    api =
        new Api(
            node,
            client,
            new Events(node::wallMs),
            lag,
            new Doctor(node, lag::problems, Runnable::run),
            new RecordEditor(
                new UserDecoders(SchemaDecoder.NONE, clients, () -> ClusterImage.EMPTY)),
            permissions,
            mayWrite);
  }

  String get(String path, String parameters) {
    return send(Query.of("GET", "/api/" + path, parameters, ""));
  }

  String post(String path, String parameters) {
    return send(Query.of("POST", "/api/" + path, "", parameters));
  }

  /** Returns the routes, such as {@code GET topics}. */
  public Set<String> routes() {
    Set<String> routes = new TreeSet<>();
    api.routes().reads().keySet().forEach(path -> routes.add(path.replace("/api/", "GET ")));
    api.routes().changes().keySet().forEach(path -> routes.add(path.replace("/api/", "POST ")));
    return routes;
  }

  /** Sends a request such as {@code GET topics?filter=a}. */
  public String send(String request) {
    String[] parts = request.split("[ ?]", 3);
    return send(Query.of(parts[0], "/api/" + parts[1], parts.length > 2 ? parts[2] : "", ""));
  }

  private String send(Query query) {
    try {
      Response response = api.handle(query);
      String headers = response.headers().isEmpty() ? "" : " " + response.headers();
      return response.status()
          + " "
          + new String(response.body(), StandardCharsets.UTF_8)
          + headers;
    } catch (Query.InvalidQueryException e) {
      return "400 " + e.getMessage();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the permissions of a user who is logged in. */
  static UserPermissions permissionsOf(String user, Accounts accounts) {
    return new UserPermissions(
        new ConsoleUser("User:" + user, "127.0.0.1", false), Optional.of(accounts));
  }
}
