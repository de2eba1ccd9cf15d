package io.dure.broker;

import static io.dure.broker.RightsScene.GROUP;
import static io.dure.broker.RightsScene.TOPIC;

import io.dure.broker.request.Right;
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

/** The rights that requests about settings and features need. */
final class ConfigRights {
  private static final WireError NO_CLUSTER = WireError.CLUSTER_AUTHORIZATION_FAILED;

  /**
   * A resource with settings.
   *
   * @param what the resource, for the test report
   * @param type Kafka's code; 0 for what Dure describes in addition
   * @param guard the resource whose access list protects the settings
   */
  private record Resource(
      String what, int type, String name, ResourceType guard, WireError refusal) {
    static Resource ofCluster(String what, int type, String name) {
      return new Resource(what, type, name, ResourceType.CLUSTER, NO_CLUSTER);
    }

    Map<Right, WireError> needs(AclOperation operation) {
      String guarded = guard == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : name;
      return Map.of(new Right(operation, guard, guarded), refusal);
    }
  }

  private static final int LOGGER = 8;

  private static final List<Resource> RESOURCES =
      List.of(
          new Resource(
              "of a topic", 2, TOPIC, ResourceType.TOPIC, WireError.TOPIC_AUTHORIZATION_FAILED),
          new Resource(
              "of a group", 32, GROUP, ResourceType.GROUP, WireError.GROUP_AUTHORIZATION_FAILED),
          Resource.ofCluster("of brokers", 4, "1"),
          Resource.ofCluster("of loggers", LOGGER, "1"),
          Resource.ofCluster("of client metrics", 16, "metrics"));

  private ConfigRights() {}

  static List<RightsRule> rules() {
    List<RightsRule> rules = new ArrayList<>();
    for (Resource resource : RESOURCES) {
      rules.add(describe(resource, AclOperation.DESCRIBE_CONFIGS));
      rules.add(
          RightsRule.of(
              ApiKeys.INCREMENTAL_ALTER_CONFIGS,
              1,
              resource.what(),
              _ -> change(resource),
              resource.needs(AclOperation.ALTER_CONFIGS)));
      if (resource.type() != LOGGER) {
        rules.add(
            RightsRule.of(
                ApiKeys.ALTER_CONFIGS,
                2,
                resource.what(),
                _ -> replace(resource),
                resource.needs(AclOperation.ALTER_CONFIGS)));
      }
    }
    for (Resource ours :
        List.of(
            Resource.ofCluster("of the balancer", 0, "balance.state"),
            Resource.ofCluster("of a node's links", 0, "links.1"),
            Resource.ofCluster("of a replica", 0, "copy.1." + TOPIC + "-0"))) {
      rules.add(describe(ours, AclOperation.DESCRIBE));
    }
    rules.add(
        RightsRule.of(
            ApiKeys.LIST_CONFIG_RESOURCES,
            1,
            "",
            _ -> new ListConfigResourcesRequestData(),
            Map.of(Right.onCluster(AclOperation.DESCRIBE_CONFIGS), NO_CLUSTER)));
    rules.add(
        RightsRule.of(
            ApiKeys.UPDATE_FEATURES,
            2,
            "",
            _ -> new UpdateFeaturesRequestData(),
            Map.of(Right.onCluster(AclOperation.ALTER), NO_CLUSTER)));
    return rules;
  }

  private static RightsRule describe(Resource resource, AclOperation operation) {
    return RightsRule.of(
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
