package io.dure.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.RawConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests ACLs on three brokers with Kafka's Admin client. */
class AclsIT {
  private static final String TOPIC = "orders";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final AclBinding HIDDEN =
      new AclBinding(
          new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
          new AccessControlEntry(
              "User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.DENY));

  private static ClusterFork cluster;
  private static Admin admin;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster =
        ClusterFork.start(
            3,
            directory,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true");
    admin = cluster.admin();
    admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get(20, TimeUnit.SECONDS);
  }

  @AfterAll
  static void stop() {
    admin.close();
    cluster.close();
  }

  /** Returns the error code that one broker reports to a client for the topic. */
  private static Errors topicError(int node) throws Exception {
    try (var connection = new RawConnection(cluster.port(node))) {
      MetadataResponseData response =
          connection.sendAndReceive(
              ApiKeys.METADATA,
              9,
              new MetadataRequestData()
                  .setTopics(List.of(new MetadataRequestTopic().setName(TOPIC)))
                  .setAllowAutoTopicCreation(false));
      return Errors.forCode(response.topics().iterator().next().errorCode());
    }
  }

  private static void awaitOnAll(Errors wanted) {
    for (int node = 1; node <= 3; node++) {
      int each = node;
      Awaitility.await().atMost(TIMEOUT).until(() -> topicError(each) == wanted);
    }
  }

  @Test
  void denyAclSurvivesControllerFailure() throws Exception {
    awaitOnAll(Errors.NONE);
    admin.createAcls(List.of(HIDDEN)).all().get(20, TimeUnit.SECONDS);
    awaitOnAll(Errors.TOPIC_AUTHORIZATION_FAILED);

    int controller = admin.describeCluster().controller().get(20, TimeUnit.SECONDS).id();
    cluster.broker(controller).kill();
    for (int node = 1; node <= 3; node++) {
      if (node != controller) {
        assertThat(topicError(node)).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
      }
    }
    cluster.broker(controller).restart();
    // The ACL applies from the broker's first response, although its own snapshot does not contain
    // it yet.
    cluster.broker(controller).awaitReady();
    assertThat(topicError(controller)).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(
            Files.readString(cluster.data(controller).resolveSibling("node" + controller + ".log")))
        .contains("Principal = User:ANONYMOUS is Denied operation = DESCRIBE");

    assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get(20, TimeUnit.SECONDS))
        .containsExactly(HIDDEN);
    admin.deleteAcls(List.of(HIDDEN.toFilter())).all().get(20, TimeUnit.SECONDS);
    awaitOnAll(Errors.NONE);
  }

  @Test
  void scramCredentialsAreStoredAndDeleted() throws Exception {
    admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), "secret")))
        .all()
        .get(20, TimeUnit.SECONDS);

    assertThat(
            admin
                .describeUserScramCredentials(List.of("ann"))
                .all()
                .get(20, TimeUnit.SECONDS)
                .get("ann")
                .credentialInfos())
        .containsExactly(new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096));
    var deletion = new UserScramCredentialDeletion("ann", ScramMechanism.SCRAM_SHA_256);
    admin.alterUserScramCredentials(List.of(deletion)).all().get(20, TimeUnit.SECONDS);
    assertThatThrownBy(() ->
            admin.alterUserScramCredentials(List.of(deletion)).all().get(20, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(ResourceNotFoundException.class);
  }
}
