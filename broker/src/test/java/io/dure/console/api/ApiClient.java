package io.dure.console.api;

import io.dure.console.FakeNode;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.login.ConsoleUser;
import io.dure.console.login.Permissions;
import io.dure.console.node.Events;
import io.dure.console.node.GroupLag;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Calls the API of a fake node as one user. A result is the status, a space, and the body. */
final class ApiClient {
  private final Api api;

  ApiClient(FakeNode node, Permissions permissions, boolean mayWrite) {
    var user = new UserPermissions(new ConsoleUser("User:ann", "127.0.0.1", false), permissions);
    var events = new Events(node::wallMs);
    api =
        Api.of(
            node,
            node,
            node.writer(),
            events,
            new GroupLag(node, node),
            user,
            (_, _) -> permissions,
            mayWrite);
  }

  String get(String path, String parameters) {
    return send(Query.of("GET", "/api/" + path, parameters, ""));
  }

  String post(String path, String parameters) {
    return send(Query.of("POST", "/api/" + path, "", parameters));
  }

  Set<String> changePaths() {
    return api.changePaths();
  }

  String send(Query query) {
    try {
      Response response = api.answer(query);
      return response.status() + " " + new String(response.body(), StandardCharsets.UTF_8);
    } catch (Query.InvalidQueryException e) {
      return "400 " + e.getMessage();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
