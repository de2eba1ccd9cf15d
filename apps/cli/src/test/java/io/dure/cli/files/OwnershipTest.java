package io.dure.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.Grant;
import io.dure.metadata.team.Team;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnershipTest {
  private static final Team WEB = new Team("web", "web.", List.of(), Team.Limits.NONE);

  @ParameterizedTest
  @CsvSource({
    "api, TOPIC, *, true",
    "api, CLUSTER, true, true",
    "api, GROUP, legacy, true",
    "api, TOPIC, we*, true",
    "api, TOPIC, web.a, false",
    "api, TOPIC, dlq.web.*, false",
    "other, TOPIC, pay.a, true",
    "other, TOPIC, *, false"
  })
  void exportHasTheAclsThatItsDocumentCovers(
      String user, ResourceType type, String name, boolean isCovered, @TempDir Path directory)
      throws IOException {
    var acl =
        new Acl(
            Grant.pattern(type, name),
            "User:" + user,
            Acl.ANY_HOST,
            AclOperation.ALL,
            PermissionType.ALLOW);
    Path file =
        Files.writeString(directory.resolve("a.yaml"), "prefixes: [pay.]\nusers: {api: {}}");
    ResourceFiles files = ResourceFiles.read(List.of(file), Optional.empty());
    var problems = new Problems();
    var ownership = new Ownership(files, problems);
    new UserSection(
            files, new AclSection(files, problems), new QuotaSection(files, problems), problems)
        .claim(ownership);
    var export = new Export();
    export.addDocument("pay.", Map.of());
    export.addTeam(WEB);
    export.addMember("api", "pay.");

    assertThat(ownership.of(acl, List.of(WEB)).isPresent()).isEqualTo(isCovered);
    assertThat(export.includes(export.ownerOfAcl(acl))).isEqualTo(isCovered);
  }

  @Test
  void exportIgnoresThePrefixOfATopicThatItMayNotRead() {
    var export = new Export();
    export.addDocument("pay.", Map.of());
    var topics = new ClusterState.Found<String>();
    topics.failures().put("pay.a", new ExecutionException(new TopicAuthorizationException("no")));

    export.checkFailures(topics);

    assertThat(export.documents()).containsExactly(Map.of("ignore", List.of("pay.*")));
  }
}
