package io.dure.backup.admin;

import static io.dure.broker.request.ManualPermission.onTopic;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;

import io.dure.backup.restore.RestorePlan;
import io.dure.base.TopicId;
import io.dure.broker.config.SettingPermissions;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.ManualPermission;
import io.dure.controller.api.Command.ConfigTarget;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.backup.BackupChange.TopicCopy;
import io.dure.rpc.BackupRequest.RestoreGroup;
import io.dure.security.AclOperation;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The permissions that a client would need to do manually what a restore does. A restore also
 * requires ALTER on the cluster, which is the permission to create ACLs and users.
 */
final class RestorePermissions {
  /** The declaration for the table of operations. */
  static final Permission TO_START =
      Permission.ADMINISTRATOR
          .and(Permission.topic(READ, CREATE, WRITE))
          .and(Permission.group(READ).when("to restore its offsets"))
          .and(
              Permission.cluster(ALTER_CONFIGS)
                  .or(Permission.group(ALTER_CONFIGS))
                  .or(Permission.topic(DELETE))
                  .when("[for settings and quotas](../secure/acls.md#backups)"));

  static final Permission TO_CANCEL = Permission.ADMINISTRATOR.and(Permission.topic(DELETE));

  private static final ManualPermission CONFIGURE_CLUSTER =
      ManualPermission.of(ALTER_CONFIGS, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);

  private RestorePermissions() {}

  /**
   * Returns the permissions for the topics and the metadata. A setting counts even if the cluster
   * already has it, because it could be removed before the restore reaches it.
   *
   * @param startup the broker's static topic defaults
   */
  static List<ManualPermission> of(
      RestorePlan plan, ClusterImage image, Map<String, String> startup) {
    List<ManualPermission> required = new ArrayList<>();
    for (TopicCopy topic : plan.topics()) {
      required.add(onTopic(READ, plan.sourceOf(topic).name()));
      required.add(onTopic(CREATE, topic.name()));
      required.add(onTopic(WRITE, topic.name()));
      var target = new ConfigTarget.Topic(topic.name());
      required.addAll(SettingPermissions.toSet(target, topic.settings(), image, startup));
    }
    Map<ConfigResource, Map<String, String>> settings = new LinkedHashMap<>();
    for (MetadataRecord record : plan.metadata()) {
      if (record instanceof MetadataRecord.ConfigChanged(var resource, var key, var value)) {
        Map<String, String> values = settings.computeIfAbsent(resource, _ -> new HashMap<>());
        value.ifPresent(it -> values.put(key, it));
      } else if (record instanceof MetadataRecord.QuotaChanged) {
        required.add(CONFIGURE_CLUSTER);
      }
    }
    settings.forEach((resource, values) -> {
      required.add(
          resource.kind() == ConfigResource.Kind.GROUP
              ? onGroup(ALTER_CONFIGS, resource.name())
              : CONFIGURE_CLUSTER);
      var target = new ConfigTarget.Of(resource);
      required.addAll(SettingPermissions.toSet(target, values, image, startup));
    });
    return required;
  }

  /** Returns the permissions for committing these offsets. */
  static List<ManualPermission> of(RestorePlan plan, List<RestoreGroup> groups) {
    List<ManualPermission> required = new ArrayList<>();
    Set<TopicId> topics = new HashSet<>();
    for (RestoreGroup group : groups) {
      required.add(onGroup(READ, group.groupId()));
      group.offsets().keySet().forEach(it -> topics.add(it.topic()));
    }
    plan.topics().stream()
        .filter(it -> topics.contains(it.id()))
        .forEach(it -> required.add(onTopic(READ, it.name())));
    return required;
  }

  /** Returns whether the client may commit any offsets, so that the groups need not be read. */
  static boolean coversAllGroups(RestorePlan plan, Access access, ClusterImage image) {
    var all = ManualPermission.of(READ, ResourceType.GROUP, ResourcePattern.ANY_NAME);
    return ManualPermission.denial(List.of(all), access, image.acls()).isEmpty()
        && plan.topics().stream()
            .allMatch(it -> access.allowsQuietly(READ, ResourceType.TOPIC, it.name()));
  }

  /** Returns the permissions for erasing the topics of the running restore. */
  static List<ManualPermission> toCancel(ClusterImage image) {
    return image.backup().restoringTopics().stream()
        .map(it -> onTopic(DELETE, image.topic(it.id()).orElseThrow().name()))
        .toList();
  }

  private static ManualPermission onGroup(AclOperation operation, String id) {
    return ManualPermission.of(operation, ResourceType.GROUP, id);
  }
}
