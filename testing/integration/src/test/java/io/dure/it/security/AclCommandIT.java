package io.dure.it.security;

import static io.dure.base.JsonAssertions.assertJson;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the output of {@code dure acl} on a broker whose resources are open without ACLs. */
class AclCommandIT {
  @Test
  void unexpectedEffectsOfAChangeAreReported(@TempDir Path directory) throws Exception {
    try (var cluster =
        ClusterFork.start(
            1,
            directory,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true",
            "super.users=User:root")) {
      assertThat(acl(cluster, "add root --read a a* --dry-run"))
          .contains("this closes topic a,", "no changes");
      assertThat(acl(cluster, "add root --read a a*"))
          .contains("this closes topic a,")
          .doesNotContain("unchanged");
      assertThat(acl(cluster, "remove root --read a"))
          .contains("still allowed by another ACL: root may read topic a*")
          .doesNotContain("to all users");
      assertThat(acl(cluster, "remove root --all")).contains("this opens topic a* to all users");
      assertJson(
          acl(cluster, "add ann --deny --write b* -o json"),
          """
          {'existing':[],'added':[{'principal':'User:ann','permission':'DENY','operation':'WRITE',
           'type':'TOPIC','pattern':'PREFIXED','name':'b','host':'*'}]}
          """);
      assertThat(acl(cluster, "add ann --write b"))
          .contains("still denied by an ACL that takes precedence: ann may not write topic b*");
    }
  }

  private static String acl(ClusterFork cluster, String arguments) throws Exception {
    var result = DureProcess.run(cluster.bootstrap(), "", ("acl " + arguments).split(" ", -1));
    return arguments.endsWith("json") ? result.out() : result.errors() + result.out();
  }
}
