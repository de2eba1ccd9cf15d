package io.dure.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKeyCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Test requests for the cluster APIs: brokers, configurations, log directories and the metadata
 * quorum.
 */
final class ClusterRequestCases {
  private static final byte TOPIC = ConfigResource.Type.TOPIC.id();
  private static final byte BROKER = ConfigResource.Type.BROKER.id();

  private ClusterRequestCases() {}

  static void addTo(Map<ApiKeys, List<RequestCase>> all) {
    all.put(ApiKeys.API_VERSIONS, apiVersions());
    all.put(ApiKeys.DESCRIBE_CLUSTER, describeCluster());
    all.put(ApiKeys.DESCRIBE_CONFIGS, describeConfigs());
    all.put(ApiKeys.ALTER_CONFIGS, alterConfigs());
    all.put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, incrementalAlterConfigs());
    all.put(ApiKeys.LIST_CONFIG_RESOURCES, listConfigResources());
    all.put(ApiKeys.DESCRIBE_LOG_DIRS, describeLogDirs());
    all.put(ApiKeys.DESCRIBE_QUORUM, describeQuorum());
    all.put(ApiKeys.UPDATE_FEATURES, updateFeatures());
    all.put(ApiKeys.UNREGISTER_BROKER, unregisterBroker());
    all.put(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, telemetrySubscriptions());
    all.put(ApiKeys.PUSH_TELEMETRY, pushTelemetry());
    all.put(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, describeScram());
    all.put(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, alterScram());
    all.put(ApiKeys.ALTER_REPLICA_LOG_DIRS, alterReplicaLogDirs());
  }

  private static List<RequestCase> apiVersions() {
    return List.of(
        RequestCase.of(
                "with client software name", (version, fixture) -> ConformanceFixture.apiVersions())
            .checkResponse(
                ApiVersionsResponseData.class,
                (version, response) -> {
                  assertThat(response.apiKeys().find(ApiKeys.PRODUCE.id).minVersion()).isZero();
                  assertThat(response.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion())
                      .isGreaterThanOrEqualTo((short) 4);
                }),
        RequestCase.of(
                "without client software name", (version, fixture) -> new ApiVersionsRequestData())
            .expectError(
                version -> version < 3 ? Set.<Errors>of() : Set.of(Errors.INVALID_REQUEST)));
  }

  private static List<RequestCase> describeCluster() {
    return List.of(
        RequestCase.of("default request", (version, fixture) -> new DescribeClusterRequestData())
            .checkResponse(
                DescribeClusterResponseData.class,
                (version, response) -> {
                  assertThat(response.clusterId()).isNotEmpty();
                  assertThat(response.brokers()).hasSize(1);
                }),
        RequestCase.of(
            "all optional fields",
            (version, fixture) -> {
              var request =
                  new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true);
              if (version >= 1) {
                request.setEndpointType((byte) 1);
              }
              return version >= 2 ? request.setIncludeFencedBrokers(true) : request;
            }));
  }

  static DescribeConfigsRequestData describe(byte type, String name) {
    return new DescribeConfigsRequestData()
        .setResources(
            List.of(
                new DescribeConfigsResource()
                    .setResourceType(type)
                    .setResourceName(name)
                    .setConfigurationKeys(null)));
  }

  private static List<RequestCase> describeConfigs() {
    return List.of(
        RequestCase.of("empty request", (version, fixture) -> new DescribeConfigsRequestData()),
        RequestCase.of(
                "all topic configs, with synonyms and documentation",
                (version, fixture) -> {
                  var request = describe(TOPIC, fixture.topic(1).name()).setIncludeSynonyms(true);
                  return version >= 3 ? request.setIncludeDocumentation(true) : request;
                })
            .checkResponse(
                DescribeConfigsResponseData.class,
                (version, response) -> {
                  var configs = response.results().getFirst().configs();
                  assertThat(configs)
                      .extracting(config -> config.name())
                      .contains("cleanup.policy", "retention.ms", "max.message.bytes");
                  assertThat(configs).allMatch(config -> config.configSource() > 0);
                  if (version >= 3) {
                    assertThat(configs).allMatch(config -> config.configType() > 0);
                    assertThat(configs).allMatch(config -> config.documentation() != null);
                  }
                }),
        RequestCase.of("broker configs", (version, fixture) -> describe(BROKER, "1"))
            .checkResponse(
                DescribeConfigsResponseData.class,
                (version, response) ->
                    assertThat(response.results().getFirst().configs()).isNotEmpty()),
        RequestCase.of(
                "unknown topic", (version, fixture) -> describe(TOPIC, fixture.uniqueName("none")))
            .expectError(Errors.UNKNOWN_TOPIC_OR_PARTITION));
  }

  private static List<RequestCase> alterConfigs() {
    return List.of(
        RequestCase.of("empty request", (version, fixture) -> new AlterConfigsRequestData()),
        RequestCase.of(
            "topic config",
            (version, fixture) -> alter(fixture.topic(1).name(), "retention.ms", "3600000")),
        RequestCase.of(
            "topic config, validate only",
            (version, fixture) ->
                alter(fixture.topic(1).name(), "retention.ms", "3600000").setValidateOnly(true)),
        RequestCase.of(
                "invalid value",
                (version, fixture) -> alter(fixture.topic(1).name(), "retention.ms", "soon"))
            .expectError(Errors.INVALID_CONFIG));
  }

  private static AlterConfigsRequestData alter(String topic, String name, String value) {
    var configs = new AlterConfigsRequestData.AlterableConfigCollection();
    configs.add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(value));
    var resources = new AlterConfigsRequestData.AlterConfigsResourceCollection();
    resources.add(
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(TOPIC)
            .setResourceName(topic)
            .setConfigs(configs));
    return new AlterConfigsRequestData().setResources(resources);
  }

  private static List<RequestCase> incrementalAlterConfigs() {
    return List.of(
        RequestCase.of(
            "empty request", (version, fixture) -> new IncrementalAlterConfigsRequestData()),
        RequestCase.of(
            "set a topic config",
            (version, fixture) ->
                change(TOPIC, fixture.topic(1).name(), 0, "retention.ms", "3600000")),
        RequestCase.of(
            "delete a topic config",
            (version, fixture) -> change(TOPIC, fixture.topic(1).name(), 1, "retention.ms", null)),
        RequestCase.of(
            "append to a topic config",
            (version, fixture) ->
                change(TOPIC, fixture.topic(1).name(), 2, "cleanup.policy", "compact")),
        RequestCase.of(
            "cluster-wide broker default",
            (version, fixture) -> change(BROKER, "", 0, "log.retention.ms", "7200000")),
        RequestCase.of(
                "unknown topic",
                (version, fixture) ->
                    change(TOPIC, fixture.uniqueName("none"), 0, "retention.ms", "1"))
            .expectError(Errors.UNKNOWN_TOPIC_OR_PARTITION),
        RequestCase.of(
                "unknown config",
                (version, fixture) -> change(TOPIC, fixture.topic(1).name(), 0, "no.such.key", "1"))
            .expectError(Errors.INVALID_CONFIG));
  }

  static IncrementalAlterConfigsRequestData change(
      byte type,
      String resource,
      int operation,
      String name,
      @org.jspecify.annotations.Nullable String value) {
    var configs = new IncrementalAlterConfigsRequestData.AlterableConfigCollection();
    configs.add(
        new IncrementalAlterConfigsRequestData.AlterableConfig()
            .setName(name)
            .setConfigOperation((byte) operation)
            .setValue(value));
    var resources = new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection();
    resources.add(
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(type)
            .setResourceName(resource)
            .setConfigs(configs));
    return new IncrementalAlterConfigsRequestData().setResources(resources);
  }

  private static List<RequestCase> listConfigResources() {
    return List.of(
        RequestCase.of("all resources", (version, fixture) -> new ListConfigResourcesRequestData()),
        RequestCase.of(
            "filtered by resource type",
            (version, fixture) ->
                version == 0
                    ? new ListConfigResourcesRequestData()
                    : new ListConfigResourcesRequestData()
                        .setResourceTypes(List.of(TOPIC, BROKER, (byte) 16, (byte) 32))));
  }

  private static List<RequestCase> describeLogDirs() {
    return List.of(
        RequestCase.of(
                "all partitions",
                (version, fixture) -> new DescribeLogDirsRequestData().setTopics(null))
            .checkResponse(
                DescribeLogDirsResponseData.class,
                (version, response) -> assertThat(response.results()).hasSize(1)),
        RequestCase.of(
                "one partition",
                (version, fixture) -> {
                  var topics = new DescribableLogDirTopicCollection();
                  topics.add(
                      new DescribableLogDirTopic()
                          .setTopic(fixture.topicWithRecords(2, 1).name())
                          .setPartitions(List.of(0)));
                  return new DescribeLogDirsRequestData().setTopics(topics);
                })
            .checkResponse(
                DescribeLogDirsResponseData.class,
                (version, response) -> {
                  var partition =
                      response.results().getFirst().topics().getFirst().partitions().getFirst();
                  assertThat(partition.partitionSize()).isPositive();
                }));
  }

  private static List<RequestCase> describeQuorum() {
    return List.of(
        RequestCase.of(
                "metadata partition",
                (version, fixture) ->
                    new DescribeQuorumRequestData()
                        .setTopics(
                            List.of(
                                new DescribeQuorumRequestData.TopicData()
                                    .setTopicName("__cluster_metadata")
                                    .setPartitions(
                                        List.of(
                                            new DescribeQuorumRequestData.PartitionData()
                                                .setPartitionIndex(0))))))
            .checkResponse(
                DescribeQuorumResponseData.class,
                (version, response) -> {
                  var quorum = response.topics().getFirst().partitions().getFirst();
                  assertThat(quorum.leaderId()).isEqualTo(1);
                  assertThat(quorum.currentVoters()).hasSize(1);
                  assertThat(quorum.highWatermark()).isPositive();
                  if (version >= 2) {
                    assertThat(response.nodes()).hasSize(1);
                  }
                }));
  }

  private static List<RequestCase> updateFeatures() {
    return List.of(
        RequestCase.of(
                "unknown feature",
                (version, fixture) -> {
                  var updates = new FeatureUpdateKeyCollection();
                  updates.add(
                      new FeatureUpdateKey().setFeature("no.such").setMaxVersionLevel((short) 1));
                  var request =
                      new UpdateFeaturesRequestData()
                          .setFeatureUpdates(updates)
                          .setTimeoutMs(5_000);
                  return version >= 1 ? request.setValidateOnly(true) : request;
                })
            .expectError(version -> Set.of(Errors.INVALID_UPDATE_VERSION)));
  }

  private static List<RequestCase> unregisterBroker() {
    return List.of(
        RequestCase.of(
                "unknown broker",
                (version, fixture) -> new UnregisterBrokerRequestData().setBrokerId(4_711))
            .expectError(Errors.BROKER_ID_NOT_REGISTERED),
        RequestCase.of(
                "negative broker ID",
                (version, fixture) -> new UnregisterBrokerRequestData().setBrokerId(-3))
            .expectError(Errors.BROKER_ID_NOT_REGISTERED));
  }

  private static List<RequestCase> telemetrySubscriptions() {
    return List.of(
        RequestCase.of(
                "new client", (version, fixture) -> new GetTelemetrySubscriptionsRequestData())
            .checkResponse(
                GetTelemetrySubscriptionsResponseData.class,
                (version, response) -> {
                  assertThat(response.clientInstanceId()).isNotEqualTo(Uuid.ZERO_UUID);
                  assertThat(response.pushIntervalMs()).isPositive();
                }));
  }

  private static List<RequestCase> pushTelemetry() {
    return List.of(
        RequestCase.of(
                "unknown subscription",
                (version, fixture) ->
                    new PushTelemetryRequestData()
                        .setClientInstanceId(Uuid.randomUuid())
                        .setSubscriptionId(4_711)
                        .setMetrics(ByteBuffer.allocate(0)))
            .expectError(Errors.UNKNOWN_SUBSCRIPTION_ID),
        RequestCase.of(
            "empty metrics for a valid subscription",
            (version, fixture) -> {
              GetTelemetrySubscriptionsResponseData subscription =
                  fixture.send(
                      ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
                      new GetTelemetrySubscriptionsRequestData());
              return new PushTelemetryRequestData()
                  .setClientInstanceId(subscription.clientInstanceId())
                  .setSubscriptionId(subscription.subscriptionId())
                  .setTerminating(true)
                  .setMetrics(ByteBuffer.allocate(0));
            }));
  }

  private static List<RequestCase> describeScram() {
    return List.of(
        RequestCase.of(
            "all users",
            (version, fixture) -> new DescribeUserScramCredentialsRequestData().setUsers(null)),
        RequestCase.of(
                "unknown user",
                (version, fixture) ->
                    new DescribeUserScramCredentialsRequestData()
                        .setUsers(List.of(new UserName().setName(fixture.uniqueName("user")))))
            .expectError(Errors.RESOURCE_NOT_FOUND));
  }

  private static List<RequestCase> alterScram() {
    return List.of(
        RequestCase.of(
            "empty request", (version, fixture) -> new AlterUserScramCredentialsRequestData()),
        RequestCase.of(
                "delete an unknown credential",
                (version, fixture) ->
                    new AlterUserScramCredentialsRequestData()
                        .setDeletions(
                            List.of(
                                new ScramCredentialDeletion()
                                    .setName(fixture.uniqueName("user"))
                                    .setMechanism((byte) 1))))
            .expectError(Errors.RESOURCE_NOT_FOUND));
  }

  private static List<RequestCase> alterReplicaLogDirs() {
    return List.of(
        RequestCase.of("empty request", (version, fixture) -> new AlterReplicaLogDirsRequestData()),
        RequestCase.of(
                "unknown log directory",
                (version, fixture) -> {
                  var request = new AlterReplicaLogDirsRequestData();
                  var dir = new AlterReplicaLogDir().setPath("/no/such/folder");
                  dir.topics()
                      .add(
                          new AlterReplicaLogDirTopic()
                              .setName(fixture.topic(1).name())
                              .setPartitions(List.of(0)));
                  request.dirs().add(dir);
                  return request;
                })
            .expectError(Errors.LOG_DIR_NOT_FOUND));
  }
}
