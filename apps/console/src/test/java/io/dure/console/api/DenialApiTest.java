package io.dure.console.api;

import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.IDEMPOTENT_WRITE;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;
import static io.dure.security.ResourceType.CLUSTER;
import static io.dure.security.ResourceType.CLUSTER_NAME;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static io.dure.security.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.console.FakeNode;
import io.dure.console.access.UserPermissions;
import io.dure.console.access.VisibleNode;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.http.login.FakeAccounts;
import io.dure.metadata.MetadataRecord.AclCreated;
import io.dure.rpc.Denial;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DenialApiTest {
  private static final Pattern FIRST_COMMAND =
      Pattern.compile("\"command\":\"./dure acl add app ([^\"]*)\",\"times\"");

  private final FakeNode node = new FakeNode();
  private final FakeAccounts accounts = new FakeAccounts();

  @BeforeEach
  void addTopics() {
    node.brokers(2);
    node.topic("orders", 1, 1);
    node.topic("secrets", 1, 1);
  }

  private void deny(AclOperation operation, ResourceType type, String name, long atMs) {
    List<Denial> all = new ArrayList<>(node.denials);
    all.add(
        new Denial("User:app", "10.0.0.7", operation, type, name, Optional.empty(), 1, atMs, atMs));
    node.denials = all;
  }

  private String list(String user) {
    UserPermissions permissions = ApiClient.permissionsOf(user, accounts);
    var api = new DenialApi(new VisibleNode(node, permissions), permissions);
    Response response = api.list(new Query("GET", "/api/denials", Map.of()));
    return new String(response.body(), StandardCharsets.UTF_8);
  }

  private List<String> commands() {
    return FIRST_COMMAND.matcher(list("root")).results().map(each -> each.group(1)).toList();
  }

  @Test
  void topicSuggestionUsesRoleOfNearestDenial() {
    deny(IDEMPOTENT_WRITE, CLUSTER, CLUSTER_NAME, 1_000);
    deny(DESCRIBE, TOPIC, "orders", 1_010);
    deny(DESCRIBE, TOPIC, "secrets", 3_000);
    deny(DESCRIBE, GROUP, "billing", 3_010);
    deny(DESCRIBE, TRANSACTIONAL_ID, "pay", 90_000);

    assertThat(commands())
        .containsExactly(
            "--write orders",
            "--write orders",
            "--read secrets",
            "--group billing",
            "--transactional-id pay");
  }

  @Test
  void unknownRoleOffersAllRolesWithLeastPrivilegeFirst() {
    deny(DESCRIBE, TOPIC, "orders", 1_000);

    assertThat(commands()).containsExactly("describe topic orders");
    assertThat(list("root")).contains("app --read orders", "app --write orders");

    accounts.allow("app", WRITE, TOPIC, "other");
    assertThat(commands()).containsExactly("--write orders");
  }

  @Test
  void producerWithoutTopicDenialIsOfferedDescribableTopic() {
    deny(IDEMPOTENT_WRITE, CLUSTER, CLUSTER_NAME, 1_000);
    assertThat(commands()).containsExactly("--write TOPIC");

    accounts.allow("app", READ, TOPIC, "orders");
    assertThat(commands()).containsExactly("--write orders");
  }

  @Test
  void resourcesWithoutDescribePermissionAreOnlyCounted() {
    node.responsiveNodes = Set.of(new NodeId(2));
    accounts.allow("ann", DESCRIBE, CLUSTER, CLUSTER_NAME);
    accounts.allow("ann", DESCRIBE, TOPIC, "orders");
    deny(IDEMPOTENT_WRITE, CLUSTER, CLUSTER_NAME, 1_000);
    deny(DESCRIBE, TOPIC, "secrets", 1_000);
    deny(READ, GROUP, "secret-group", 50_000);
    deny(WRITE, TRANSACTIONAL_ID, "secret-id", 50_000);
    deny(READ, TOPIC, "orders", 50_000);

    assertThat(list("ann"))
        .contains("\"node\":2", "\"name\":\"orders\"", "\"hidden\":3", "--write TOPIC")
        .doesNotContain("secret");
    assertThat(list("root")).contains("secrets", "secret-group", "secret-id", "\"hidden\":0");
  }

  @Test
  void suggestionContainsItsAclAndWhetherItHasBeenAdded() {
    deny(DESCRIBE, GROUP, "billing", 1_000);
    String acl =
        "\"operation\":\"READ\",\"type\":\"GROUP\",\"pattern\":\"LITERAL\",\"name\":\"billing\",\"host\":\"*\"}";
    assertThat(list("root")).contains(acl + ",\"applied\":false");

    var resource = ResourcePattern.literal(GROUP, "billing");
    node.apply(new AclCreated(new Acl(resource, "User:app", "*", READ, PermissionType.ALLOW)));
    assertThat(list("root")).contains(acl + ",\"applied\":true");
  }

  @Test
  void removalOfDenyRuleIsSuggestedWhileItExists() {
    var rule =
        new Acl(
            ResourcePattern.prefixed(TOPIC, "ord"),
            "User:app",
            "10.0.0.7",
            READ,
            PermissionType.DENY);
    node.denials =
        List.of(
            new Denial("User:app", "10.0.0.7", READ, TOPIC, "orders", Optional.of(rule), 1, 0, 0));
    assertThat(list("root")).contains("\"rule\":\"DENY READ TOPIC ord*", "\"suggestions\":[]");

    node.apply(new AclCreated(rule));
    accounts.allow("ann", DESCRIBE, TOPIC, "orders");
    assertThat(list("ann"))
        .contains("./dure acl remove app read topic 'ord*' --deny --from 10.0.0.7");
  }
}
