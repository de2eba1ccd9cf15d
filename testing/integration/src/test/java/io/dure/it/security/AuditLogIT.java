package io.dure.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The changes of an unmodified admin client are in the audit log after kill -9. */
class AuditLogIT {
  private static final String[] AUTHORIZER = {
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS"
  };

  @Test
  void acknowledgedChangesAreRecordedWithTheirClient(@TempDir Path directory) throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory, AUTHORIZER);
        Admin admin =
            Admin.create(
                Map.of("bootstrap.servers", "127.0.0.1:" + cluster.port(1), "client.id", "ops"))) {
      admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
      changeTopicAndGroup(admin);
      changeSecurity(admin);
      admin.deleteTopics(List.of("t")).all().get();
    }

    assertThat(Files.readAllLines(directory.resolve("node1/audit.log")))
        .map(line -> line.replaceFirst("^\\S+ User:ANONYMOUS, ops at 127.0.0.1:\\d+: ", ""))
        .containsExactly(
            "created topic t",
            "configured topic t: set retention.ms=60000",
            "increased topic t to 2 partitions",
            "deleted the records of t-0 before offset 0",
            "set the offsets of group g for topic t to {0=0, 1=0}",
            "deleted the offset of group g for t-0",
            "deleted group g",
            "added ACL: ALLOW User:bob from * to READ on LITERAL TOPIC t",
            "removed ACL: ALLOW User:bob from * to READ on LITERAL TOPIC t",
            "set credentials of user bob",
            "changed the quotas of user bob: set producer_byte_rate=20000000",
            "deleted topic t");
  }

  private static void changeTopicAndGroup(Admin admin) throws Exception {
    var first = new TopicPartition("t", 0);
    var retention =
        new AlterConfigOp(new ConfigEntry("retention.ms", "60000"), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "t"), List.of(retention)))
        .all()
        .get();
    admin.createPartitions(Map.of("t", NewPartitions.increaseTo(2))).all().get();
    admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(0))).all().get();
    var start = new OffsetAndMetadata(0);
    admin
        .alterConsumerGroupOffsets("g", Map.of(first, start, new TopicPartition("t", 1), start))
        .all()
        .get();
    admin.deleteConsumerGroupOffsets("g", Set.of(first)).all().get();
    admin.deleteConsumerGroups(List.of("g")).all().get();
  }

  private static void changeSecurity(Admin admin) throws Exception {
    var acl =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
            new AccessControlEntry("User:bob", "*", AclOperation.READ, AclPermissionType.ALLOW));
    admin.createAcls(List.of(acl)).all().get();
    admin.deleteAcls(List.of(acl.toFilter())).all().get();
    var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
    admin
        .alterUserScramCredentials(
            List.of(new UserScramCredentialUpsertion("bob", scram, "secret")))
        .all()
        .get();
    var quota =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of("user", "bob")),
            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 20_000_000.0)));
    admin.alterClientQuotas(List.of(quota)).all().get();
  }
}
