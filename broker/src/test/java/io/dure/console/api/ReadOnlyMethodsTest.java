package io.dure.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.console.http.Query;
import io.dure.console.login.Permissions;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that GET and HEAD change nothing, on every path that accepts a POST request. */
class ReadOnlyMethodsTest {

  /** The paths that also have a read or a preview, with the parameters of a valid change. */
  private static final Map<String, String> READABLE =
      Map.of(
          "/api/messages", "topic=orders&partition=0&value=x",
          "/api/topics", "name=fresh&partitions=1",
          "/api/topic/settings", "topic=orders&key=retention.ms&value=2d",
          "/api/topic/truncate", "topic=orders&to=latest&confirm=orders",
          "/api/group/reset", "group=billing&to=earliest",
          "/api/security/acls/add", "principal=User:bob&write=orders",
          "/api/security/acls/remove", "principal=User:bob&all=true");

  @ParameterizedTest
  @ValueSource(strings = {"GET", "HEAD"})
  void pathOfChangeIsUnknownOrOnlyReads(String method) {
    var node = new FakeNode();
    node.brokers(1);
    node.topic("orders", 2, 1);
    var api = new ApiClient(node, Permissions.ALL, true);

    assertThat(api.changePaths()).containsAll(READABLE.keySet());
    for (String path : api.changePaths()) {
      String response = api.send(Query.of(method, path, READABLE.getOrDefault(path, ""), ""));

      assertThat(response)
          .as("%s %s", method, path)
          .matches(READABLE.containsKey(path) ? "200 .*" : "404 .* is not supported.*");
      assertThat(node.operations).as("%s %s", method, path).isEmpty();
    }
  }
}
