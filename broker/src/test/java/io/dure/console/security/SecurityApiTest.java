package io.dure.console.security;

import static io.dure.security.ResourceType.CLUSTER;
import static io.dure.security.ResourceType.CLUSTER_NAME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.console.access.AclCommands;
import io.dure.console.access.UserPermissions;
import io.dure.console.http.Page;
import io.dure.console.http.Query;
import io.dure.console.http.Response;
import io.dure.console.login.ConsoleUser;
import io.dure.console.login.FakeAccounts;
import io.dure.console.node.ClusterClient;
import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.ScramCredential;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityApiTest {
  private static final String READ_ORDERS =
      "principal=User:app&operation=READ&type=TOPIC&name=orders";

  /** A valid request for each page, and the operation on the cluster that Kafka requires. */
  private static final Map<String, AclOperation> REQUESTS =
      Map.ofEntries(
          Map.entry("GET users?", AclOperation.DESCRIBE),
          Map.entry("GET acls?", AclOperation.DESCRIBE),
          Map.entry("GET quotas?", AclOperation.DESCRIBE_CONFIGS),
          Map.entry("GET acls/add?" + READ_ORDERS, AclOperation.ALTER),
          Map.entry("GET acls/remove?" + READ_ORDERS, AclOperation.ALTER),
          Map.entry("POST users/create?user=new&password=p", AclOperation.ALTER),
          Map.entry("POST users/password?user=app&password=p", AclOperation.ALTER),
          Map.entry("POST users/delete?user=app&confirm=app", AclOperation.ALTER),
          Map.entry("POST acls/add?principal=User:app&write=orders", AclOperation.ALTER),
          Map.entry("POST acls/remove?" + READ_ORDERS, AclOperation.ALTER),
          Map.entry("POST quotas/set?user=app&producer_byte_rate=5", AclOperation.ALTER_CONFIGS),
          Map.entry("POST quotas/remove?user=app", AclOperation.ALTER_CONFIGS));

  private final FakeNode node = new FakeNode();
  private final FakeAccounts accounts = new FakeAccounts();

  private SecurityApi api(String user, boolean mayWrite) {
    var visitor = new ConsoleUser("User:" + user, "10.0.0.1", true);
    var permissions =
        new UserPermissions(visitor, accounts.permissions(visitor.principal(), visitor.host()));
    return new SecurityApi(node, node.security, permissions, mayWrite);
  }

  /** Sends a request such as {@code GET users?filter=a}, and returns the status and the body. */
  private String send(String user, String request) throws IOException {
    String[] parts = request.split("[ ?]", 3);
    Query query = Query.of(parts[0], "/api/security/" + parts[1], parts[2], "");
    SecurityApi api = api(user, true);
    Page page = (query.isPost() ? api.changes() : api.reads()).get(query.path());
    try {
      Response response = UserPermissions.explaining(page).answer(query);
      return response.status() + " " + new String(response.body(), UTF_8);
    } catch (Query.InvalidQueryException e) {
      return "400 " + e.getMessage();
    } catch (ClusterClient.Rejected e) {
      return "409 " + e.getMessage();
    }
  }

  private String summary(String user, boolean mayWrite) throws IOException {
    Query query = Query.of("GET", "/api/security", "", "");
    return new String(api(user, mayWrite).reads().get(query.path()).answer(query).body(), UTF_8);
  }

  private void succeed(String request) throws IOException {
    assertThat(send("root", request)).startsWith("200");
  }

  private void createApp() throws IOException {
    succeed("POST users/create?user=app&password=secret&read=orders");
    succeed("POST quotas/set?user=app&consumer_byte_rate=1024");
  }

  private List<String> acls() {
    return node.image().acls().matching(AclFilter.ALL).stream().map(AclCommands::text).toList();
  }

  @Test
  void everyPageIsCoveredByThePermissionTest() {
    SecurityApi api = api("root", true);
    assertThat(Stream.concat(api.reads().keySet().stream(), api.changes().keySet().stream()))
        .filteredOn(path -> !path.equals("/api/security"))
        .hasSize(REQUESTS.size());
  }

  @Test
  void eachPageRequiresThePermissionOfItsKafkaRequest() throws IOException {
    Map<AclOperation, AclOperation> implied =
        Map.of(
            AclOperation.ALTER, AclOperation.DESCRIBE,
            AclOperation.ALTER_CONFIGS, AclOperation.DESCRIBE_CONFIGS);
    for (Map.Entry<String, AclOperation> request : REQUESTS.entrySet()) {
      for (AclOperation granted : CLUSTER.operations()) {
        var test = new SecurityApiTest();
        test.createApp();
        test.accounts.allow("ann", granted, CLUSTER, CLUSTER_NAME);
        long offset = test.node.image().endOffset();
        boolean isAllowed =
            granted == request.getValue() || implied.get(granted) == request.getValue();

        assertThat(test.send("ann", request.getKey()))
            .as("%s with %s", request.getKey(), granted)
            .startsWith(isAllowed ? "200" : "403");
        assertThat(test.node.image().endOffset() > offset)
            .isEqualTo(isAllowed && request.getKey().startsWith("POST"));
      }
    }
  }

  @Test
  void anonymousSuperUserOfSecureClusterCanChangeOnlyQuotas() throws IOException {
    createApp();
    accounts.allow("ANONYMOUS", AclOperation.ALL, CLUSTER, CLUSTER_NAME);
    assertThat(summary("ANONYMOUS", true)).contains("\"alter\":true");
    node.security.isSecure = true;

    assertThat(summary("ANONYMOUS", true)).contains("\"alter\":false", "\"alterQuotas\":true");
    for (String request : REQUESTS.keySet()) {
      boolean grantsAccess = request.startsWith("POST") && !request.contains("quotas");
      assertThat(send("ANONYMOUS", request)).as(request).startsWith(grantsAccess ? "403" : "200");
    }
  }

  @Test
  void readOnlyConsoleOffersNoChanges() throws IOException {
    assertThat(summary("root", false))
        .contains("\"describe\":true", "\"alter\":false", "\"alterQuotas\":false");
  }

  @Test
  void passwordIsSetForBothMechanismsAndIsNeverReturned() throws IOException {
    createApp();
    assertThat(send("root", "POST users/password?user=app&password=other")).doesNotContain("other");

    assertThat(node.image().credentials().of("app").values())
        .extracting(ScramCredential::storedKey)
        .containsExactly("other", "other");
    assertThat(send("root", "GET users?"))
        .contains(
            "{\"name\":\"app\",\"acls\":1,\"mechanisms\":[\"SCRAM-SHA-256\",\"SCRAM-SHA-512\"]}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "users/create?user=app&password=hunter2&write=x | 409 | already exists",
        "users/create?user=*&password=hunter2 | 400 | reserved",
        "users/create?user=ANONYMOUS&password=hunter2 | 400 | reserved",
        "users/create?user=User:b&password=hunter2 | 400 | without a principal type",
        "users/create?user=a%0Ab&password=hunter2 | 400 | encode inconsistently",
        "users/create?user=b&password=hunter2%C2%A0 | 400 | choose a different password",
        "users/create?user=b&password= | 400 | password is required",
        "users/create?user=b&password=hunter2&read=a/b | 400 | invalid topic name",
        "users/password?user=b&password=hunter2 | 404 | no password for user b",
        "users/delete?user=app&confirm=ap | 400 | type the name",
        "users/delete?user=root&confirm=root | 409 | logged in as that user",
        "acls/add?principal=app&read=orders | 400 | User:NAME",
        "acls/add?principal=User:app | 400 | at least one permission",
        "acls/add?principal=User:app&read=a&host=example | 400 | IP address",
        "acls/add?principal=User:app&operation=WRITE&type=GROUP&name=g | 400 | not an operation",
        "acls/add?principal=User:app&read=a&permission=deny | 400 | must be one of",
        "acls/remove?principal=User:app | 400 | type is required",
        "acls/remove?all=true | 400 | principal is required",
        "acls/remove?principal=User:app&operation=WRITE&type=TOPIC&name=orders | 404 | no such ACL",
        "quotas/set?user=app | 400 | at least one limit",
        "quotas/set?producer_byte_rate=1 | 400 | specify a user",
        "quotas/set?user=app&request_percentage=Infinity | 400 | decimal number",
        "quotas/remove?user= | 404 | no such quota"
      })
  void invalidChangeIsRejectedWithoutEffect(String request, String status, String reason)
      throws IOException {
    createApp();
    long offset = node.image().endOffset();

    assertThat(send("root", "POST " + request))
        .startsWith(status)
        .contains(reason)
        .doesNotContain("hunter2");
    assertThat(node.image().endOffset()).isEqualTo(offset);
  }

  @Test
  void deletingUserRemovesOnlyItsOwnAcls() throws IOException {
    createApp();
    succeed("POST acls/add?principal=User:*&read=public");
    succeed("POST users/delete?user=app&confirm=app");

    assertThat(node.image().credentials().users()).isEmpty();
    assertThat(acls()).containsExactly("ALLOW READ TOPIC public, User:*, host *");
  }

  @Test
  void tasksBecomeTheAclsOfTheCommandLine() throws IOException {
    succeed(
        "POST acls/add?principal=User:a&read=x+y*&write=*&group=g+1&transactionalId=t*&host=::1");
    assertThat(acls())
        .map(text -> text.replace(", User:a, host 0:0:0:0:0:0:0:1", ""))
        .containsExactlyInAnyOrder(
            "ALLOW READ TOPIC x",
            "ALLOW READ TOPIC y*",
            "ALLOW WRITE TOPIC *",
            "ALLOW READ GROUP g 1",
            "ALLOW WRITE TRANSACTIONAL_ID t*");
    assertThat(send("root", "GET acls/add?principal=User:b&admin=true"))
        .contains("\"total\":6", "\"name\":\"kafka-cluster\"");
  }

  @Test
  void removalDistinguishesLiteralAsteriskFromPrefix() throws IOException {
    String group = "principal=User:a&operation=READ&type=GROUP";
    succeed("POST acls/add?" + group + "&name=g*");
    succeed("POST acls/add?" + group + "&name=g&pattern=PREFIXED");
    succeed("POST acls/remove?" + group + "&name=g*");

    assertThat(send("root", "GET acls?")).contains("\"total\":1", "\"pattern\":\"PREFIXED\"");
  }

  @Test
  void previewWarnsAboutAclsThatMakeTheChangeIneffective() throws IOException {
    createApp();
    succeed("POST acls/add?principal=User:*&read=ord*");
    assertThat(send("root", "GET acls/remove?" + READ_ORDERS))
        .contains("\"warning\":\"STILL_ALLOWED\",\"principal\":\"User:*\"");

    succeed("POST acls/add?principal=User:app&write=ord*&permission=DENY");
    assertThat(send("root", "GET acls/add?principal=User:app&write=orders"))
        .contains("STILL_DENIED");
    assertThat(send("root", "GET acls/add?principal=User:app&write=other"))
        .contains("\"warnings\":[]");
  }

  @Test
  void previewWarnsIfResourceIsClosedOrOpenedToEveryone() throws IOException {
    node.security.authorizer = Optional.of(new Authorizer(Set.of("User:root"), true));
    assertThat(send("root", "POST acls/add?" + READ_ORDERS)).contains("CLOSES");
    assertThat(send("root", "GET acls/remove?" + READ_ORDERS)).contains("OPENS");
  }

  @Test
  void previewWarnsUserWhoWouldLoseThePermissionToChangeAcls() throws IOException {
    accounts.allow("ann", AclOperation.ALTER, CLUSTER, CLUSTER_NAME);
    succeed("POST acls/add?principal=User:ann&admin=true");

    String request = "GET acls/remove?principal=User:ann&all=true";
    assertThat(send("ann", request)).contains("\"locksOut\":true");
    assertThat(send("root", request)).contains("\"locksOut\":false");
  }

  @Test
  void withoutAuthorizerUsersCanBeManagedButAclsCannot() throws IOException {
    node.security.authorizer = Optional.empty();
    assertThat(send("root", "GET acls?")).contains("ACLs are disabled");
    assertThat(send("root", "POST users/create?user=a&password=p&read=x")).startsWith("409");
    succeed("POST users/create?user=a&password=p");
    succeed("POST users/delete?user=a&confirm=a");
  }

  @Test
  void defaultQuotaIsDistinctFromQuotaOfUserNamedAsterisk() throws IOException {
    succeed("POST quotas/set?user=&request_percentage=0.0005");
    succeed("POST quotas/set?user=*&request_percentage=2");
    succeed("POST quotas/remove?user=*");

    assertThat(send("root", "GET quotas?"))
        .contains("[{\"entity\":{\"user\":\"\"},\"limits\":{\"request_percentage\":0.00050}}]");
  }

  @Test
  void longListIsPagedAndFiltered() throws IOException {
    for (int i = 100; i < 250; i++) {
      succeed("POST users/create?password=p&user=user" + i);
    }
    assertThat(send("root", "GET users?")).contains("user199").doesNotContain("user200");
    assertThat(send("root", "GET users?from=900")).contains("\"from\":100", "user249");
    assertThat(send("root", "GET users?filter=USER24")).contains("\"total\":10");
  }
}
