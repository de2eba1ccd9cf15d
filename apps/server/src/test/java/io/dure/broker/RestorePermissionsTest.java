package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.Denial;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.config.ShareGroupKeys;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.QuotaEntity;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest.RestoreBackup;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A restore, also a dry run, requires the permissions for doing the same manually. */
class RestorePermissionsTest {
  private static final RestoreOptions COPY = RestoreOptions.of(List.of("saved")).as("scratch");

  private static ResourcePermission onTopic(AclOperation operation, String name) {
    return new ResourcePermission(operation, ResourceType.TOPIC, name);
  }

  private static ResourcePermission onGroup(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.GROUP, GROUP);
  }

  private static ResourcePermission onCluster(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  private static RestoreOptions copy(Map<String, String> settings, boolean withMetadata) {
    return new RestoreOptions(
        COPY.topic(),
        COPY.newName(),
        settings,
        false,
        List.of(),
        List.of(),
        Optional.of(false),
        withMetadata);
  }

  /** Requires that exactly these permissions are needed beyond those for the records. */
  private static void assertNeeds(
      RestoreOptions options, List<MetadataRecord> metadata, ResourcePermission... further) {
    var fixture = new AuthorizationFixture();
    SavedPoint.write(fixture.buckets.open(SavedPoint.REF.url()), metadata);
    Set<ResourcePermission> all = new HashSet<>(List.of(further));
    all.addAll(
        List.of(
            onCluster(ALTER),
            onTopic(READ, "saved"),
            onTopic(CREATE, "scratch"),
            onTopic(WRITE, "scratch")));
    var dryRun = new RestoreBackup(SavedPoint.REF, options, true);

    assertThat(fixture.call(dryRun, FakeAccess.of(all))).isInstanceOf(RestoreBackup.Response.class);
    for (ResourcePermission missing : all) {
      Set<ResourcePermission> others = new HashSet<>(all);
      others.remove(missing);
      assertThat(fixture.call(dryRun, FakeAccess.of(others)))
          .as("without " + missing)
          .isInstanceOfSatisfying(
              Denial.class,
              it -> assertThat(it.text()).contains(missing.operation() + " permission"));
    }
  }

  @Test
  void newNameDoesNotAvoidThePermissionsOfTheSource() {
    assertNeeds(COPY.withoutGroups(), List.of());
  }

  @Test
  void offsetsRequireWhatACommitRequires() {
    assertNeeds(COPY, List.of(), onGroup(READ), onTopic(READ, "scratch"));
  }

  @Test
  void topicSettingRequiresWhatItsChangeRequires() {
    assertNeeds(
        copy(Map.of("restore.window.ms", "0"), false), List.of(), onTopic(DELETE, "scratch"));
  }

  @Test
  void metadataRequiresPermissionsOnlyIfItIsRestored() {
    var user = QuotaEntity.of(Map.of(QuotaEntity.Kind.USER, Optional.of("ann")));
    List<MetadataRecord> metadata =
        List.of(
            new MetadataRecord.QuotaChanged(user, "producer_byte_rate", Optional.of(1e6)),
            new MetadataRecord.ConfigChanged(
                ConfigResource.group(GROUP),
                ShareGroupKeys.DEAD_LETTER_TOPIC.key(),
                Optional.of("dlq.x")));

    assertNeeds(copy(Map.of(), false), metadata);
    assertNeeds(
        copy(Map.of(), true),
        metadata,
        onCluster(ALTER_CONFIGS),
        onGroup(ALTER_CONFIGS),
        onTopic(CREATE, "dlq.x"),
        onTopic(WRITE, "dlq.x"));
  }
}
