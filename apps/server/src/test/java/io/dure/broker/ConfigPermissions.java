package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;

import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The permissions required by configuration and feature requests. */
final class ConfigPermissions {
  private static final WireError CLUSTER_DENIED = WireError.CLUSTER_AUTHORIZATION_FAILED;

  /**
   * A configuration resource.
   *
   * @param what a description of the resource, for the test report
   * @param type Kafka's resource type code
   * @param guard the type of the resource whose ACLs protect the configuration
   */
  private record Resource(
      String what, int type, String name, ResourceType guard, WireError rejection) {
    static Resource ofCluster(String what, int type, String name) {
      return new Resource(what, type, name, ResourceType.CLUSTER, CLUSTER_DENIED);
    }

    String key() {
      return switch (type) {
        case 2 -> "retention.ms";
        case 32 -> "consumer.session.timeout.ms";
        case 4 -> "log.retention.ms";
        case LOGGER -> "io.dure";
        default -> "interval.ms";
      };
    }

    String value() {
      return type == LOGGER ? "DEBUG" : "50000";
    }

    Map<ResourcePermission, WireError> needs(AclOperation operation) {
      String guarded = guard == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : name;
      return Map.of(new ResourcePermission(operation, guard, guarded), rejection);
    }
  }

  private static final int LOGGER = 8;

  private static final List<Resource> RESOURCES =
      List.of(
          new Resource("topic", 2, TOPIC, ResourceType.TOPIC, WireError.TOPIC_AUTHORIZATION_FAILED),
          new Resource(
              "group", 32, GROUP, ResourceType.GROUP, WireError.GROUP_AUTHORIZATION_FAILED),
          Resource.ofCluster("broker", 4, "1"),
          Resource.ofCluster("broker logger", LOGGER, "1"),
          Resource.ofCluster("client metrics", 16, "metrics"));

  private ConfigPermissions() {}

  static List<PermissionsRule> rules() {
    List<PermissionsRule> rules = new ArrayList<>();
    for (Resource resource : RESOURCES) {
      rules.add(describe(resource, AclOperation.DESCRIBE_CONFIGS));
      rules.add(
          PermissionsRule.of(
              ApiKeys.INCREMENTAL_ALTER_CONFIGS,
              1,
              resource.what(),
              _ -> change(resource, resource.key(), resource.value()),
              resource.needs(AclOperation.ALTER_CONFIGS)));
      if (resource.type() != LOGGER) {
        rules.add(
            PermissionsRule.of(
                ApiKeys.ALTER_CONFIGS,
                2,
                resource.what(),
                _ -> replace(resource, resource.key(), resource.value()),
                resource.needs(AclOperation.ALTER_CONFIGS)));
      }
    }
    var anyBroker = Resource.ofCluster("all brokers", 4, "");
    addActing(
        rules, RESOURCES.get(0), "restore.window.ms", "1", onTopic(AclOperation.DELETE, TOPIC));
    addActing(
        rules,
        RESOURCES.get(1),
        "errors.deadletterqueue.topic.name",
        "dlq.a",
        onTopic(AclOperation.WRITE, "dlq.a"),
        onTopic(AclOperation.CREATE, "dlq.a"));
    addActing(
        rules,
        anyBroker,
        "balance.enable",
        "false",
        ResourcePermission.onCluster(AclOperation.ALTER));
    rules.add(
        PermissionsRule.of(
            ApiKeys.LIST_CONFIG_RESOURCES,
            1,
            "",
            _ -> new ListConfigResourcesRequestData(),
            Map.of(ResourcePermission.onCluster(AclOperation.DESCRIBE_CONFIGS), CLUSTER_DENIED)));
    rules.add(
        PermissionsRule.of(
            ApiKeys.UPDATE_FEATURES,
            2,
            "",
            _ -> updateFeature(),
            Map.of(ResourcePermission.onCluster(AclOperation.ALTER), CLUSTER_DENIED)));
    return rules;
  }

  /** Adds the rules for a setting that makes the broker act, which requires more permissions. */
  private static void addActing(
      List<PermissionsRule> rules,
      Resource resource,
      String key,
      String value,
      ResourcePermission... more) {
    var needs = new HashMap<>(resource.needs(AclOperation.ALTER_CONFIGS));
    for (ResourcePermission each : more) {
      needs.put(
          each,
          each.type() == ResourceType.TOPIC
              ? WireError.TOPIC_AUTHORIZATION_FAILED
              : CLUSTER_DENIED);
    }
    rules.add(
        PermissionsRule.of(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, key, _ -> change(resource, key, value), needs));
    rules.add(
        PermissionsRule.of(
            ApiKeys.ALTER_CONFIGS, 2, key, _ -> replace(resource, key, value), needs));
  }

  private static ResourcePermission onTopic(AclOperation operation, String topic) {
    return new ResourcePermission(operation, ResourceType.TOPIC, topic);
  }

  private static PermissionsRule describe(Resource resource, AclOperation operation) {
    return PermissionsRule.of(
        ApiKeys.DESCRIBE_CONFIGS,
        4,
        resource.what(),
        _ ->
            new DescribeConfigsRequestData()
                .setResources(
                    List.of(
                        new DescribeConfigsResource()
                            .setResourceType((byte) resource.type())
                            .setResourceName(resource.name()))),
        resource.needs(operation));
  }

  private static IncrementalAlterConfigsRequestData change(
      Resource resource, String key, String value) {
    var altered =
        new AlterConfigsResource()
            .setResourceType((byte) resource.type())
            .setResourceName(resource.name());
    altered
        .configs()
        .add(new IncrementalAlterConfigsRequestData.AlterableConfig().setName(key).setValue(value));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(altered);
    return request;
  }

  private static AlterConfigsRequestData replace(Resource resource, String key, String value) {
    var altered =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType((byte) resource.type())
            .setResourceName(resource.name());
    altered
        .configs()
        .add(new AlterConfigsRequestData.AlterableConfig().setName(key).setValue(value));
    var request = new AlterConfigsRequestData();
    request.resources().add(altered);
    return request;
  }

  private static UpdateFeaturesRequestData updateFeature() {
    var request = new UpdateFeaturesRequestData();
    request
        .featureUpdates()
        .add(
            new UpdateFeaturesRequestData.FeatureUpdateKey()
                .setFeature("group.version")
                .setMaxVersionLevel((short) 1));
    return request;
  }
}
