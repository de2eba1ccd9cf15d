package io.dure.console.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.TopicId;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Query;
import io.dure.console.login.ConsoleUser;
import io.dure.console.login.FakeAccounts;
import io.dure.console.node.DeletedTopicAdmin;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the permissions for deleted topics in the console. */
class DeletedTopicApiTest {
  private static final Query REQUEST =
      new Query(
          "POST", "", Map.of("id", "AAAAAAAAAAAAAAAAAAAAAQ", "as", "mine", "confirm", "secret"));

  private final List<String> executed = new ArrayList<>();
  private final FakeAccounts accounts = new FakeAccounts();

  private DeletedTopicApi api() {
    var admin =
        new DeletedTopicAdmin() {
          @Override
          public ListDeletedTopics.Response list() {
            var topic = new ListDeletedTopics.Topic(TopicId.METADATA, "secret", 1, 5, 9);
            return new ListDeletedTopics.Response(List.of(topic), Optional.empty());
          }

          @Override
          public void restore(TopicId topic, String name) {
            executed.add("restore " + name);
          }

          @Override
          public void purge(TopicId topic) {
            executed.add("purge");
          }
        };
    return new DeletedTopicApi(
        () -> admin,
        new UserPermissions(
            new ConsoleUser("User:ann", "127.0.0.1", true),
            accounts.permissions("User:ann", "127.0.0.1")),
        true);
  }

  private String listed() {
    return new String(api().list(new Query("GET", "", Map.of())).body(), StandardCharsets.UTF_8);
  }

  private void allow(AclOperation operation, String topic) {
    accounts.allow("ann", operation, ResourceType.TOPIC, topic);
  }

  @Test
  void topicIsHiddenFromUserWhoMayNotDescribeIt() {
    assertThat(listed()).doesNotContain("secret");
    assertThatThrownBy(() -> api().restore(REQUEST)).message().doesNotContain("secret");
    assertThat(executed).isEmpty();
  }

  @Test
  void readerMayNeitherRestoreNorPurge() {
    allow(AclOperation.READ, "secret");
    allow(AclOperation.CREATE, "mine");

    assertThat(listed()).contains("secret", "\"purge\":false", "\"restore\":false");
    assertThatThrownBy(() -> api().restore(REQUEST)).hasMessageContaining("DELETE permission");
    assertThatThrownBy(() -> api().purge(REQUEST)).hasMessageContaining("DELETE permission");
    assertThat(executed).isEmpty();
  }

  @Test
  void restoreAlsoRequiresReadAndCreate() {
    allow(AclOperation.DELETE, "secret");
    assertThatThrownBy(() -> api().restore(REQUEST)).hasMessageContaining("READ permission");
    allow(AclOperation.READ, "secret");
    assertThatThrownBy(() -> api().restore(REQUEST)).hasMessageContaining("CREATE permission");
    allow(AclOperation.CREATE, "mine");

    api().restore(REQUEST);

    assertThat(executed).containsExactly("restore mine");
  }
}
