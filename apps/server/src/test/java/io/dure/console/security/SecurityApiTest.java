package io.dure.console.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.ConsoleFixture;
import io.dure.broker.request.ResourcePermission;
import io.dure.console.access.AclCommands;
import io.dure.metadata.MetadataRecord;
import io.dure.operations.NodeView;
import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityApiTest {
  private static final String READ_ORDERS =
      "principal=User:app&operation=READ&type=TOPIC&name=orders";

  private final ConsoleFixture console = new ConsoleFixture(true);

  /** Sends a request such as {@code GET users?filter=a}, and returns the status and the body. */
  private String send(String user, String request) {
    return console.send(user, request.replaceFirst(" ", " security/"));
  }

  private String preview(String user, String action, String parameters) {
    return console.send(user, "GET preview?action=security/" + action + "&" + parameters);
  }

  private void succeed(String request) {
    assertThat(send("root", request)).startsWith("200");
  }

  private void createApp() {
    succeed("POST users/create?user=app&password=secret&read=orders");
    succeed("POST quotas/set?user=app&consumer_byte_rate=1024");
  }

  private List<String> acls() {
    return console.cluster.image().acls().matching(AclFilter.ALL).stream()
        .filter(it -> !it.principal().equals("User:root"))
        .map(AclCommands::text)
        .toList();
  }

  @Test
  void anonymousSuperUserOfSecureClusterCanChangeOnlyQuotas() {
    createApp();
    console.allow("ANONYMOUS", ResourcePermission.onCluster(AclOperation.ALL));

    assertThat(console.send("ANONYMOUS", "GET security"))
        .contains("\"alter\":false", "\"alterQuotas\":true");
    assertThat(
            List.of(
                "users/create?user=new&password=p",
                "users/password?user=app&password=p",
                "users/delete?user=app&confirm=app",
                "acls/add?principal=User:app&write=orders",
                "acls/remove?" + READ_ORDERS))
        .allSatisfy(it -> assertThat(send("ANONYMOUS", "POST " + it)).startsWith("403"));
    assertThat(send("ANONYMOUS", "POST quotas/remove?user=app")).startsWith("200");
  }

  @Test
  void readOnlyConsoleOffersNoChanges() {
    assertThat(console.api("root", false).send("GET security"))
        .contains("\"describe\":true", "\"alter\":false", "\"alterQuotas\":false");
  }

  @Test
  void passwordIsSetForBothMechanismsAndIsNeverReturned() {
    createApp();
    var before = console.cluster.image().credentials().of("app");
    assertThat(send("root", "POST users/password?user=app&password=other")).doesNotContain("other");

    assertThat(console.cluster.image().credentials().of("app").values())
        .hasSize(2)
        .doesNotContainAnyElementsOf(before.values());
    assertThat(send("root", "GET users?"))
        .contains(
            "{\"name\":\"app\",\"acls\":1,\"mechanisms\":[\"SCRAM-SHA-256\",\"SCRAM-SHA-512\"]}");
  }

  @ParameterizedTest
  @Tag("slow")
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
  void invalidChangeIsRejectedWithoutEffect(String request, String status, String reason) {
    createApp();
    long offset = console.cluster.image().endOffset();

    assertThat(send("root", "POST " + request))
        .startsWith(status)
        .contains(reason)
        .doesNotContain("hunter2");
    assertThat(console.cluster.image().endOffset()).isEqualTo(offset);
  }

  @Test
  void deletingUserRemovesOnlyItsOwnAcls() {
    createApp();
    succeed("POST acls/add?principal=User:*&read=public");
    succeed("POST users/delete?user=app&confirm=app");

    assertThat(console.cluster.image().credentials().users()).isEmpty();
    assertThat(acls()).containsExactly("ALLOW READ TOPIC public, User:*, host *");
  }

  @Test
  void tasksBecomeTheAclsOfTheCommandLine() {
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
  void removalDistinguishesLiteralAsteriskFromPrefix() {
    String group = "principal=User:a&operation=READ&type=GROUP";
    succeed("POST acls/add?" + group + "&name=g*");
    succeed("POST acls/add?" + group + "&name=g&pattern=PREFIXED");
    succeed("POST acls/remove?" + group + "&name=g*");

    assertThat(send("root", "GET acls?principal=User:a"))
        .contains("\"total\":1", "\"pattern\":\"PREFIXED\"");
  }

  @Test
  void previewWarnsAboutAclsThatMakeTheChangeIneffective() {
    createApp();
    succeed("POST acls/add?principal=User:*&read=ord*");
    assertThat(preview("root", "acls/remove", READ_ORDERS))
        .contains("still allowed by another ACL: all users may read topic ord*");

    succeed("POST acls/add?principal=User:app&write=ord*&permission=DENY");
    assertThat(preview("root", "acls/add", "principal=User:app&write=orders"))
        .contains("STILL_DENIED");
    assertThat(preview("root", "acls/add", "principal=User:app&write=other"))
        .contains("\"consequences\":[]");
  }

  @Test
  void previewWarnsIfResourceIsClosedOrOpenedToEveryone() {
    succeed("POST acls/remove?principal=User:root&operation=ALL&type=TOPIC&name=*");

    console.previewed().security =
        new NodeView.Security(true, Optional.of(new Authorizer(Set.of("User:root"), true)), true);
    assertThat(preview("root", "acls/add", READ_ORDERS)).contains("CLOSES");
    succeed("POST acls/add?" + READ_ORDERS);
    assertThat(preview("root", "acls/remove", READ_ORDERS)).contains("OPENS");
  }

  @Test
  void previewWarnsUserWhoWouldLoseThePermissionToChangeAcls() {

    succeed("POST acls/add?principal=User:ann&admin=true");

    String ofAnn = "principal=User:ann&all=true";
    assertThat(preview("ann", "acls/remove", ofAnn)).contains("LOCKS_OUT");
    assertThat(preview("root", "acls/remove", ofAnn)).startsWith("200").doesNotContain("LOCKS_OUT");
  }

  @Test
  void withoutAuthorizerUsersCanBeManagedButAclsCannot() {
    console.node.security = new NodeView.Security(false, Optional.empty(), true);
    assertThat(send("root", "GET acls?")).contains("ACLs are disabled");
    assertThat(send("root", "POST users/create?user=a&password=p&read=x")).startsWith("409");
    succeed("POST users/create?user=a&password=p");
    succeed("POST users/delete?user=a&confirm=a");
  }

  @Test
  void defaultQuotaIsDistinctFromQuotaOfUserNamedAsterisk() {
    succeed("POST quotas/set?user=&request_percentage=0.0005");
    succeed("POST quotas/set?user=*&request_percentage=2");
    succeed("POST quotas/remove?user=*");

    assertThat(send("root", "GET quotas?"))
        .contains("[{\"entity\":{\"user\":\"\"},\"limits\":{\"request_percentage\":0.00050}}]");
  }

  @Test
  void longListIsPagedAndFiltered() {
    for (int i = 100; i < 250; i++) {
      var credential = Optional.of(new ScramCredential("salt", "key", "", 4_096));
      console.cluster.write(
          new MetadataRecord.ScramCredentialChanged(
              "user" + i, ScramMechanism.values()[0], credential));
    }
    assertThat(send("root", "GET users?")).contains("user199").doesNotContain("user200");
    assertThat(send("root", "GET users?from=900")).contains("\"from\":100", "user249");
    assertThat(send("root", "GET users?filter=USER24")).contains("\"total\":10");
  }
}
