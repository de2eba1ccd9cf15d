package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;

import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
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
   * @param type Kafka's resource type code, or 0 for Dure's pseudo-resources
   * @param guard the type of the resource whose ACLs protect the configuration
   */
  private record Resource(
      String what, int type, String name, ResourceType guard, WireError rejection) {
    static Resource ofCluster(String what, int type, String name) {
      return new Resource(what, type, name, ResourceType.CLUSTER, CLUSTER_DENIED);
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
              _ -> change(resource),
              resource.needs(AclOperation.ALTER_CONFIGS)));
      if (resource.type() != LOGGER) {
        rules.add(
            PermissionsRule.of(
                ApiKeys.ALTER_CONFIGS,
                2,
                resource.what(),
                _ -> replace(resource),
                resource.needs(AclOperation.ALTER_CONFIGS)));
      }
    }
    for (Resource ours :
        List.of(
            Resource.ofCluster("balancer state", 0, "balance.state"),
            Resource.ofCluster("broker links", 0, "links.1"),
            Resource.ofCluster("replica state", 0, "copy.1." + TOPIC + "-0"))) {
      rules.add(describe(ours, AclOperation.DESCRIBE));
    }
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
            _ -> new UpdateFeaturesRequestData(),
            Map.of(ResourcePermission.onCluster(AclOperation.ALTER), CLUSTER_DENIED)));
    return rules;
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

  private static IncrementalAlterConfigsRequestData change(Resource resource) {
    var request = new IncrementalAlterConfigsRequestData();
    request
        .resources()
        .add(
            new AlterConfigsResource()
                .setResourceType((byte) resource.type())
                .setResourceName(resource.name()));
    return request;
  }

  private static AlterConfigsRequestData replace(Resource resource) {
    var request = new AlterConfigsRequestData();
    request
        .resources()
        .add(
            new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType((byte) resource.type())
                .setResourceName(resource.name()));
    return request;
  }
}
